//! Flattens nested aggregations into one table.
//!
//! Each bucket becomes a row with its key, its ancestors' keys, its count and its metrics, so every
//! number appears exactly once. Child buckets follow as separate rows. Column names are paths such
//! as `per_minute > total > 99.0`.

use super::table::{Row, TableBuilder};
use super::{hits, timestamp, uncounted};
use crate::display::format_count;
use crate::formats::json::Json;
use crate::reading::{Cell, ColumnRole, Headline, Remark, Table};
use crate::values::number::Number;

/// The documents of a `top_hits` aggregation that its cell shows.
const MAX_TOP_HITS: usize = 5;
const OTHER_BUCKETS: &str = "are in buckets that are not shown";

/// Whether a truncation only says that a list of the most frequent values has further values.
pub fn is_top_list(truncation: &str) -> bool {
    truncation.split("; ").all(|part| part.ends_with(OTHER_BUCKETS))
}

pub(super) struct Flattened {
    pub table: Table,
    pub remarks: Vec<Remark>,
    /// Describes each part that is omitted from the table.
    pub truncations: Vec<String>,
}

/// Reads the value of `aggregations`.
pub(super) fn read(aggregations: &Json) -> Flattened {
    let mut reader =
        Reader { table: TableBuilder::default(), remarks: Vec::new(), truncations: Vec::new() };
    reader.read_row(aggregations, "", &[], Row::new());
    if reader.table.dropped_columns {
        reader.truncations.push("further columns are only in the raw response".to_owned());
    }
    let (table, dropped) = reader.table.finish();
    if dropped > 0 {
        reader.truncations.push(format!("{dropped} further rows are only in the raw response"));
    }
    Flattened { table, remarks: reader.remarks, truncations: reader.truncations }
}

/// If the table contains a single value, returns it as a headline with the column name as its unit.
pub(super) fn single_value_headline(table: &Table) -> Option<Headline> {
    let ([column], [row]) = (table.columns.as_slice(), table.rows.as_slice()) else { return None };
    match row.as_slice() {
        [Cell::Number(number)] if column.role != ColumnRole::Key => {
            Some(Headline::new(number.text(), column.name.clone()))
        }
        [Cell::Time(at)] => Some(Headline::new(at.rfc3339(), column.name.clone())),
        _ => None,
    }
}

/// A bucket key: column name and value.
type Key = (String, Cell);

struct Reader {
    table: TableBuilder,
    remarks: Vec<Remark>,
    truncations: Vec<String>,
}

impl Reader {
    fn put_value(&mut self, row: &mut Row, path: &str, name: &str, cell: Cell) {
        self.table.put(row, &join(path, name), ColumnRole::Value, cell);
    }

    fn put_count(&mut self, row: &mut Row, path: &str, count: &Number) {
        self.table.put(row, &join(path, "count"), ColumnRole::Count, Cell::Number(count.clone()));
    }

    /// Writes the row for a bucket or the top level, followed by the rows of its child buckets.
    fn read_row(&mut self, bucket: &Json, path: &str, keys: &[Key], mut row: Row) {
        let index = self.table.reserve();
        let mut nested = Vec::new();
        for (name, value) in bucket.entries().iter().filter(|(name, _)| !uncounted::is_added(name))
        {
            if matches!(
                name.as_str(),
                "key"
                    | "key_as_string"
                    | "doc_count"
                    | "from"
                    | "from_as_string"
                    | "to"
                    | "to_as_string"
                    | "meta"
            ) && !path.is_empty()
            {
                continue;
            }
            if let Json::Object(_) = value {
                self.read_metric(value, path, name, &mut row, &mut nested);
            } else if let Json::Number(number) = value {
                self.put_value(&mut row, path, name, Cell::Number(number.clone()));
            }
        }
        self.table.fill(index, row);
        for (aggregation, path, kind) in nested {
            match find_top_documents(aggregation) {
                Some(documents) => self.read_top_documents(documents, &path, keys),
                None => self.read_buckets(aggregation, &path, kind, keys),
            }
        }
    }

