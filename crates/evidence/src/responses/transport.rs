//! Converts transport failures to readings, in the same form as errors reported by a source.

use crate::reading::Reading;

/// A failure that prevented a complete response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// The connection was refused.
    Refused,
    /// The host name could not be resolved.
    Dns(String),
    /// The TLS handshake failed.
    Tls(String),
    TimedOut {
        secs: u64,
    },
    /// The response exceeds the source's size limit.
    TooLarge {
        /// Applies to the decoded response.
        limit_bytes: u64,
    },
    /// The source sent a redirect that is not followed.
    Redirected {
        to_host: String,
    },
    /// The connection closed before the response was complete.
    Closed(String),
    /// A user cancelled the query.
    Cancelled,
    /// Inquest stopped while the query was queued or running.
    ServerStopped,
    /// Any other error, with the HTTP client's message.
    Other(String),
}

/// Converts a failure to a reading. `source` is the source's configured name.
pub fn reading(source: &str, failure: &Failure) -> Reading {
    let (code, summary, detail, hint) = match failure {
        Failure::Refused => (
            "refused",
            format!("{source} refused the connection"),
            "",
            format!("Check that {source} is running and listening at its configured address."),
        ),
        Failure::Dns(message) => (
            "unknown_host",
            format!("the host name of {source} could not be resolved"),
            message.as_str(),
            format!("Check the address of {source} in the configuration, and name resolution on this server."),
        ),
        Failure::Tls(message) => (
            "tls",
            format!("the TLS connection to {source} failed"),
            message.as_str(),
            format!("Check the certificate of {source} and the CA file in its configuration."),
        ),
        Failure::TimedOut { secs } => (
            "timed_out",
            format!("{source} did not respond within {secs} s"),
            "",
            "Use a shorter window, a narrower selector or a larger step. Retrying the same query adds load.".to_owned(),
        ),
        Failure::TooLarge { limit_bytes } => (
            "too_large",
            format!("the response is larger than {} MiB", limit_bytes.div_ceil(1_048_576)),
            "",
            "Select fewer series, use a larger step or aggregate. The first part is kept and marked as truncated.".to_owned(),
        ),
        Failure::Redirected { to_host } => (
            "redirected",
            format!("{source} redirects to {to_host}; the redirect was not followed"),
            "",
            "If the redirect target is the source and not a login page, configure it as the source URL.".to_owned(),
        ),
        Failure::Closed(message) => (
            "closed",
            format!("{source} closed the connection before the response was complete"),
            message.as_str(),
            "Check the source's logs; a proxy may have truncated the response. Retry with a smaller query.".to_owned(),
        ),
        Failure::Cancelled => ("cancelled", "the run was cancelled".to_owned(), "", "Run it again if needed.".to_owned()),
        Failure::ServerStopped => {
            ("server_stopped", "this server stopped before the response arrived".to_owned(), "", "Run it again.".to_owned())
        }
        Failure::Other(message) => (
            "unreachable",
            format!("{source} could not be reached"),
            message.as_str(),
            format!("Check {source} with `inquest source check`."),
        ),
    };
    Reading::failed(code, summary, detail, hint)
}

/// Whether a response is unfit to show as text. A few stray bytes, as in Latin-1, are tolerated.
pub fn is_binary(body: &[u8]) -> bool {
    let head = String::from_utf8_lossy(body.get(..1_024).unwrap_or(body));
    let is_unprintable = |char: &char| {
        *char == char::REPLACEMENT_CHARACTER || (char.is_control() && !char.is_whitespace())
    };
    head.contains('\0') || head.chars().filter(is_unprintable).count() * 10 > head.chars().count()
}
