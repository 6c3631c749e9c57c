//! Describes tables, and writes examples from their columns.

use super::column::Column;
use super::comparison::{list_shared, list_shared_labels};
use super::table::{InputTable, LINE, MAX_ROWS};
use super::{add_title, format_name, name_table};
use evidence::telemetry::is_shipper_metadata;
use evidence::time::{default_step, duration_text};
use service_types::calculations::{Catalog, ColumnType, Example};

/// A column with more values makes too many groups for an example.
const MAX_GROUPS: usize = 50;
/// An example over time has at most this many rows, which still fit a chart.
const MAX_INTERVALS: u32 = 60;

/// The examples are about the first table, and about joining it with the second.
pub fn build_catalog(tables: &[InputTable]) -> Catalog {
    let mut catalog =
        Catalog { tables: tables.iter().map(InputTable::describe).collect(), ..Catalog::default() };
    if let [first, second, ..] = tables {
        catalog.examples.extend(write_join(first, second));
        catalog.shared_labels =
            list_shared_labels(first, second).into_iter().map(str::to_owned).collect();
    }
    catalog.examples.extend(tables.first().into_iter().flat_map(list_examples));
    catalog
}

fn list_examples(table: &InputTable) -> Vec<Example> {
    let from = format!("FROM {}", name_table(table.evidence));
    let measure = find_measure(table);
    let what = measure.map_or("Count".to_owned(), |column| format!("Median {}", column.name));
    let select = match measure {
        Some(column) => format!("median({}) AS median", format_name(&column.name)),
        None => "count(*) AS count".to_owned(),
    };
    let mut examples = Vec::new();
    if let Some(Column { name, .. }) = find_label(table) {
        let key = format_name(name);
        let sql = format!("SELECT {key}, {select}\n{from}\nGROUP BY 1\nORDER BY 2 DESC");
        examples.push(example(format!("{what} by {name}"), &sql));
    }
    if let Some(time) = table.find_time()
        && let Some(span) = table.span()
        && span.secs() > 0
    {
        let time = format_name(&time.name);
        let secs = default_step(span, MAX_INTERVALS);
        let sql = format!(
            "SELECT time_bucket({time}, {secs}) AS time, {select}\n{from}\nWHERE {time} NOTNULL\nGROUP BY 1"
        );
        examples.push(example(format!("{what} per {}", duration_text(secs)), &sql));
    }
    if let Some(Column { name, .. }) = measure {
        let value = format_name(name);
        let sql = format!(
            "SELECT count({value}) AS n, median({value}) AS median,\n  \
             percentile({value}, 99) AS p99, max({value}) AS max\n{from}"
        );
        examples.push(example(format!("Percentiles of {name}"), &sql));
        let sql = format!("SELECT *\n{from}\nORDER BY {value} DESC\nLIMIT 10");
        examples.push(example(format!("Highest {name}"), &sql));
    }
    examples.push(example("First rows".to_owned(), &format!("SELECT *\n{from}\nLIMIT 10")));
    examples
}

/// Joins on the column with the most values in common. Each side is grouped first, so that a
/// repeated key cannot multiply the rows.
fn write_join(first: &InputTable, second: &InputTable) -> Option<Example> {
    let name = *list_shared(first, second, MAX_ROWS).first()?;
    let key = format_name(name);
    let side = |table: &InputTable| {
        let value = find_measure(table).map_or_else(
            || "count(*)".to_owned(),
            |column| format!("max({})", format_name(&column.name)),
        );
        format!("(SELECT {key}, {value} AS result FROM {} GROUP BY 1)", name_table(table.evidence))
    };
    let [first_name, second_name] = [first, second].map(|table| {
        let what =
            find_measure(table).map_or("count".to_owned(), |column| format!("max_{}", column.name));
        format_name(&format!("{what}_{}", name_table(table.evidence)))
    });
    let sql = format!(
        "SELECT {key}, a.result AS {first_name}, b.result AS {second_name}\n\
         FROM {} AS a\nJOIN {} AS b USING ({key})\n\
         ORDER BY 2 DESC\nLIMIT 20",
        side(first),
        side(second)
    );
    Some(example(format!("Join by {name}"), &sql))
}

/// Only a column without text, which the statistics would refuse.
fn find_measure(table: &InputTable) -> Option<&Column> {
    let column = table.columns.get(table.measure.or_else(|| table.guess_measure())?)?;
    if column.is_numeric() && column.odd_values == 0 { Some(column) } else { None }
}

/// The column that divides the most rows into a few groups. Text is preferred.
fn find_label(table: &InputTable) -> Option<&Column> {
    let measure = find_measure(table).map(|column| &column.name);
    let candidates = table.columns.iter().filter(|column| {
        matches!(column.kind, ColumnType::Text | ColumnType::Integer)
            && column.name != LINE
            && !column.may_hold_unix_times()
            && !is_shipper_metadata(&column.name)
            && Some(&column.name) != measure
            && column.list_distinct(MAX_GROUPS).is_some_and(|values| values.len() > 1)
    });
    candidates.min_by_key(|column| {
        // Most logs have these, so a column of the table's own makes a better example.
        let is_generic =
            ["message", "instance", "level"].iter().any(|name| column.name.ends_with(name));
        let empty_cells = table.rows - column.values().count();
        (column.is_numeric(), is_generic, empty_cells)
    })
}

fn example(title: String, sql: &str) -> Example {
    Example { sql: add_title(&title, sql), title }
}
