//! The attributes of spans, in the current and the earlier conventions.

/// The attributes that name what a client span called, best first.
pub const PEER_KEYS: [&str; 5] =
    ["peer.service", "server.address", "net.peer.name", "peer.hostname", "http.host"];
/// The attributes that name the product that a client span called, such as `postgresql`.
pub const SYSTEM_KEYS: [&str; 4] = ["db.system.name", "db.system", "db.type", "messaging.system"];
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
