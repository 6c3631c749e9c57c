//! Result tables. Unlike headlines and charts, they keep the source's exact digits.

use crate::ui::count::{grouped, grouped_len};
use crate::ui::list::CollectView;
use evidence::reading::{Cell, Column, ColumnRole, Table};
use leptos::prelude::*;
use service_types::records::SeriesRow;

/// A date with its time fits. A longer text wraps, in a column that is wide enough to read it.
const MAX_UNBROKEN_BYTES: usize = 24;

/// One row per series: its value for an instant query, otherwise its statistics.
pub(crate) fn render_series(series: &[SeriesRow], total: u64) -> AnyView {
    let is_instant = series.iter().all(|row| row.points == 1);
    let names: &[&str] = if is_instant {
        &["Value"]
    } else {
        &["Last", "Min", "Max", "Points", "Gaps", "NaN or Inf"]
    };
    let columns: Vec<_> = std::iter::once(Column::new("Series", ColumnRole::Key))
        .chain(names.iter().map(|name| Column::new(*name, ColumnRole::Value)))
        .collect();
    let to_cells = |row: &SeriesRow| {
        let values = [&row.name, &row.last, &row.lowest, &row.highest].map(String::clone);
        let counts = [row.points, row.gaps, row.odd].map(grouped);
        values.into_iter().chain(counts).take(columns.len()).map(Cell::Text).collect()
    };
    let rows = series.iter().map(to_cells).collect();
    render_table(&Table { columns, rows, total: None }, total)
}

/// `total` is the number of rows before the table was shortened.
pub(crate) fn render_table(table: &Table, total: u64) -> AnyView {
    let class = |column: &Column| if column.role == ColumnRole::Key { "key" } else { "number" };
    let head = (table.columns.iter())
        .map(|column| view! { <th scope="col" class=class(column)>{column.name.clone()}</th> });
    let rows = table.rows.iter().map(|row| {
        let bucket = find_bucket(row, &table.columns);
        let cells = row.iter().zip(&table.columns).map(|(cell, column)| {
            let is_foreign =
                *cell == Cell::None && bucket.is_some_and(|bucket| !belongs_to(column, bucket));
            let text = if is_foreign { String::new() } else { format_cell(cell) };
            let is_long = column.role == ColumnRole::Key && text.len() > MAX_UNBROKEN_BYTES;
            let class = if is_long { "key long" } else { class(column) };
            view! { <td class=class>{text}</td> }
        });
        view! { <tr>{cells.collect_view()}</tr> }
    });
    let shortened = ((table.rows.len() as u64) < total).then(|| {
        let text = format!(
            "{} of {} rows. The CSV has all values.",
            grouped_len(table.rows.len()),
            grouped(total)
        );
        view! { <p class="meta">{text}</p> }
    });
    view! {
        <div class="scroll-box" tabindex="0" role="group" aria-label="Result table">
            <table class="table">
                <thead><tr>{head.collect_view()}</tr></thead>
                <tbody>{rows.collect_view()}</tbody>
            </table>
        </div>
        {shortened}
    }
    .into_any()
}

/// How many aggregations enclose a column, which is named like `service > message > count`.
fn count_levels(column: &Column) -> usize {
    column.name.matches(" > ").count() + usize::from(column.role == ColumnRole::Key)
}

/// Whether a column is the key or a value of the aggregation named `bucket`.
fn belongs_to(column: &Column, bucket: &str) -> bool {
    let parent = column.name.rsplit_once(" > ").map(|(parent, _)| parent);
    column.name == bucket || (column.role != ColumnRole::Key && parent == Some(bucket))
}

/// The innermost aggregation that a row of nested aggregations describes. The columns of others do
/// not apply to it, so they are not missing.
fn find_bucket<'a>(row: &[Cell], columns: &'a [Column]) -> Option<&'a str> {
    let is_nested = columns.iter().any(|column| count_levels(column) > 1);
    let keys = row.iter().zip(columns).filter(|(cell, column)| {
        is_nested && column.role == ColumnRole::Key && **cell != Cell::None
    });
    keys.max_by_key(|(_, column)| count_levels(column)).map(|(_, column)| column.name.as_str())
}

fn format_cell(cell: &Cell) -> String {
    match cell {
        Cell::Number(number) => number.text().to_owned(),
        Cell::Text(text) => text.clone(),
        Cell::Time(at) => format!("{} UTC", at.day_time()),
        Cell::None => "no value".to_owned(),
    }
}
