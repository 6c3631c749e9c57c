//! Classifies responses that did not come from the expected API: exporter pages, login pages, proxy
//! errors and empty bodies.

use crate::display::format_grouped;
use crate::formats::json::ParseError;
use crate::formats::limits::MAX_VALUES;
use crate::reading::Reading;
use crate::responses::transport::is_binary;

/// Describes the expected API in error messages.
pub(crate) struct Api {
    pub name: &'static str,
    /// Reason code for a response from something else, such as `not_prometheus`.
    pub code: &'static str,
    pub default_port: u16,
}

pub(crate) const TENANT_HINT: &str =
    "Set it in the source's configuration: headers = { X-Scope-OrgID = \"...\" }.";

/// Maximum length of a quoted body, in characters.
const MAX_EXCERPT: usize = 300;

/// Classifies a body that is not a JSON object or array.
pub(crate) fn classify_unparsable(
    api: &Api,
    error: &ParseError,
    status: u16,
    content_type: Option<&str>,
    body: &[u8],
) -> Reading {
    if is_binary(body) {
        return classify_binary(api, status, body.len());
    }
    let text = String::from_utf8_lossy(body.get(..65_536).unwrap_or(body));
    let text = text.trim_start_matches('\u{feff}').trim();
    if text.is_empty() {
        return classify_empty(api, status);
    }
    let is_html = text.starts_with('<') || content_type.is_some_and(|kind| kind.contains("html"));
    if is_html {
        return classify_html(api, status, text);
    }
    if text.starts_with("# HELP ") || text.starts_with("# TYPE ") {
        return report_exporter(api, status, text);
    }
    let is_json = text.starts_with(['{', '[']);
    match error {
        ParseError::Truncated if is_json => Reading::failed(
            "cut_off",
            "the response is truncated",
            excerpt(text),
            "Retry. If it happens again, request less data: a proxy or size limit is truncating the response.",
        ),
        ParseError::TooManyValues => Reading::failed(
            "too_large",
            format!("the response has more than {} values", format_grouped(MAX_VALUES)),
            "",
            "Request fewer hits, fields or buckets. The raw response is stored.",
        ),
        ParseError::Malformed(message) if is_json && (200..300).contains(&status) => {
            Reading::failed(
                "malformed",
                "the response is not valid JSON",
                message.as_str(),
                format!(
                    "Check the raw response. {} does not send invalid JSON, so a proxy may have modified it.",
                    api.name
                ),
            )
        }
        _ if (200..300).contains(&status) => Reading::failed(
            api.code,
            format!("the response is not from {}", api.name),
            excerpt(text),
            suggest_url(api),
        ),
        _ => classify_status(api, status, excerpt(text)),
    }
}

/// Classifies valid JSON that does not match the API's schema.
pub(crate) fn classify_unexpected_json(api: &Api, status: u16, body: &[u8]) -> Reading {
    let text = String::from_utf8_lossy(body.get(..4_096).unwrap_or(body));
    if !(200..300).contains(&status) {
        return classify_status(api, status, excerpt(&text));
    }
    Reading::failed(
        api.code,
        format!("the JSON is not a valid {} response to this request", api.name),
        excerpt(&text),
        suggest_url(api),
    )
}

/// Classifies a failure by its HTTP status alone.
pub(crate) fn classify_status(api: &Api, status: u16, detail: String) -> Reading {
    let name = api.name;
    let (code, summary, hint) = match status {
        300..=399 => ("redirected", format!("{name} returned a redirect"), "Configure the redirect target as the source URL.".into()),
        401 if detail.contains("no org id") => ("unauthorized", "the source requires a tenant ID".into(), TENANT_HINT.into()),
        401 => ("unauthorized", format!("{name} requires authentication"), "Check the source's credentials in the configuration.".into()),
        403 => ("forbidden", format!("{name} denied access"), "Request read access to the queried data.".into()),
        404 => (
            "not_found",
            "the URL was not found".into(),
            format!("Check the base URL in the configuration: {name} may use a different path or host."),
        ),
        408 | 504 => (
            "timed_out",
            "the query timed out".into(),
            "Use a shorter window, a narrower selector or a larger step. Retrying the same query adds load.".into(),
        ),
        405 | 406 | 410 | 415 | 501 => (
            "not_offered",
            format!("{name} does not support this request"),
            "Check the kind of this source in the configuration, and its version.".into(),
        ),
        413 => ("too_large", "the request or response is too large".into(), "Use a shorter window, or aggregate.".into()),
        429 => (
            "rate_limited",
            format!("{name} is overloaded"),
            "Wait a minute, then retry once with a smaller query. Consider recording the overload as a finding.".into(),
        ),
        502 | 503 => (
            "unavailable",
            format!("{name} is not available"),
            "Check that it is running, then retry. This response may come from a proxy.".into(),
        ),
        500..=599 => ("source_error", format!("{name} reported an internal error"), "Check the source's logs.".into()),
        _ => ("refused_request", format!("{name} refused the request (status {status})"), "Check the raw response.".into()),
    };
    Reading::failed(code, summary, detail, hint)
}

