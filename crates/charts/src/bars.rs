//! Charts of tables and instant vectors.

use super::model::{
    BarPlot, Chart, Dots, Line, LineKind, Omissions, Panel, Plot, Row, TimePlot, count_not_finite,
};
use super::names::list_display_names;
use super::{ChartParams, MAX_BARS, describe_window, distinguishing_names};
use evidence::display::shorten;
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Cell, ColumnRole, Series, Table};
use evidence::time::{Micros, Window};

/// In characters.
const MAX_NAME: usize = 40;
/// These names share the width with two charts.
const MAX_PAIRED_NAME: usize = 24;

/// Returns the key column, the plotted column, and whether the latter is a row count.
///
/// A table needs exactly one key column and one value or count column. A value column takes
/// precedence over counts.
pub(super) fn drawn_columns(table: &Table) -> Option<(usize, usize, bool)> {
    let [keys, counts, values] = [ColumnRole::Key, ColumnRole::Count, ColumnRole::Value]
        .map(|role| list_columns(table, role));
    let [key] = keys[..] else { return None };
    let (drawn, counts_rows) = match (&values[..], &counts[..]) {
        ([value], _) => (*value, false),
        ([], [count]) => (*count, true),
        _ => return None,
    };
    (table.rows.len() > 1).then_some((key, drawn, counts_rows))
}

/// The key column and both value columns, if the table has exactly those and is not over time.
pub(super) fn paired_columns(table: &Table) -> Option<(usize, [usize; 2])> {
    let [key] = list_columns(table, ColumnRole::Key)[..] else { return None };
    let values: [usize; 2] = list_columns(table, ColumnRole::Value).try_into().ok()?;
    // Two columns of times, such as a first and a last occurrence, give no bar.
    let has_number =
        |row: &Vec<Cell>| values.iter().any(|column| row.get(*column).and_then(number).is_some());
    let is_drawn =
        table.rows.len() > 1 && !table.is_over_time() && table.rows.iter().any(has_number);
    is_drawn.then_some((key, values))
}

fn list_columns(table: &Table, role: ColumnRole) -> Vec<usize> {
    let columns = table.columns.iter().enumerate();
    columns.filter(|(_, column)| column.role == role).map(|(index, _)| index).collect()
}

/// Plots a table over time if its keys are timestamps, otherwise as one bar per row.
pub(super) fn table_chart(table: &Table, params: &ChartParams<'_>) -> Option<Chart> {
    let (key, drawn, counts_rows) = drawn_columns(table)?;
    let name = &table.columns.get(drawn)?.name;
    let title =
        if params.unit.is_empty() { name.clone() } else { format!("{name}, {}", params.unit) };
    let rows = table.rows.iter().filter_map(|row| Some((row.get(key)?, number(row.get(drawn)?))));
    if !table.is_over_time() {
        let rows = rows.map(|(key, value)| (cell_name(key), value)).collect();
        return Some(bar_chart(&title, rows, params));
    }
    let (times, values): (Vec<Micros>, Vec<Option<f64>>) = rows
        .filter_map(|(key, value)| if let Cell::Time(at) = key { Some((*at, value)) } else { None })
        .unzip();
    Some(time_chart(&title, counts_rows, &times, &values, params))
}

/// Each value has its own scale, because the two may have different units.
pub(super) fn paired_chart(table: &Table, params: &ChartParams<'_>) -> Option<Chart> {
    let (key, columns) = paired_columns(table)?;
    let drawn = table.rows.get(..MAX_BARS).unwrap_or(&table.rows);
    let names = drawn.iter().map(|row| row.get(key).map(cell_name).unwrap_or_default());
    let rows = names.map(|name| Row { name: shorten(&name, MAX_PAIRED_NAME), ..Row::default() });
    let panels = columns.into_iter().filter_map(|column| {
        let values = drawn.iter().map(|row| row.get(column).and_then(number));
        Some(Panel::new(&table.columns.get(column)?.name, values))
    });
    let plot = BarPlot { rows: rows.collect(), panels: panels.collect() };
    let rows = table.rows.len() - drawn.len();
    Some(params.to_chart(Plot::Bars(plot), Omissions { rows, ..Omissions::default() }))
}

