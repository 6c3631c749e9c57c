//! Finds a credential in a response, however the server has encoded it.
//!
//! The credential and the response are both decoded one character at a time, so that the encodings may
//! be mixed and nested. For example, `a+b/c` is found as `a\u002Bb\/c`, `a%2Bb%2Fc` and
//! `a\\u002bb%252Fc`. The response is not parsed, because it may be cut off, or not JSON at all.

use std::ops::Range;

/// From this length, a credential cannot be an ordinary word. It is then also found in another letter
/// case, and a start of this length is found where the text was cut off.
const MIN_DISTINCT_BYTES: usize = 16;
/// Five levels of JSON in JSON put this many backslashes before an escaped backslash.
const MAX_BACKSLASHES: usize = 64;

/// One decoded character, and the length of its encoding.
struct Decoded {
    byte: u8,
    length: usize,
}

/// The byte ranges of the copies, in order. Each includes the backslashes of its first escape, so
/// replacing it leaves JSON valid.
pub(super) fn find_copies(body: &[u8], secret: &str) -> Vec<Range<usize>> {
    let wanted = decode_all(secret.as_bytes());
    let Some(first) = wanted.first() else { return Vec::new() };
    let may_start = |byte: &u8| byte.eq_ignore_ascii_case(first) || matches!(byte, b'\\' | b'%');
    let mut copies = Vec::new();
    let mut position = 0;
    while let Some(offset) = body.get(position..).and_then(|rest| rest.iter().position(may_start)) {
        let start = position + offset;
        let length = body.get(start..).and_then(|rest| measure_copy(rest, &wanted));
        position = start + length.unwrap_or(1);
        copies.extend(length.map(|_| start..position));
    }
    copies
}

/// The length of the copy that starts `text`, if one does.
fn measure_copy(text: &[u8], wanted: &[u8]) -> Option<usize> {
    let ignores_case = wanted.len() >= MIN_DISTINCT_BYTES;
    let mut length = 0;
    for (matched, expected) in wanted.iter().enumerate() {
        let rest = text.get(length..)?;
        let is_expected = |found: &Decoded| {
            found.byte == *expected || (ignores_case && found.byte.eq_ignore_ascii_case(expected))
        };
        match decode_first(rest).filter(is_expected) {
            Some(found) => length += found.length,
            None => return (matched >= MIN_DISTINCT_BYTES && is_cut_off(rest)).then_some(length),
        }
    }
    Some(length)
}

fn is_cut_off(rest: &[u8]) -> bool {
    let rest = rest.trim_ascii_start();
    let marks = ["...", "…", "\\u2026", "\\\\u2026"];
    rest.is_empty() || marks.iter().any(|mark| rest.starts_with(mark.as_bytes()))
}

fn decode_all(mut text: &[u8]) -> Vec<u8> {
    let mut decoded = Vec::new();
    while let Some(Decoded { byte, length }) = decode_first(text) {
        decoded.push(byte);
        text = text.get(length..).unwrap_or_default();
    }
    decoded
}

/// Skips backslashes, however they are encoded, because each level of escaping adds more. Reads a
/// space as `+`, because forms encode it so.
fn decode_first(text: &[u8]) -> Option<Decoded> {
    let mut length = 0;
    for _ in 0..=MAX_BACKSLASHES {
        let rest = text.get(length..)?;
        let is_escaped = length > 0;
        let next = match rest {
            [b'u', b'0', b'0', digits @ ..] if is_escaped => {
                read_hex(digits).map(|byte| Decoded { byte, length: "u002B".len() })
            }
            [b'%', digits @ ..] => read_percent_escape(digits),
            _ => None,
        };
        let next = next.unwrap_or(Decoded { byte: *rest.first()?, length: 1 });
        length += next.length;
        match next.byte {
            b'\\' => {}
            b' ' => return Some(Decoded { byte: b'+', length }),
            byte => return Some(Decoded { byte, length }),
        }
    }
    None
}

/// Reads what follows a percent sign. Encoding it again puts `25` before the digits.
fn read_percent_escape(mut digits: &[u8]) -> Option<Decoded> {
    let mut length = "%2B".len();
    while let Some(inner) = digits.strip_prefix(b"25").filter(|inner| read_hex(inner).is_some()) {
        digits = inner;
        length += "25".len();
    }
    Some(Decoded { byte: read_hex(digits)?, length })
}

fn read_hex(digits: &[u8]) -> Option<u8> {
    let [high, low, ..] = digits else { return None };
    let value = |digit: &u8| char::from(*digit).to_digit(16);
    u8::try_from(value(high)? * 16 + value(low)?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    const TOKEN: &str = "Zk9+q7Lm/Xw2Rt8Yv4Bn6Hc1Jd3==";

    fn list_copies<'a>(body: &'a str, secret: &str) -> Vec<&'a str> {
        find_copies(body.as_bytes(), secret).into_iter().map(|range| &body[range]).collect()
    }

    #[test]
    fn every_encoding_is_found_whole() {
        for copy in [
            TOKEN,
            r"Zk9\u002Bq7Lm\/Xw2Rt8Yv4Bn6Hc1Jd3\u003d\u003d",
            r"\\u005ak9\\\\u002Bq7Lm\\\/Xw2Rt8Yv4Bn6Hc1Jd3==",
            "Zk9%2Bq7Lm%2fXw2Rt8Yv4Bn6Hc1Jd3%3D%3D",
            "Zk9%252Bq7Lm%252FXw2Rt8Yv4Bn6Hc1Jd3%253D%253D",
            "zk9 q7lm/xw2rt8yv4bn6hc1jd3==",
        ] {
            assert_eq!(list_copies(&format!(r#"{{"sent":"Bearer {copy}"}}"#), TOKEN), [copy]);
        }
    }

    #[test]
    fn a_start_is_found_only_where_it_was_cut_off() {
        assert_eq!(list_copies("Zk9+q7Lm/Xw2Rt8Yv4… failed", TOKEN), ["Zk9+q7Lm/Xw2Rt8Yv4"]);
        assert!(list_copies("Zk9+q7Lm/Xw2Rt8Yv4 and Zk9+q7…", TOKEN).is_empty());
    }

    #[test]
    fn a_short_password_keeps_its_case_and_may_need_escapes() {
        assert_eq!(list_copies("Elasticsearch refused elastic", "elastic"), ["elastic"]);
        assert_eq!(list_copies(r#"{"sent":"a\\b\"c%d"}"#, r#"a\b"c%d"#), [r#"a\\b\"c%d"#]);
    }
}
