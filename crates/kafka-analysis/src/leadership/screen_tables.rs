//! Makes the page's tables agree with its chart. CSV files and REST have the longer names of brokers, and
//! ratios that divide by missing brokers too.

use evidence::reading::{Cell, Column, ColumnRole, Table};
use evidence::values::number::Number;
use kafka::{Broker, Distribution};

/// The columns whose cells name brokers.
const BROKER_COLUMNS: [&str; 3] = ["broker", "from", "to"];

/// Gives the brokers the chart's names, and their ratios the chart's even share.
pub(super) fn restate(table: &mut Table, distribution: &Distribution, share: Option<f64>) {
    if share.is_some() && !distribution.list_missing().is_empty() {
        restate_ratios(table, distribution, share);
    }
    for column in table.columns.iter_mut().filter(|column| column.role == ColumnRole::Count) {
        if let Some(label) = find_label(distribution, &column.name) {
            column.name = label;
        }
    }
    let columns = &table.columns;
    for (cell, column) in table.rows.iter_mut().flat_map(|row| row.iter_mut().zip(columns)) {
        if let Cell::Text(text) = cell
            && BROKER_COLUMNS.contains(&column.name.as_str())
            && let Some(broker) = find_broker(distribution, text)
        {
            *text = text.replacen(&broker.short_name(), &distribution.label(broker), 1);
        }
    }
}

/// A rack's ratio has no counterpart in the chart, so it is left out.
fn restate_ratios(table: &mut Table, distribution: &Distribution, share: Option<f64>) {
    let is_ratio = |column: &Column| column.name.starts_with("ratio");
    let Some(index) = table.columns.iter().position(is_ratio) else { return };
    if table.columns.first().is_some_and(|column| column.name != "broker") {
        table.columns.remove(index);
        for row in table.rows.iter_mut().filter(|row| index < row.len()) {
            row.remove(index);
        }
        return;
    }
    let missing = distribution.list_missing();
    let find_ratio = |name: Option<&Cell>| {
        let Some(Cell::Text(name)) = name else { return None };
        let broker = find_broker(distribution, name).filter(|broker| !missing.contains(broker))?;
        Number::parse(&format!("{:.2}", broker.led? as f64 / share?))
    };
    for row in &mut table.rows {
        let ratio = find_ratio(row.first());
        if let Some(cell) = row.get_mut(index) {
            *cell = ratio.map_or(Cell::None, Cell::Number);
        }
    }
    if let Some(column) = table.columns.get_mut(index) {
        "ratio to even share".clone_into(&mut column.name);
    }
}

/// The chart's name for the broker that a table calls `name`.
pub(super) fn find_label(distribution: &Distribution, name: &str) -> Option<String> {
    find_broker(distribution, name).map(|broker| distribution.label(broker))
}

fn find_broker<'a>(distribution: &'a Distribution, name: &str) -> Option<&'a Broker> {
    // Most cells name no broker, and this check spares formatting the names.
    let mut candidates = distribution.counts().brokers.iter().filter(|one| name.contains(&one.id));
    candidates.find(|broker| broker.short_name() == name || broker.name() == name)
}
