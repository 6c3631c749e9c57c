//! The page's table as two plain ones, for programs and for CSV files.

use super::PlacementAsk;
use super::rows::{Group, ListedPartition, Listing};
use evidence::reading::{Cell, Column, ColumnRole, Table, Total};
use evidence::values::number::Number;
use kafka::placement::Placement;

/// The sums of each leader, which include the partitions that were not fetched.
pub fn tabulate_leaders(placement: &Placement, ask: &PlacementAsk) -> Table {
    let listing = Listing::new(placement, ask);
    let write_row = |group: &Group<'_>| {
        let leader = group.leader;
        vec![
            Cell::Text(leader.name.clone()),
            Cell::count(leader.partitions.get(listing.step)),
            Cell::Text(listing.describe_moves(group)),
            write_amount(leader.writes.get(listing.step)),
            write_amount(leader.lag.get(listing.step)),
        ]
    };
    let columns = vec![
        Column::new("leader", ColumnRole::Key),
        Column::new("partitions", ColumnRole::Count),
        Column::new("moved", ColumnRole::Key),
        Column::new("writes per second", ColumnRole::Value),
        Column::new("lag", ColumnRole::Value),
    ];
    Table { columns, rows: listing.groups.iter().map(write_row).collect(), total: None }
}

/// Every partition that was fetched, by leader. The total counts the others too.
pub fn tabulate_partitions(placement: &Placement, ask: &PlacementAsk) -> Table {
    let listing = Listing::new(placement, ask);
    let step = listing.step;
    let mut rows = Vec::new();
    for Group { leader, partitions, .. } in &listing.groups {
        for ListedPartition { history, arrival } in partitions {
            let origin = arrival.map(|arrival| listing.name_origin(arrival).to_owned());
            rows.push(vec![
                Cell::Text(leader.name.clone()),
                Cell::Text(history.topic.clone()),
                Cell::count(Some(history.number.into())),
                origin.map_or(Cell::None, Cell::Text),
                arrival.map_or(Cell::None, |arrival| Cell::Time(arrival.by)),
                Cell::count(history.in_sync.get(step)),
                Cell::count(history.replicas.get(step)),
                write_amount(history.writes.get(step)),
                write_amount(history.lag.get(step)),
            ]);
        }
    }
    let direction = if listing.looks_ahead() { "went to" } else { "came from" };
    let keys = ["leader", "topic", "partition", direction, "moved by"];
    let mut columns = Vec::from(keys.map(|name| Column::new(name, ColumnRole::Key)));
    columns.extend(["in sync", "replicas"].map(|name| Column::new(name, ColumnRole::Count)));
    columns.extend(["writes per second", "lag"].map(|name| Column::new(name, ColumnRole::Value)));
    let counted: u64 =
        listing.groups.iter().filter_map(|group| group.leader.partitions.get(step)).sum();
    let total = (counted > rows.len() as u64).then_some(Total::Exact(counted));
    Table { columns, rows, total }
}

/// Rounds to thousandths, beyond which a rate only shows how the source extrapolates.
fn write_amount(value: Option<f64>) -> Cell {
    let rounded = value.map(|value| (value * 1_000.0).round() / 1_000.0);
    rounded.and_then(|value| Number::parse(&value.to_string())).map_or(Cell::None, Cell::Number)
}
