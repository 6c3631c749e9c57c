//! Turns a table with a row for each group and time into one with a column for each group.
//!
//! The first page then shows every group. For example, the rows `12:00, web-1, 3` and
//! `12:00, web-2, 5` become the row `12:00, 3, 5` under `time`, `web-1` and `web-2`.

use super::series::omit_date;
use evidence::reading::{Cell, Column, ColumnRole, Table};
use evidence::time::{Micros, Window};
use std::collections::BTreeMap;

/// `None` unless there are rows, and each has a time, the labels of a group and a value.
pub(super) fn pivot_by_time(table: &Table, window: Window) -> Option<Table> {
    let measure = table.columns.last().filter(|_| !table.rows.is_empty())?;
    let mut groups: Vec<&[Cell]> = Vec::new();
    let mut times: BTreeMap<Micros, BTreeMap<usize, &Cell>> = BTreeMap::new();
    for row in &table.rows {
        let [Cell::Time(at), labels @ .., value] = row.as_slice() else { return None };
        let position = groups.iter().position(|known| *known == labels).unwrap_or(groups.len());
        if position == groups.len() {
            groups.push(labels);
        }
        times.entry(*at).or_default().insert(position, value);
    }
    let mut columns = vec![Column::new("time", ColumnRole::Key)];
    for labels in &groups {
        columns.push(Column::new(name_group(&measure.name, labels), ColumnRole::Value));
    }
    let mut rows = Vec::new();
    for (at, values) in times {
        let mut row = vec![Cell::Text(omit_date(&at.rfc3339(), window).to_owned())];
        for position in 0..groups.len() {
            row.push(values.get(&position).copied().cloned().unwrap_or(Cell::None));
        }
        rows.push(row);
    }
    Some(Table { columns, rows, total: None })
}

/// Such as `count: web-1, ERROR`.
fn name_group(measure: &str, labels: &[Cell]) -> String {
    let texts = labels.iter().filter_map(|label| match label {
        Cell::Text(text) => Some(text.as_str()),
        _ => None,
    });
    let group = texts.collect::<Vec<_>>().join(", ");
    if labels.is_empty() { measure.to_owned() } else { format!("{measure}: {group}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_group_becomes_a_column() {
        let text = |text: &str| Cell::Text(text.to_owned());
        let count = |lines: u64| Cell::count(Some(lines));
        let row =
            |secs, host, lines| vec![Cell::Time(Micros::from_secs(secs)), text(host), count(lines)];
        let table = Table {
            columns: ["time", "host", "count"]
                .map(|name| Column::new(name, ColumnRole::Key))
                .into(),
            rows: vec![row(0, "a", 1), row(2, "a", 0), row(2, "b", 7)],
            total: None,
        };
        let window = Window { start: Micros::from_secs(0), end: Micros::from_secs(4) };
        let Table { columns, rows, .. } = pivot_by_time(&table, window).expect("a table");
        let names: Vec<&str> = columns.iter().map(|column| column.name.as_str()).collect();
        assert_eq!(names, ["time", "count: a", "count: b"]);
        let expected =
            [[text("00:00:00Z"), count(1), Cell::None], [text("00:00:02Z"), count(0), count(7)]];
        assert_eq!(rows, expected);
    }
}
