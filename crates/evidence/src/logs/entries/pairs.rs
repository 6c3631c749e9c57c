//! Splits the JSON object of a log line into its members.
//!
//! Most values in a log are strings without escapes, or whole numbers. Finding their ends here is
//! faster than with `serde_json`, which still reads and checks every other value.

use serde_json::value::RawValue;

/// Most records have no more members, so their list is allocated once.
const USUAL_MEMBERS: usize = 16;

/// A key, and the JSON text of its value.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pair<'a> {
    pub key: &'a str,
    pub value: &'a str,
}

/// Returns `None` if the object is invalid or empty, has more than `max_pairs` members, or has a key
/// with escapes.
pub(super) fn split_object(object: &str, max_pairs: usize) -> Option<Vec<Pair<'_>>> {
    let bytes = object.as_bytes();
    let mut offset = skip_mark(bytes, 0, b'{')?;
    let mut pairs = Vec::with_capacity(USUAL_MEMBERS);
    while pairs.len() < max_pairs {
        let key_end = find_plain_string_end(bytes, offset)?;
        let start = skip_mark(bytes, key_end, b':')?;
        let end = find_plain_string_end(bytes, start).or_else(|| find_value_end(object, start))?;
        pairs.push(Pair {
            key: object.get(offset + 1..key_end - 1)?,
            value: object.get(start..end)?,
        });
        match skip_mark(bytes, end, b',') {
            Some(next) => offset = next,
            None => return skip_mark(bytes, end, b'}').and(Some(pairs)),
        }
    }
    None
}

/// Returns the offset after `mark` and the spaces around it.
#[inline]
fn skip_mark(bytes: &[u8], start: usize, mark: u8) -> Option<usize> {
    let skip_spaces = |mut offset: usize| {
        while matches!(bytes.get(offset), Some(b' ' | b'\t' | b'\n' | b'\r')) {
            offset += 1;
        }
        offset
    };
    let offset = skip_spaces(start);
    (*bytes.get(offset)? == mark).then(|| skip_spaces(offset + 1))
}

/// Returns the offset after the string at `start`, if it has no escape or control character.
#[inline]
fn find_plain_string_end(bytes: &[u8], start: usize) -> Option<usize> {
    if *bytes.get(start)? != b'"' {
        return None;
    }
    let end = start + 1 + find_special_byte(bytes.get(start + 1..)?)?;
    (*bytes.get(end)? == b'"').then_some(end + 1)
}

/// Finds the first quote, backslash or control character, testing eight bytes at a time.
#[inline]
fn find_special_byte(bytes: &[u8]) -> Option<usize> {
    let repeat = |byte: u8| u64::from_le_bytes([byte; 8]);
    // The subtraction sets the highest bit of the first byte that is below the limit.
    let mark_below = |word: u64, limit: u8| word.wrapping_sub(repeat(limit)) & !word & repeat(0x80);
    let (chunks, rest) = bytes.as_chunks::<8>();
    for (index, chunk) in chunks.iter().enumerate() {
        let word = u64::from_le_bytes(*chunk);
        let marks = mark_below(word ^ repeat(b'"'), 1)
            | mark_below(word ^ repeat(b'\\'), 1)
            | mark_below(word, b' ');
        if marks != 0 {
            return Some(8 * index + marks.trailing_zeros() as usize / 8);
        }
    }
    let position = rest.iter().position(|byte| matches!(byte, b'"' | b'\\' | ..b' '))?;
    Some(8 * chunks.len() + position)
}

fn find_value_end(object: &str, start: usize) -> Option<usize> {
    let text = object.get(start..)?;
    let digits = text.bytes().take_while(u8::is_ascii_digit).count();
    if let ([b'0'] | [b'1'..=b'9', ..], [b',' | b'}', ..]) = text.as_bytes().split_at(digits) {
        return Some(start + digits);
    }
    let value = serde_json::Deserializer::from_str(text).into_iter::<&RawValue>().next()?.ok()?;
    Some(start + value.get().len())
}

#[cfg(test)]
mod tests {
    use super::split_object;
    use crate::logs::entries::messages::visit_children;

    #[test]
    fn a_damaged_object_is_split_only_as_serde_json_splits_it() {
        let object =
            r#"{"msg":"Zürich is far away", "a" : 10,"b":"x\"y","c":{"d":[-1.5]},"e":null,"":0}"#;
        assert_eq!(split_object(object, 6).unwrap().len(), 6);
        assert!(split_object(object, 5).is_none());
        for (offset, letter) in object.char_indices() {
            for replacement in ["", "\"", "\\", "\t", "\u{c}", " ", "0", ",", ":", "}", "é"] {
                let mut text = object.to_owned();
                text.replace_range(offset..offset + letter.len_utf8(), replacement);
                let Some(pairs) = split_object(&text, 9) else { continue };
                let mut expected = Vec::new();
                assert!(
                    visit_children(&text, |key, value| expected.push((key.to_owned(), value))),
                    "{text}"
                );
                let found: Vec<_> =
                    pairs.iter().map(|pair| (pair.key.to_owned(), pair.value)).collect();
                assert_eq!(found, expected, "{text}");
            }
        }
    }
}
