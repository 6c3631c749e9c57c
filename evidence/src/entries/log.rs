//! Parses logs. Lines without a timestamp, such as stack traces, belong to the preceding entry.

use super::timestamp::{Days, Stamp};
use super::{Entry, short};

/// The furthest offset of a timestamp in its line. Collectors prepend the container name.
const MAX_PREFIX_BYTES: usize = 80;

pub(super) fn read(text: &str, days: Days, visit: &mut dyn FnMut(Entry)) -> Option<usize> {
    // One line is not a log, so each entry is held back until the next is found.
    let mut held = None;
    let mut is_log = false;
    let mut left_out = 0;
    let mut usual = None;
    for (index, line) in (1..).zip(text.lines()) {
        let Some((prefix, stamp, rest)) = split_at_timestamp(line, days) else {
            // A log must start with a timestamped line.
            if held.is_none() && !line.trim().is_empty() {
                return None;
            }
            continue;
        };
        let is_level = !prefix.is_empty() && prefix.bytes().all(|byte| byte.is_ascii_uppercase());
        let content = short(rest.trim_start_matches([' ', ':', '-', ',', '\t']));
        match (
            content.is_empty(),
            is_level || prefix.ends_with('|') || prefix == *usual.get_or_insert(prefix),
        ) {
            // A timestamp on its own line starts a thread dump.
            (true, _) if held.is_none() => return None,
            (false, true) => {
                let who = if is_level { "" } else { prefix.trim_end_matches(['|', ' ']) };
                let text = if is_level { format!("{prefix} {content}") } else { content };
                if let Some(previous) =
                    held.replace(Entry { index, text, who: who.to_owned(), ..stamp.entry() })
                {
                    is_log = true;
                    visit(previous);
                }
            }
            _ => left_out += 1,
        }
    }
    visit(held.filter(|_| is_log)?);
    Some(left_out)
}

/// Splits a line into prefix, timestamp and message.
fn split_at_timestamp(line: &str, days: Days) -> Option<(&str, Stamp, &str)> {
    let begins = |place: usize| {
        place == 0 || line.as_bytes().get(place - 1).is_some_and(u8::is_ascii_whitespace)
    };
    // A number, a bracket, or the name of a month or a weekday.
    let may_begin = |byte: u8| byte.is_ascii_digit() || byte == b'[' || byte.is_ascii_uppercase();
    let places = line
        .bytes()
        .take(MAX_PREFIX_BYTES)
        .enumerate()
        .filter(|(place, byte)| may_begin(*byte) && begins(*place));
    places.map(|(place, _)| place).find_map(|place| {
        let (stamp, rest) = days.leading(line.get(place..)?)?;
        Some((line.get(..place)?.trim_end(), stamp, rest))
    })
}
