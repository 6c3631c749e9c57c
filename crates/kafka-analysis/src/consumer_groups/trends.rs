//! Joins a snapshot of consumer groups with the history of their offsets.

use super::concentration::Concentration;
use super::delay::Delay;
use super::flow::{Comparison, Flow, measure_flow};
use super::leaders::Leaders;
use super::offsets;
use evidence::display::format_count;
use evidence::reading::Series;
use file_readers::files::readers::groups::Group;
use ledger::id::EvidenceId;
use std::collections::BTreeMap;

/// As in the summary's other lists of groups.
const MAX_NAMED_GROUPS: usize = 3;

/// The groups at one time.
#[derive(Clone, Default)]
pub(super) struct Snapshot {
    pub groups: Vec<Group>,
    pub leaders: Leaders,
    /// Whether a filter or an incomplete response may have left out some partitions of a group.
    pub omits_partitions: bool,
}

/// What the offsets did up to the time of a snapshot.
#[derive(Default)]
pub(super) struct Trends {
    /// The groups that lag, in the snapshot's order, but with those that have stopped first.
    pub flows: Vec<Flow>,
    /// By the group's name.
    pub delays: BTreeMap<String, Delay>,
    /// By the group's name.
    pub concentrations: BTreeMap<String, Concentration>,
}

impl Trends {
    /// `series` is the result of [`offsets::write_query`].
    pub fn measure(series: &[Series], snapshot: &Snapshot, comparison: Comparison) -> Self {
        let partitions = offsets::read(series, comparison.step_secs, comparison.at);
        let mut trends = Self::default();
        for group in &snapshot.groups {
            let Some(read) = partitions.get(group.name.as_str()) else { continue };
            let flow = measure_flow(group, read, comparison);
            if !snapshot.omits_partitions {
                let delay = Delay::measure(group, read);
                trends.delays.extend(delay.map(|delay| (group.name.clone(), delay)));
                let found = flow.as_ref().and_then(|flow| {
                    let recent = comparison.find_recent();
                    Concentration::find(group, &snapshot.leaders, flow, read, recent)
                });
                trends.concentrations.extend(found.map(|found| (group.name.clone(), found)));
            }
            trends.flows.extend(flow);
        }
        trends.flows.sort_by_key(|flow| flow.stop.is_none());
        trends
    }

    /// Whole sentences that cite `source`: how far `furthest_behind` is behind, what the first groups
    /// that lag did, and a count of the others.
    pub fn describe(&self, furthest_behind: &str, source: Option<EvidenceId>) -> Vec<String> {
        let citation = source.map(|id| format!(" ({id})")).unwrap_or_default();
        let delay = self.delays.get(furthest_behind);
        let delay = delay.map(|delay| format!("{}{citation}.", delay.describe(furthest_behind)));
        let mut sentences = Vec::from_iter(delay);
        for flow in self.flows.iter().take(MAX_NAMED_GROUPS) {
            let leader = self.concentrations.get(&flow.group);
            let leader = leader.map(|found| format!(" {}.", found.describe())).unwrap_or_default();
            sentences.push(format!("{}{citation}.{leader}", flow.describe()));
        }
        if self.flows.len() > MAX_NAMED_GROUPS {
            let others = format_count(self.flows.len() - MAX_NAMED_GROUPS, "more group");
            sentences.push(format!("Lag has also built up in {others}."));
        }
        sentences
    }
}
