//! Summarizes the fields of a list of lines, and names the fields behind its standard columns.

use evidence::reading::Total;
use evidence::telemetry::{FieldRole, Roles, is_shipper_metadata};
use file_readers::logs::record;
use service_types::explore::{FieldSummary, LinesView, LogLine, ValueCount};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// A summary is only a preview. The source is asked for more when the user opens a field.
const MAX_TOP_VALUES: usize = 5;

/// Summarizes the fields of the lines. The caller adds the histogram and the next offset.
pub fn build_lines_view(lines: Vec<LogLine>, total: Total) -> LinesView {
    summarize_lines(lines, total, &Roles::default())
}

/// Like [`build_lines_view`], with the names that a source's configuration gives to roles.
pub(super) fn summarize_lines(lines: Vec<LogLine>, total: Total, roles: &Roles) -> LinesView {
    let name_column = |role| find_column_field(&lines, role, roles).unwrap_or_default().to_owned();
    LinesView {
        total,
        next_offset: None,
        histogram: None,
        fields: summarize_fields(&lines, roles),
        level_field: name_column(FieldRole::Level),
        service_field: name_column(FieldRole::Service),
        message_field: "message".to_owned(),
        lines,
    }
}

/// A source cannot count, sort or filter by a field that was found inside a text.
fn is_source_field(line: &LogLine, name: &str) -> bool {
    record::find_carrier(line, name).is_none()
}

/// The field with this role in the first line where it is a field of the source.
fn find_column_field<'a>(lines: &'a [LogLine], role: FieldRole, roles: &Roles) -> Option<&'a str> {
    for line in lines {
        if let Some((name, _)) = roles.find(role, &line.fields)
            && is_source_field(line, name)
        {
            return Some(name);
        }
    }
    None
}

/// By name, without messages and shipper metadata.
fn summarize_fields(lines: &[LogLine], roles: &Roles) -> Vec<FieldSummary> {
    let mut fields: BTreeMap<&str, FieldCounts<'_>> = BTreeMap::new();
    for line in lines {
        // The items of an array follow each other under one name.
        for items in line.fields.chunk_by(|(name, _), (next, _)| name == next) {
            let Some((name, _)) = items.first() else { continue };
            if roles.rank(FieldRole::Message, name).is_some() || !is_source_field(line, name) {
                continue;
            }
            let counts = fields.entry(name).or_default();
            counts.lines += 1;
            for (_, value) in items {
                *counts.values.entry(value).or_default() += 1;
            }
        }
    }
    fields.retain(|name, _| !is_shipper_metadata(name));
    fields.into_iter().map(|(name, counts)| counts.summarize(name)).collect()
}

#[derive(Default)]
struct FieldCounts<'a> {
    /// How many lines have the field.
    lines: u64,
    /// How often each value occurs.
    values: BTreeMap<&'a str, u64>,
}

impl FieldCounts<'_> {
    fn summarize(self, name: &str) -> FieldSummary {
        let mut values: Vec<_> = self.values.into_iter().collect();
        values.sort_by_key(|(_, count)| Reverse(*count));
        let top = values.iter().take(MAX_TOP_VALUES);
        FieldSummary {
            name: name.to_owned(),
            is_numeric: values.iter().all(|(value, _)| value.parse().is_ok_and(f64::is_finite)),
            lines: self.lines,
            distinct: values.len() as u64,
            top: top.map(|&(value, count)| ValueCount { value: value.to_owned(), count }).collect(),
        }
    }
}
