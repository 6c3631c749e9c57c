//! String helpers that the parsers share.

/// Bounds the memory of a name or message that is copied from a file.
const MAX_FIELD_BYTES: usize = 500;
/// About two lines of a lead. A gap in a shorter message is harder to read than the words it saves.
const MAX_WHOLE_QUOTATION_CHARS: usize = 160;
/// Together they make about sixteen words. The end gets more, since the reason is usually there.
const QUOTED_START_BYTES: usize = 40;
const QUOTED_END_BYTES: usize = 60;

/// The text after the first `marker`.
pub fn after<'a>(text: &'a str, marker: &str) -> Option<&'a str> {
    // Unlike `str::find`, this needs no setup, which dominates on short lines.
    let mut starts = memchr::memchr_iter(*marker.as_bytes().first()?, text.as_bytes());
    starts.find_map(|start| text.get(start..)?.strip_prefix(marker))
}

/// The text up to the first `marker`, or all of it.
pub fn before<'a>(text: &'a str, marker: &str) -> &'a str {
    after(text, marker)
        .and_then(|rest| text.get(..text.len() - rest.len() - marker.len()))
        .unwrap_or(text)
}

pub(crate) fn word_after<'a>(text: &'a str, marker: &str) -> Option<&'a str> {
    after(text, marker)?.split_ascii_whitespace().next()
}

pub fn truncate(text: &str, max_bytes: usize) -> &str {
    text.get(..text.floor_char_boundary(max_bytes)).unwrap_or(text)
}

/// Leaves out the middle of a long message. If it does not end in words, as a JSON object does not,
/// only its start is kept. The brackets tell the gap from the message's own dots.
pub fn shorten_quotation(text: &str) -> String {
    if text.chars().count() <= MAX_WHOLE_QUOTATION_CHARS {
        return text.to_owned();
    }
    let start = truncate(text, QUOTED_START_BYTES);
    let (_, end) = text.split_at(text.ceil_char_boundary(text.len() - QUOTED_END_BYTES));
    let start = start.rsplit_once(' ').map_or(start, |(words, _)| words);
    // The end reads best from the start of a clause, unless that leaves less than half of it.
    let mut ends = [": ", " ", "/"].into_iter().filter_map(|boundary| after(end, boundary));
    let long_end = ends.find(|rest| rest.len() >= QUOTED_END_BYTES / 2);
    let Some(end) = long_end.or_else(|| after(end, " ")) else {
        return format!("{} […]", truncate(text, QUOTED_START_BYTES + QUOTED_END_BYTES));
    };
    format!("{} […] {}", start.trim_end_matches([' ', '…']), end.trim_start_matches([' ', '…']))
}

pub fn copy_field(text: &str) -> String {
    truncate(text, MAX_FIELD_BYTES).to_owned()
}

pub fn starts_with_any(text: &str, starts: &[&str]) -> bool {
    starts.iter().any(|start| text.starts_with(start))
}

pub fn contains_any(text: &str, parts: &[&str]) -> bool {
    parts.iter().any(|part| text.contains(part))
}

/// Such as `a and b`, or `a, b and 3 more`.
pub fn join_names(names: &[String]) -> String {
    match names {
        [first, second, third] => format!("{first}, {second} and {third}"),
        [first, second, rest @ ..] if !rest.is_empty() => {
            format!("{first}, {second} and {} more", rest.len())
        }
        _ => names.join(" and "),
    }
}
