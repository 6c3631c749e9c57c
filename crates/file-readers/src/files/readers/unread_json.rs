//! Finds a JSON document that no reader takes, because a comment or a warning is above it.
//!
//! The document is reported instead of read, since the citations of such a file count lines, and those
//! of a list of alerts count entries.

use super::log::Level;
use crate::input::{Sample, find_json};
use crate::logs::record::find_record_indentation;
use evidence::logs::entries::scan_entries;
use serde::de::IgnoredAny;

/// Below more lines than a command and its warnings take, the text quotes the JSON.
const MAX_LINES_ABOVE: usize = 10;

pub(super) struct UnreadJson {
    pub warning: String,
    /// Whether a line above it has a time, and so may be an entry of a log.
    pub follows_entry: bool,
}

/// `is_log` says that the text would be read as a log.
pub(super) fn find(sample: &Sample<'_>, is_log: bool) -> Option<UnreadJson> {
    let (above, json) = split_document(sample.text)?;
    let parser = sample.times.parser;
    let has_time = |line: &str| sample.times.has_time(line) || !parser.parse_json(line).is_empty();
    if parser.is_json_log(sample.text) {
        return None;
    }
    let mut values = serde_json::Deserializer::from_str(json).into_iter::<IgnoredAny>();
    let is_last = match values.next()? {
        Ok(_) => !json.get(values.byte_offset()..)?.lines().any(has_time),
        // The sample may end inside the document.
        Err(error) => error.is_eof(),
    };
    let is_logged = above.lines().any(|line| has_time(line) && Level::find(line).is_some())
        || find_record_indentation(sample.text, parser).is_some();
    let has_entries = || is_log || scan_entries(json, sample.options.recorded_at, drop).is_ok();
    // kubectl's own warnings are lines of a log.
    let is_unread = is_last && (json.contains("\"apiVersion\"") || !is_logged && has_entries());
    is_unread.then(|| UnreadJson {
        warning: format!(
            "The JSON in line {} was not read as JSON, because there is text above it. Remove that \
             text and add the file again.",
            above.lines().count() + 1
        ),
        follows_entry: above.lines().any(has_time),
    })
}

/// Returns the text above a document, and the document.
fn split_document(text: &str) -> Option<(&str, &str)> {
    if find_json(text).is_some() {
        return None;
    }
    memchr::memchr_iter(b'\n', text.as_bytes()).take(MAX_LINES_ABOVE).find_map(|end| {
        let (above, rest) = text.split_at_checked(end + 1)?;
        if rest.starts_with(['{', '[']) { Some((above, find_json(rest)?)) } else { None }
    })
}
