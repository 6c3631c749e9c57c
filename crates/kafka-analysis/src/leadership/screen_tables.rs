//! Gives the brokers in the page's tables the chart's names. CSV files and REST have longer ones.

use evidence::reading::{Cell, Table};
use kafka::{Broker, Distribution};

pub(super) fn shorten_names(table: &mut Table, distribution: &Distribution) {
    let columns = &table.columns;
    for (cell, column) in table.rows.iter_mut().flat_map(|row| row.iter_mut().zip(columns)) {
        if let Cell::Text(text) = cell
            && column.name == "broker"
            && let Some(broker) = find_broker(distribution, text)
        {
            *text = text.replacen(&broker.short_name(), &distribution.label(broker), 1);
        }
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
