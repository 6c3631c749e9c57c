//! Reads what Loki's tools print around the entries, and cleans the text that they carry.

use super::text::is_whole_line;
use crate::input::text::{before, copy_field};
use crate::input::{clean_text, strip_runtime_prefix};
use crate::logs::header::Header;
use evidence::logs::entries::is_json_object;

/// A line above the entries of Grafana's text download, other than the common labels.
pub(super) enum GrafanaNote {
    /// Grafana's own words on how much the download covers.
    LimitReached(String),
    Other,
}

impl GrafanaNote {
    pub fn parse(line: &str) -> Option<Self> {
        if line.starts_with("Total bytes processed:") {
            return Some(Self::Other);
        }
        let limit = line.strip_prefix("Line limit:")?.trim().trim_matches('"');
        // Without the time range, Grafana writes `1000 (1000 returned)`.
        let mut numbers = limit.split([' ', '(']).filter(|word| !word.is_empty());
        if limit.contains("reached") || numbers.next()? == numbers.next().unwrap_or_default() {
            Some(Self::LimitReached(copy_field(limit)))
        } else {
            Some(Self::Other)
        }
    }
}

/// Whether a line starts like those of Go's standard logger, with which `logcli` reports on itself.
pub(super) fn may_be_from_logcli(line: &str) -> bool {
    matches!(
        line.as_bytes(),
        [
            b'1' | b'2',
            _,
            _,
            _,
            b'/',
            _,
            _,
            b'/',
            _,
            _,
            b' ',
            _,
            _,
            b':',
            _,
            _,
            b':',
            _,
            _,
            b' ',
            ..
        ]
    )
}

/// Treats the text inside a record like a line of a file: removes colour codes, a container
/// runtime's prefix, and spaces that pad a header. The indentation of a stack frame stays.
pub(super) fn clean_carried_text(text: String) -> String {
    let mut text = clean_text(text);
    let content = strip_runtime_prefix(text.trim_start()).unwrap_or(&text);
    let trimmed = content.trim_start_matches(' ');
    let is_padded = trimmed.len() < content.len() && starts_entry(before(trimmed, "\n"));
    let kept_bytes = if is_padded { trimmed.len() } else { content.len() };
    text.replace_range(..text.len() - kept_bytes, "");
    text
}

fn starts_entry(line: &str) -> bool {
    is_json_object(line) || is_whole_line(line) || Header::parse(line).level.is_some()
}
