//! Reads the responses of aggregations: top values, completions, index names, counts and percentiles.

mod wildcard;

pub(super) use wildcard::WildcardValues;

use evidence::reading::{Cell, Column, ColumnRole, Data, Series, Table, Total};
use file_readers::logs::record::to_text;
use serde_json::Value;
use service_types::explore::{Task, ValueCount, ValuesView};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The name of the `terms` aggregation.
pub(super) const VALUES: &str = "value";
/// A number at the end of an index name is taken for a date or generation from this length on, which
/// is that of a rollover's `000001`.
const MIN_SUFFIX_CHARS: usize = 6;

/// Reads the response to a task for top values, completions or index names.
pub(super) fn read_values(task: &Task, body: &[u8]) -> Option<ValuesView> {
    let response: Value = serde_json::from_slice(body).ok()?;
    let terms = response.get("aggregations").and_then(|all| all.get(VALUES));
    let mut values: Vec<_> = list_buckets(terms).iter().filter_map(read_term).collect();
    match task {
        // Numbers have no prefix query, and a document may have further values.
        Task::Complete { prefix, .. } => values.retain(|term| term.value.starts_with(prefix)),
        Task::Indices => values = group_indices(values),
        _ => {}
    }
    let other = terms.and_then(|terms| terms.get("sum_other_doc_count")?.as_u64());
    let total = response.pointer("/hits/total/value").and_then(Value::as_u64);
    Some(ValuesView { values, total: total.unwrap_or(0), other: other.unwrap_or(0) })
}

/// Empty unless the aggregation has a list of buckets.
pub(super) fn list_buckets(aggregation: Option<&Value>) -> &[Value] {
    let buckets = aggregation.and_then(|aggregation| aggregation.get("buckets")?.as_array());
    buckets.map(Vec::as_slice).unwrap_or_default()
}

/// Reads a bucket of a `terms` aggregation.
pub(super) fn read_term(bucket: &Value) -> Option<ValueCount> {
    let value = to_text(bucket.get("key_as_string").or(bucket.get("key"))?);
    Some(ValueCount { value, count: bucket.get("doc_count")?.as_u64()? })
}

/// Adds up the indices of each data stream or pattern, largest first. It drops the hidden ones.
fn group_indices(indices: Vec<ValueCount>) -> Vec<ValueCount> {
    let mut groups: BTreeMap<String, u64> = BTreeMap::new();
    for ValueCount { value, count } in indices {
        let total = groups.entry(name_group(&value)).or_default();
        *total = total.saturating_add(count);
    }
    let visible = groups.into_iter().filter(|(name, _)| !name.starts_with('.'));
    let mut groups: Vec<_> = visible.map(|(value, count)| ValueCount { value, count }).collect();
    groups.sort_by_key(|group| Reverse(group.count));
    groups
}

/// The data stream of a backing index, or the pattern of a daily or rolled-over index, such as
/// `kafka-*` for `kafka-2026-09-10`.
fn name_group(index: &str) -> String {
    if let Some(backing) = index.strip_prefix(".ds-") {
        return name_data_stream(backing).to_owned();
    }
    let mut base = index;
    while let Some(shorter) = strip_number(base) {
        base = shorter;
    }
    let suffix_chars = (index.len() - base.len()).saturating_sub("-".len());
    if suffix_chars >= MIN_SUFFIX_CHARS { format!("{base}-*") } else { index.to_owned() }
}

/// `backing` is `NAME-000001`, with `-2026.12.25` before the generation since Elasticsearch 7.11. The
/// name itself may end in a number.
fn name_data_stream(backing: &str) -> &str {
    let dated = strip_number(backing).unwrap_or(backing);
    match strip_number(dated) {
        Some(name) if dated.len() - name.len() == "-2026.12.25".len() => name,
        _ => dated,
    }
}

/// Removes a last part of digits and dots, with its hyphen.
fn strip_number(name: &str) -> Option<&str> {
    let (rest, last) = name.rsplit_once('-')?;
    if last.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.') { Some(rest) } else { None }
}

/// The table of a task for counts or percentiles. It has one row for each point of each series, with
/// the time if asked for, the series' labels, and the number.
pub(super) fn tabulate(task: &Task, data: &Data) -> Table {
    let over_time = matches!(
        task,
        Task::Count { over_time: true, .. } | Task::Percentiles { over_time: true, .. }
    );
    let measure = match task {
        Task::Percentiles { field, .. } => Column::new(field.as_str(), ColumnRole::Value),
        _ => Column::new("count", ColumnRole::Count),
    };
    let all_series: &[Series] = match data {
        Data::Series { series } => series,
        // A count that is not grouped has no series, only the total.
        Data::Total(total @ Total::Exact(count)) if measure.role == ColumnRole::Count => {
            let rows = vec![vec![Cell::count(Some(*count))]];
            return Table { columns: vec![measure], rows, total: Some(*total) };
        }
        _ => &[],
    };
    let mut columns = Vec::new();
    if over_time {
        columns.push(Column::new("time", ColumnRole::Key));
    }
    if let Some(first) = all_series.first() {
        let names = first.labels.iter().map(|(name, _)| name.as_str());
        columns.extend(names.map(|name| Column::new(name, ColumnRole::Key)));
    }
    columns.push(measure);
    let rows = all_series.iter().flat_map(|series| list_rows(series, over_time)).collect();
    Table { columns, rows, total: None }
}

fn list_rows(series: &Series, over_time: bool) -> Vec<Vec<Cell>> {
    let mut rows = Vec::new();
    for point in &series.points {
        let mut row = Vec::new();
        if over_time {
            row.push(Cell::Time(point.at));
        }
        row.extend(series.labels.iter().map(|(_, value)| Cell::Text(value.clone())));
        row.push(Cell::Number(point.value.clone()));
        rows.push(row);
    }
    rows
}

#[cfg(test)]
mod tests {
    use super::name_group;

    #[test]
    fn an_index_is_listed_under_its_data_stream_or_pattern() {
        for (index, group) in [
            (".ds-logs-shop-dev-2026.12.25-000001", "logs-shop-dev"),
            (".ds-logs-eu-1-000012", "logs-eu-1"),
            ("filebeat-7.17.0-2026.12.25-000001", "filebeat-*"),
            ("kafka-2026-09-10", "kafka-*"),
            ("audit-2", "audit-2"),
        ] {
            assert_eq!(name_group(index), group);
        }
    }
}
