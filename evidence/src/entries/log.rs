//! Parses logs. Lines without a timestamp, such as stack traces, belong to the preceding entry.

use super::timestamp::{Timestamp, TimestampParser};
use super::{Entry, shorten};

/// The furthest offset of a timestamp in its line. Collectors prepend the container name.
const MAX_PREFIX_BYTES: usize = 80;

pub(super) fn read(
    text: &str,
    parser: TimestampParser,
    visit: &mut dyn FnMut(Entry),
) -> Option<usize> {
    // One line is not a log, so each entry is held back until the next is found.
    let mut pending = None;
    let mut is_log = false;
    let mut skipped = 0;
    let mut first_prefix = None;
    for (index, line) in (1..).zip(text.lines()) {
        let Some((prefix, timestamp, rest)) = split_at_timestamp(line, parser) else {
            // A log must start with a timestamped line.
            if pending.is_none() && !line.trim().is_empty() {
                return None;
            }
            continue;
        };
        let is_level = !prefix.is_empty() && prefix.bytes().all(|byte| byte.is_ascii_uppercase());
        let content = shorten(rest.trim_start_matches([' ', ':', '-', ',', '\t']));
        match (
            content.is_empty(),
            is_level || prefix.ends_with('|') || prefix == *first_prefix.get_or_insert(prefix),
        ) {
            // A timestamp on its own line starts a thread dump.
            (true, _) if pending.is_none() => return None,
            (false, true) => {
                let who = if is_level { "" } else { prefix.trim_end_matches(['|', ' ']) };
                let text = if is_level { format!("{prefix} {content}") } else { content };
                if let Some(previous) = pending.replace(Entry {
                    index,
                    text,
                    who: who.to_owned(),
                    ..timestamp.to_entry()
                }) {
                    is_log = true;
                    visit(previous);
                }
            }
            _ => skipped += 1,
        }
    }
    visit(pending.filter(|_| is_log)?);
    Some(skipped)
}

/// Splits a line into prefix, timestamp and message.
fn split_at_timestamp(line: &str, parser: TimestampParser) -> Option<(&str, Timestamp, &str)> {
    let starts_word = |offset: usize| {
        offset == 0 || line.as_bytes().get(offset - 1).is_some_and(u8::is_ascii_whitespace)
    };
    // A number, a bracket, or the name of a month or a weekday.
    let may_begin = |byte: u8| byte.is_ascii_digit() || byte == b'[' || byte.is_ascii_uppercase();
    let offsets = line
        .bytes()
        .take(MAX_PREFIX_BYTES)
        .enumerate()
        .filter(|(offset, byte)| may_begin(*byte) && starts_word(*offset));
    offsets.map(|(offset, _)| offset).find_map(|offset| {
        let (timestamp, rest) = parser.parse_prefix(line.get(offset..)?)?;
        Some((line.get(..offset)?.trim_end(), timestamp, rest))
    })
}
