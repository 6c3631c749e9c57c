//! Tells logs from other text that contains times.

use super::Level;
use crate::files::readers::READERS;
use crate::input::{Line, Sample, find_json};
use crate::logs::record::{find_record_indentation, is_untimed_entry};
use evidence::logs::entries::{LogRecord, LogTimeParser, scan_entries};
use evidence::logs::stack_trace::is_trace_line;
use serde_json::Value;

/// Messages of several lines can leave this few lines with a time.
const MIN_ENTRY_PERCENT: usize = 10;
/// With this many entries, the text is a log that quotes other output.
const MIN_SURROUNDING_ENTRIES: usize = 3;

pub(super) fn is_log(sample: &Sample<'_>) -> bool {
    let lines: Vec<Line<'_>> = sample.lines().collect();
    if is_diagnostic_output(&lines) {
        return false;
    }
    let (entries, others): (Vec<&Line<'_>>, Vec<_>) = lines.iter().partition(|line| is_entry(line));
    let others = others.iter().filter(|line| !is_continuation(line.content())).count();
    !entries.is_empty() && 100 * entries.len() >= MIN_ENTRY_PERCENT * (entries.len() + others)
        // Whatever follows such a line may belong to it.
        || lines.first().is_some_and(has_time_and_level)
        || has_indented_records(sample)
}

pub(super) fn has_indented_records(sample: &Sample<'_>) -> bool {
    find_record_indentation(sample.text, sample.times.parser).is_some()
}

/// Whether the text is one JSON document of records with levels, whose messages only the reader of
/// logs finds.
pub(super) fn has_nested_messages(sample: &Sample<'_>) -> bool {
    let json = find_json(sample.text).filter(|_| has_indented_records(sample)).unwrap_or_default();
    let Ok(document) = serde_json::from_str::<Value>(json) else { return false };
    let first = document.get(0).unwrap_or(&document).to_string();
    let records = sample.times.parser.parse_json(&first);
    records.iter().any(|record| record.level.is_some())
        && scan_entries(json, sample.options.recorded_at, drop).is_err()
}

/// A warning for a JSON array of log records, which is read without their levels.
pub(crate) fn describe_record_array(text: &str, parser: LogTimeParser) -> Option<&'static str> {
    let items = find_json(text)?.strip_prefix('[')?;
    let first = serde_json::Deserializer::from_str(items).into_iter::<Value>().next()?.ok()?;
    let first = first.to_string();
    let has_level = parser.parse_json(&first).iter().any(|record| record.level.is_some());
    has_level.then_some(
        "This log is one JSON array, so its errors and warnings are not counted. Save one record \
         per line, as jq -c '.[]' does.",
    )
}

pub(crate) fn has_time_and_level(line: &Line<'_>) -> bool {
    let has_level = |record: &LogRecord<'_>| {
        let message = record.message();
        record.level.as_deref().and_then(Level::parse_value).is_some()
            || Level::find(&message).or_else(|| Level::of_start(&message)).is_some()
    };
    match line.parse_json().as_slice() {
        [] => is_entry(line) && Level::of_text(line).is_some(),
        records => records.iter().any(has_level),
    }
}

fn is_entry(line: &Line<'_>) -> bool {
    // The slow log of MySQL starts its entries with `# Time:`, which is no heading.
    let is_property = |rest: &str| {
        rest.trim_matches([' ', '"', '\'']).is_empty() && has_label(line.content_with_marks())
    };
    line.times.parser.parse(line.text).is_some_and(|(_, rest)| !is_property(rest))
        || !line.parse_json().is_empty()
        || is_untimed_entry(line.content())
}

/// Whether the line is a property, such as `Started: 2026-09-10 13:18`.
fn has_label(content: &str) -> bool {
    content.split_once(':').is_some_and(|(label, _)| {
        label.bytes().all(|byte| byte.is_ascii_alphabetic() || b" \t-_./".contains(&byte))
    })
}

/// Whether the line is indented or part of a stack trace.
fn is_continuation(content: &str) -> bool {
    content.starts_with([' ', '\t']) || is_trace_line(content)
}

/// Whether the text is the output of another reader's format, with hardly any log around it.
fn is_diagnostic_output(lines: &[Line<'_>]) -> bool {
    let found = lines.iter().enumerate().find_map(|(start, line)| {
        let mut marks = READERS.iter().filter_map(|reader| reader.marks);
        Some((start, marks.find(|marks| (marks.is_start)(line.content().trim()))?))
    });
    let Some((start, marks)) = found else { return false };
    let (before, rest) = lines.split_at(start);
    let before = before.iter().filter(|line| {
        let content = line.content().trim();
        is_entry(line) && !content.is_empty() && !(marks.is_preamble)(content)
    });
    let later = rest.iter().filter(|line| marks.may_precede_log && has_time_and_level(line));
    before.chain(later).count() < MIN_SURROUNDING_ENTRIES
}
