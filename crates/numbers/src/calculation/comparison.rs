//! Writes the SQL that compares two results by a label that they share.
//!
//! Each result is reduced to one value per label, such as the median lag and the count of errors of
//! each broker. The two are joined on the label. Spearman's rank correlation then says whether they put
//! the labels in the same order: lags of 5, 20 and 90 against 1, 2 and 30 errors give 1.

use super::column::Column;
use super::table::{InputTable, LINE};
use super::{CalculationError, add_title, format_name, name_table, quote};
use file_readers::input::text::truncate;
use service_types::calculations::{ColumnType, Statistic};
use std::cmp::Reverse;

/// The last columns of a comparison. They describe all rows, and become its headline.
pub(super) const SUMMARY_COLUMNS: [&str; 2] = ["rank_correlation", "n"];
/// A column with more values is an ID rather than a label.
const MAX_LABEL_VALUES: usize = 1_000;
/// Two titles must fit into one, and each into the heading of a column.
const MAX_TITLE_BYTES: usize = 40;

/// Each table comes with the title of its evidence. A table that measures nothing, such as a log,
/// has its rows counted. A label value that only one table has is listed, but not correlated.
///
/// # Errors
/// If the tables do not share the label, or any label.
pub fn build_comparison(
    [(first, first_title), (second, second_title)]: [(&InputTable, &str); 2],
    label: Option<&str>,
    statistic: Statistic,
) -> Result<String, CalculationError> {
    let label = label.or_else(|| list_shared_labels(first, second).first().copied());
    let label = label.ok_or(CalculationError::NoSharedLabel {
        first: first.evidence,
        second: second.evidence,
    })?;
    let suffix = format!(" by {label}");
    let [first_title, second_title] =
        [first_title, second_title].map(|title| title.strip_suffix(&suffix).unwrap_or(title));
    let Side { sql: a, column: a_name } = aggregate(first, first_title, label, statistic)?;
    let Side { sql: b, column: b_name } = aggregate(second, second_title, label, statistic)?;
    let [correlation, count] = SUMMARY_COLUMNS;
    let key = format_name(label);
    let sql = format!(
        "WITH a AS ({a}),\n  b AS ({b}),\n  \
         pairs AS (SELECT label, a.value AS x, b.value AS y FROM a FULL JOIN b USING (label))\n\
         SELECT label AS {key}, x AS {a_name}, y AS {b_name},\n  \
         (SELECT round(rank_correlation(x, y), 2) FROM pairs) AS {correlation},\n  \
         (SELECT count(x + y) FROM pairs) AS {count}\n\
         FROM pairs\nORDER BY pairs.x DESC, pairs.label"
    );
    Ok(add_title(
        &format!("{} and {} by {label}", shorten(first_title), shorten(second_title)),
        &sql,
    ))
}

/// One of the two results.
struct Side {
    /// Selects a `label` and a `value`.
    sql: String,
    /// The quoted name of its column in the comparison.
    column: String,
}

fn aggregate(
    table: &InputTable,
    title: &str,
    label: &str,
    statistic: Statistic,
) -> Result<Side, CalculationError> {
    let id = table.evidence;
    if table.find_column(label).is_none() {
        return Err(CalculationError::UnknownLabel { id, label: label.to_owned() });
    }
    let function = if statistic == Statistic::Mean { "avg" } else { statistic.as_str() };
    let (value, what) = match table.measure.and_then(|index| table.columns.get(index)) {
        Some(Column { name, unit, .. }) if !unit.is_empty() => {
            let what = format!("{} {name} in {unit}", statistic.as_str());
            (format!("{function}({})", format_name(name)), what)
        }
        Some(column) if column.name == "value" => {
            (format!("{function}(value)"), statistic.as_str().to_owned())
        }
        Some(Column { name, .. }) => {
            (format!("{function}({})", format_name(name)), format!("{} {name}", statistic.as_str()))
        }
        None => ("count(*)".to_owned(), "count".to_owned()),
    };
    let key = format_name(label);
    let from = name_table(id);
    let sql = format!(
        "SELECT {key} AS label, {value} AS value FROM {from} WHERE {key} NOTNULL GROUP BY 1"
    );
    Ok(Side { sql, column: quote(&format!("{} ({id}, {what})", shorten(title))) })
}

fn shorten(title: &str) -> String {
    let start = truncate(title, MAX_TITLE_BYTES);
    if start.len() < title.len() { format!("{}…", start.trim_end()) } else { title.to_owned() }
}

pub(super) fn list_shared_labels<'a>(first: &'a InputTable, second: &InputTable) -> Vec<&'a str> {
    list_shared(first, second, MAX_LABEL_VALUES)
}

/// The columns of both tables with at most `limit` values, by the number of values in common.
pub(super) fn list_shared<'a>(
    first: &'a InputTable,
    second: &InputTable,
    limit: usize,
) -> Vec<&'a str> {
    let count_common = |(index, column): (usize, &'a Column)| {
        let other = second.columns.get(second.find_column(&column.name)?)?;
        let is_label = first.measure != Some(index)
            && ![LINE, "message"].contains(&column.name.as_str())
            && matches!(column.kind, ColumnType::Text | ColumnType::Integer);
        if !is_label {
            return None;
        }
        let values = column.list_distinct(limit)?;
        let common = values.intersection(&other.list_distinct(limit)?).count();
        (common > 0).then_some((column.name.as_str(), common))
    };
    let mut shared: Vec<_> = first.columns.iter().enumerate().filter_map(count_common).collect();
    // An instance is an address, which says less than a name that is just as specific.
    shared.sort_by_key(|&(name, common)| (Reverse(common), name == "instance"));
    shared.into_iter().map(|(name, _)| name).collect()
}
