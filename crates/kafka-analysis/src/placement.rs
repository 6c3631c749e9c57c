//! Presents a [`Placement`]: what the partitions of each leader carry, and where they came from.

mod rows;
mod sums;
mod tables;
#[cfg(test)]
mod tests;

pub use tables::{tabulate_leaders, tabulate_partitions};

use crate::answers::AlertScope;
use evidence::time::Micros;
use kafka::PartitionChoice;
use kafka::placement::Placement;
use ledger::model::state::State;
use rows::Listing;
use service_types::placement::{Measure, PlacementDisplay};

/// Further from the time that was asked for, a sentence would seem to be about the wrong time. It
/// allows for two of the longest usual scrape intervals.
const MAX_SENTENCE_AGE_SECS: u64 = 120;

/// What a page or a program wants to see of a placement.
#[derive(Clone, Debug, Default)]
pub struct PlacementAsk {
    pub at: Micros,
    /// The time to compare with. Without it, each partition's last move is shown.
    pub then: Option<Micros>,
    pub measure: Measure,
    /// The ID of the leader whose partitions are listed in full. May be empty.
    pub leader: String,
}

/// The alert's consumer group and then its topic, as far as it names them.
pub fn list_alert_choices(state: &State) -> Vec<PartitionChoice> {
    let AlertScope { group, topic, .. } = AlertScope::read(state);
    let group = group.filter(|name| !name.is_empty()).map(PartitionChoice::Group);
    let topic = topic.filter(|name| !name.is_empty());
    group.into_iter().chain(topic.map(|name| PartitionChoice::Topics([name].into()))).collect()
}

pub fn display_placement(
    placement: &Placement,
    choice: &PartitionChoice,
    ask: &PlacementAsk,
) -> PlacementDisplay {
    let table = Listing::new(placement, ask).write_table();
    let is_current = table.at.secs().abs_diff(ask.at.secs()) <= MAX_SENTENCE_AGE_SECS;
    let sentence = (is_current && !placement.is_partial).then(|| sums::describe_load(&table));
    PlacementDisplay {
        sentence: sentence.flatten().unwrap_or_default(),
        sums: sums::draw_sums(placement, choice, &table, ask.measure),
        table,
    }
}