    /// Adds an aggregation's metrics to `row`. Bucket aggregations are deferred to `nested`.
    fn read_metric<'a>(
        &mut self,
        aggregation: &'a Json,
        parent: &str,
        name: &'a str,
        row: &mut Row,
        nested: &mut Vec<(&'a Json, String, &'a str)>,
    ) {
        // With `typed_keys`, the name starts with the type of the aggregation.
        let (kind, name) = name.split_once('#').unwrap_or(("", name));
        let path = &join(parent, name);
        let documents = find_top_documents(aggregation);
        if let Some([only]) = documents {
            return self.read_top_metrics(only, path, row);
        }
        if documents.is_some() || aggregation.get("buckets").is_some() {
            nested.push((aggregation, path.to_owned(), kind));
            return;
        }
        for (name, value) in aggregation.entries() {
            let formatted = aggregation.get(&format!("{name}_as_string")).and_then(Json::text);
            match (name.as_str(), value) {
                ("meta", _) => {}
                (name, _) if uncounted::is_added(name) => {}
                ("doc_count", Json::Number(count)) => self.put_count(row, path, count),
                ("value", value) => {
                    self.table.put(row, path, ColumnRole::Value, to_value_cell(value, formatted))
                }
                ("values", values) => self.read_percentiles(values, path, row),
                ("hits", hits) if hits.get("hits").is_some() => {
                    let text = describe_top_hits(hits.get("hits").map_or(&[] as &[_], Json::items));
                    self.table.put(row, &join(path, "top hits"), ColumnRole::Key, Cell::Text(text));
                }
                (name, Json::Object(_)) => self.read_metric(value, path, name, row, nested),
                (name, Json::Text(_)) if name.ends_with("_as_string") => {}
                (name, value) => self.put_value(row, path, name, to_value_cell(value, formatted)),
            }
        }
    }

    /// Writes one row for each document of a `top_metrics` aggregation.
    fn read_top_documents(&mut self, documents: &[Json], path: &str, keys: &[Key]) {
        for (rank, document) in (1_usize..).zip(documents) {
            let (index, mut row) = (self.table.reserve(), Row::new());
            let rank = (join(path, "rank"), Cell::Text(rank.to_string()));
            for (column, cell) in keys.iter().chain([&rank]) {
                self.table.put(&mut row, column, ColumnRole::Key, cell.clone());
            }
            self.read_top_metrics(document, path, &mut row);
            self.table.fill(index, row);
        }
    }

    /// Omits the sort value, which would keep a metric of zero from being recognized as zero.
    fn read_top_metrics(&mut self, document: &Json, path: &str, row: &mut Row) {
        for (field, value) in document.get("metrics").map_or(&[] as &[_], Json::entries) {
            let time =
                value.text().filter(|text| text.contains('-')).and_then(timestamp::from_text);
            let cell = time.map_or_else(|| to_value_cell(value, None), Cell::Time);
            self.put_value(row, path, field, cell);
        }
    }

    /// Accepts an object keyed by percentile, or an array of key-value pairs.
    fn read_percentiles(&mut self, values: &Json, path: &str, row: &mut Row) {
        for (percent, value) in
            values.entries().iter().filter(|(percent, _)| !percent.ends_with("_as_string"))
        {
            let formatted = values.get(&format!("{percent}_as_string")).and_then(Json::text);
            self.put_value(row, path, percent, to_value_cell(value, formatted));
        }
        for item in values.items() {
            if let (Some(percent), Some(value)) = (item.get("key"), item.get("value")) {
                let formatted = item.get("value_as_string").and_then(Json::text);
                self.put_value(row, path, &percent.plain(), to_value_cell(value, formatted));
            }
        }
    }

    fn read_buckets(&mut self, aggregation: &Json, path: &str, kind: &str, keys: &[Key]) {
        let count =
            |key: &str| aggregation.get(key).and_then(Json::count).filter(|count| *count > 0);
        if let Some(others) = count("sum_other_doc_count") {
            self.truncations.push(format!("{others} documents of {path} {OTHER_BUCKETS}"));
        }
        if let Some(bound) = count("doc_count_error_upper_bound") {
            self.remarks
                .push(Remark::warning(format!("counts of {path} may be too low by up to {bound}")));
        }
        let bound = aggregation.get("doc_count_error_upper_bound").and_then(Json::number);
        if bound.is_some_and(|bound| bound.value() < 0.0) {
            self.remarks.push(Remark::warning(format!(
                "counts of {path} may be too low by an unknown amount"
            )));
        }
        if let Some(after) = aggregation.get("after_key") {
            self.truncations.push(format!("more buckets of {path} may follow after {after}"));
        }
        let buckets = aggregation.get("buckets");
        let named = buckets
            .map_or(&[] as &[_], Json::entries)
            .iter()
            .map(|(name, bucket)| (Some(name), bucket));
        let listed = buckets.map_or(&[] as &[_], Json::items).iter().map(|bucket| (None, bucket));
        for (name, bucket) in named.chain(listed) {
            let mut keys = keys.to_vec();
            match (name, bucket.get("key")) {
                (Some(name), _) => keys.push((path.to_owned(), Cell::Text(name.clone()))),
                (None, Some(Json::Object(parts))) => {
                    keys.extend(
                        parts
                            .iter()
                            .map(|(part, value)| (join(path, part), to_key_cell(value, None, ""))),
                    );
                }
                (None, Some(key)) => {
                    keys.push((
                        path.to_owned(),
                        to_key_cell(key, bucket.get("key_as_string").and_then(Json::text), kind),
                    ));
                }
                (None, None) => {}
            }
            let mut row = Row::new();
            for (column, cell) in &keys {
                self.table.put(&mut row, column, ColumnRole::Key, cell.clone());
            }
            if let Some(Json::Number(count)) = bucket.get("doc_count") {
                self.put_count(&mut row, path, count);
            }
            self.read_row(bucket, path, &keys, row);
        }
    }
}