fn classify_binary(api: &Api, status: u16, size: usize) -> Reading {
    let detail = format!("status {status}, {size} bytes of binary data");
    if !(200..300).contains(&status) {
        return classify_status(api, status, detail);
    }
    Reading::failed(
        api.code,
        format!("the response is not from {}", api.name),
        detail,
        "Check the URL in the configuration, and whether a proxy encodes the response.",
    )
}

fn classify_empty(api: &Api, status: u16) -> Reading {
    if (200..300).contains(&status) {
        return Reading::failed(
            "empty_body",
            "the response is empty",
            format!("status {status}, empty body"),
            format!(
                "Check that the URL points to {}, which never sends an empty response, then retry.",
                api.name
            ),
        );
    }
    classify_status(api, status, format!("status {status}, empty body"))
}

fn classify_html(api: &Api, status: u16, text: &str) -> Reading {
    let lower = text.to_lowercase();
    let title = extract_title(text).unwrap_or_default();
    let title_lower = title.to_lowercase();
    let has = |words: &[&str]| words.iter().any(|word| lower.contains(word));
    if title_lower.contains("exporter")
        || (has(&["href=\"/metrics\"", "href='/metrics'", "href=\"metrics\""])
            && !title_lower.contains("prometheus"))
    {
        return report_exporter(api, status, &title);
    }
    if matches!(status, 502..=504)
        || ["bad gateway", "gateway time", "service unavailable", "service temporarily"]
            .iter()
            .any(|word| title_lower.contains(word))
    {
        return Reading::failed(
            "proxy_error",
            format!("a proxy responded instead of {}", api.name),
            describe_page(status, &title, text),
            format!(
                "Check that {} is running and check the proxy's timeout, then retry with a smaller query.",
                api.name
            ),
        );
    }
    if has(&["type=\"password\"", "type='password'", "type=password"])
        || ["log in", "login", "sign in", "sign-in", "single sign"]
            .iter()
            .any(|word| title_lower.contains(word))
    {
        return Reading::failed(
            "login_page",
            "the response is a login page",
            describe_page(status, &title, text),
            format!("Configure credentials for {}, or use its direct API URL.", api.name),
        );
    }
    if !(200..300).contains(&status) {
        return classify_status(api, status, describe_page(status, &title, text));
    }
    Reading::failed(
        api.code,
        format!("the response is a web page, not the {} API", api.name),
        describe_page(status, &title, text),
        suggest_url(api),
    )
}

fn report_exporter(api: &Api, status: u16, text: &str) -> Reading {
    Reading::failed(
        "exporter_page",
        "the URL points to an exporter, which stores no history",
        format!("status {status}: {}", excerpt(text)),
        format!("Point the source at {} itself, usually on port {}.", api.name, api.default_port),
    )
}

fn suggest_url(Api { name, default_port, .. }: &Api) -> String {
    format!("Check the URL in the configuration: {name} usually listens on port {default_port}.")
}

fn describe_page(status: u16, title: &str, text: &str) -> String {
    if title.is_empty() {
        format!("status {status}: {}", excerpt(text))
    } else {
        format!("status {status}, page \"{title}\"")
    }
}

/// The text between `<title>` and `</title>`.
fn extract_title(text: &str) -> Option<String> {
    // ASCII lowercasing preserves byte offsets, so they also apply to the original text.
    let lower = text.to_ascii_lowercase();
    let open = lower.find("<title")?;
    let start = open + lower.get(open..)?.find('>')? + 1;
    let end = start + lower.get(start..)?.find("</title")?;
    Some(excerpt(text.get(start..end)?.trim()))
}

fn excerpt(text: &str) -> String {
    let is_unprintable = |char: char| char.is_control() || char == char::REPLACEMENT_CHARACTER;
    text.chars()
        .take(MAX_EXCERPT)
        .map(|char| if is_unprintable(char) { ' ' } else { char })
        .collect()
}
