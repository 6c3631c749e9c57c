//! The attributes of spans, in the current and the earlier conventions.

/// The attributes that name what a client span called, best first, after `service.peer.name`.
#[cfg(feature = "readers")]
pub(crate) const PEER_KEYS: [&str; 5] =
    ["peer.service", "server.address", "net.peer.name", "peer.hostname", "http.host"];
/// The attributes that name the product that a client span called, such as `postgresql`.
#[cfg(feature = "readers")]
pub(crate) const SYSTEM_KEYS: [&str; 4] =
    ["db.system.name", "db.system", "db.type", "messaging.system"];
/// The attributes that say why a span failed, best first.
pub const ERROR_KEYS: [&str; 5] = [
    "exception.message",
    "otel.status_description",
    "error.type",
    "http.response.status_code",
    "http.status_code",
];

/// Whether a field of a log line holds the ID of a trace, and not another ID of its request.
pub fn is_trace_id(name: &str, value: &str) -> bool {
    name.to_ascii_lowercase().replace(['.', '_', '-'], "").ends_with("traceid")
        && [16, 32].contains(&value.len())
        && value.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// What only the reader of traces needs.
#[cfg(feature = "readers")]
pub(super) mod reading {
    use super::{PEER_KEYS, SYSTEM_KEYS};

    pub(crate) const SERVICE_KEY: &str = "service.name";
    /// The successor of `peer.service`.
    pub(crate) const PEER_SERVICE_KEY: &str = "service.peer.name";
    pub(crate) const PORT_KEYS: [&str; 3] = ["server.port", "net.peer.port", "peer.port"];
    pub(crate) const HTTP_STATUS_KEYS: [&str; 2] =
        ["http.response.status_code", "http.status_code"];
    pub(crate) const URL_KEYS: [&str; 2] = ["url.full", "http.url"];
    /// The codes for which OpenTelemetry's conventions fail a server span: unknown, deadline
    /// exceeded, unimplemented, internal, unavailable and data loss.
    const GRPC_FAILURES: [&str; 6] = ["2", "4", "12", "13", "14", "15"];

    /// Whether the attribute's value is shown as the name of a service.
    pub(crate) fn is_name_key(key: &str) -> bool {
        [SERVICE_KEY, PEER_SERVICE_KEY].contains(&key)
            || PEER_KEYS.contains(&key)
            || SYSTEM_KEYS.contains(&key)
    }

    /// Whether the attribute is a response's status, and says that the server failed.
    pub(crate) fn is_failed_response(key: &str, value: &str) -> bool {
        match key {
            _ if HTTP_STATUS_KEYS.contains(&key) => value.len() == 3 && value.starts_with('5'),
            "rpc.grpc.status_code" => GRPC_FAILURES.contains(&value),
            // Micrometer's name for a status from 500 to 599.
            "outcome" => value == "SERVER_ERROR",
            _ => false,
        }
    }

    /// Whether a span of this name takes a connection from a pool in its own process, as Micrometer's
    /// `connection`, `pg-pool.connect` and `HikariDataSource.getConnection` do.
    pub(crate) fn is_connection_span(name: &str) -> bool {
        let Some((owner, method)) = name.rsplit_once('.') else { return name == "connection" };
        let is_pool = || owner.to_ascii_lowercase().ends_with("pool");
        // A remote procedure can have any name, but is written with a slash or a space.
        !name.contains(['/', ' '])
            && (method == "getConnection"
                || (["connect", "acquire", "checkout"].contains(&method) && is_pool()))
    }
}