/// The time and message of each document, one per line.
fn describe_top_hits(documents: &[Json]) -> String {
    let shown = documents.get(..MAX_TOP_HITS).unwrap_or(documents);
    let lines = hits::lines(shown, "").into_iter().map(|line| match line.at {
        Some(at) => format!("{} {}", at.rfc3339(), line.message).trim_end().to_owned(),
        None => line.message,
    });
    let more = documents.len() - shown.len();
    let rest = (more > 0).then(|| format!("and {}", format_count(more, "more document")));
    lines.chain(rest).collect::<Vec<_>>().join("\n")
}

/// Returns `None` unless the aggregation is `top_metrics`.
fn find_top_documents(aggregation: &Json) -> Option<&[Json]> {
    match aggregation.get("top")? {
        Json::List(documents) => Some(documents),
        _ => None,
    }
}

/// Converts a metric to a timestamp if the source formats it as one, otherwise to a number. Null
/// becomes an empty cell, not zero.
fn to_value_cell(value: &Json, formatted: Option<&str>) -> Cell {
    match value {
        Json::Null => Cell::None,
        Json::Number(number) => match formatted {
            // "+52855856-…" results from formatting nanoseconds as milliseconds. The raw number is
            // still correct.
            Some(formatted) if formatted.starts_with('+') => timestamp::from_number(number)
                .map_or_else(|| Cell::Number(number.clone()), Cell::Time),
            Some(formatted) => timestamp::from_text(formatted)
                .filter(|_| formatted.contains('-'))
                .map_or_else(|| Cell::Number(number.clone()), Cell::Time),
            None => Cell::Number(number.clone()),
        },
        other => Cell::Text(other.plain()),
    }
}

/// Converts date keys to timestamps and boolean keys to text. Other keys are unchanged.
fn to_key_cell(key: &Json, formatted: Option<&str>, kind: &str) -> Cell {
    let is_date = matches!(kind, "date_histogram" | "auto_date_histogram")
        || formatted.is_some_and(|formatted| {
            timestamp::from_text(formatted).is_some() && formatted.contains('-')
        });
    match (key, formatted) {
        (Json::Null, _) => Cell::None,
        (Json::Number(number), _) if is_date => {
            timestamp::from_number(number).map_or_else(|| Cell::Number(number.clone()), Cell::Time)
        }
        (Json::Number(_), Some(formatted @ ("true" | "false"))) => Cell::Text(formatted.to_owned()),
        // A date with a custom format still has epoch milliseconds as its key.
        (Json::Number(number), Some(_)) if number.value().abs() >= 1e11 => {
            timestamp::from_number(number).map_or_else(|| Cell::Number(number.clone()), Cell::Time)
        }
        (Json::Number(number), _) => Cell::Number(number.clone()),
        (other, _) => Cell::Text(other.plain()),
    }
}

fn join(path: &str, name: &str) -> String {
    if path.is_empty() { name.to_owned() } else { format!("{path} > {name}") }
}
