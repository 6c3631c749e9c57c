//! Recognizes the methods and status codes of HTTP in a line.

pub fn is_method(word: &[u8]) -> bool {
    matches!(word, b"GET" | b"HEAD" | b"POST" | b"PUT" | b"PATCH" | b"DELETE" | b"OPTIONS")
}

pub(crate) fn has_method(line: &str) -> bool {
    line.split(' ').any(|word| is_method(word.as_bytes()))
}

/// Whether the token is an HTTP status code that is in use.
pub(crate) fn is_status(token: &[u8]) -> bool {
    matches!(token, [b'2' | b'3' | b'5', b'0', b'0'..=b'8'] | [b'4', b'0'..=b'2', b'0'..=b'9'])
        || matches!(token, b"101" | b"431" | b"444" | b"499")
}