/// Plots one bar per series, in source order. `None` if no value is finite.
pub(super) fn instant_chart(series: &[Series], params: &ChartParams<'_>) -> Option<Chart> {
    let value = |one: &Series| one.points.first().map(|point| point.value.value());
    series.iter().filter_map(value).any(f64::is_finite).then(|| {
        let rows = distinguishing_names(series).into_iter().zip(series.iter().map(value));
        let mut chart = bar_chart(params.unit, rows.collect(), params);
        if let Plot::Bars(plot) = &mut chart.plot {
            for (row, name) in plot.rows.iter_mut().zip(list_display_names(series)) {
                row.display_name = Some(shorten(&name, MAX_NAME));
            }
        }
        chart
    })
}

/// A row without a value keeps its label but has no bar. `title` may be empty.
fn bar_chart(title: &str, all: Vec<(String, Option<f64>)>, params: &ChartParams<'_>) -> Chart {
    let drawn = all.get(..MAX_BARS).unwrap_or(&all);
    let rows = drawn.iter().map(|(name, value)| Row {
        name: shorten(name, MAX_NAME),
        is_missing: value.is_none(),
        ..Row::default()
    });
    let mut caption = vec![title.to_owned(), describe_time(params.query)];
    caption.retain(|part| !part.is_empty());
    let values = drawn.iter().map(|(_, value)| *value);
    let panel = Panel { caption: caption.join(", "), ..Panel::new(title, values.clone()) };
    let plot = BarPlot { rows: rows.collect(), panels: vec![panel] };
    let (values, rows) = (count_not_finite(values.flatten()), all.len() - drawn.len());
    params.to_chart(Plot::Bars(plot), Omissions { values, rows, ..Omissions::default() })
}

/// Plots counts as bars, since each covers a whole bucket, and other values as a line.
///
/// Intervals without rows are not hatched, because the query succeeded and matched nothing. The
/// axis extends beyond the window as needed to show whole bars.
fn time_chart(
    title: &str,
    counts_rows: bool,
    times: &[Micros],
    values: &[Option<f64>],
    params: &ChartParams<'_>,
) -> Chart {
    let (window, step_secs) = (params.query.window, params.step_secs);
    let half = if counts_rows { i64::from(step_secs.unwrap_or(0)) * 500_000 } else { 0 };
    let start = times.iter().map(|at| Micros(at.0 - half)).fold(window.start, Micros::min);
    let end = times.iter().map(|at| Micros(at.0 + half)).fold(window.end, Micros::max);
    let to_point = |(at, value): (&Micros, &Option<f64>)| {
        (at.millis(), value.filter(|value| value.is_finite()))
    };
    let line = Line {
        kind: if counts_rows { LineKind::Bars } else { LineKind::Measured },
        dots: Dots::Hollow,
        ..Line::new(title, 0, times.iter().zip(values).map(to_point).collect())
    };
    let plot = TimePlot {
        value_title: title.to_owned(),
        ..TimePlot::new(Window { start, end }, describe_window(window, step_secs), vec![line])
    };
    let values = count_not_finite(values.iter().flatten().copied());
    params.to_chart(Plot::Time(plot), Omissions { values, ..Omissions::default() })
}

/// Describes the time a result covers. Empty if the query has its own time filter, or no window.
fn describe_time(query: &Query) -> String {
    match &query.ask {
        QuerySpec::PromqlInstant { .. } => format!("{} UTC", query.window.end.day_time()),
        QuerySpec::QueryDsl { time_field, .. } | QuerySpec::Esql { time_field, .. }
            if time_field.is_empty() =>
        {
            String::new()
        }
        _ if query.ask.is_timeless() => String::new(),
        _ => query.window.text(),
    }
}

fn number(cell: &Cell) -> Option<f64> {
    match cell {
        Cell::Number(number) => Some(number.value()),
        Cell::Text(_) | Cell::Time(_) | Cell::None => None,
    }
}

fn cell_name(cell: &Cell) -> String {
    match cell {
        Cell::Number(number) => number.text().to_owned(),
        Cell::Text(text) => text.clone(),
        Cell::Time(at) => at.day_time(),
        Cell::None => "no value".to_owned(),
    }
}
