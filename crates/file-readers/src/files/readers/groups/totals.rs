//! The lag that rpk prints for a whole group or topic. The released [`Group`] has only the lag of
//! partitions, which `--print-summary` and `--print-lag-per-topic` leave out.

use super::{Group, Groups, WithTotals};
use crate::files::report::{FileAnalysis, Present, Section, row};
use serde::ser::SerializeStruct;
use serde::{Serialize, Serializer};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// What was printed for one group.
#[derive(Clone, Debug, Default)]
pub(super) struct PrintedLag {
    pub total: Option<i64>,
    /// Negative lag counts as zero.
    pub by_topic: BTreeMap<String, i64>,
}

impl PrintedLag {
    pub fn sum_topics(&self) -> Option<i64> {
        self.by_topic.values().copied().reduce(i64::saturating_add)
    }
}

/// The printed lags of a file, by the group's name.
#[derive(Clone, Debug, Default)]
pub struct LagTotals(pub(super) BTreeMap<String, PrintedLag>);

impl LagTotals {
    /// For metrics, and for output that lists only partitions.
    pub const NONE: &'static Self = &Self(BTreeMap::new());

    pub fn of(analysis: &FileAnalysis) -> &Self {
        analysis.details::<GroupsWithTotals>().map_or(Self::NONE, |details| &details.totals)
    }

    /// A group's total lag. The printed total comes first, because the rows may have been cut off.
    pub fn find(&self, group: &Group) -> Option<i64> {
        let printed = self.0.get(&group.name);
        let total = printed.and_then(|printed| printed.total.or_else(|| printed.sum_topics()));
        total.or_else(|| group.total_lag())
    }

    /// The lag of each topic, if the output has such a table for the group.
    pub fn find_topics(&self, group: &Group) -> Option<&BTreeMap<String, i64>> {
        Some(&self.0.get(&group.name)?.by_topic).filter(|topics| !topics.is_empty())
    }
}

#[derive(Debug)]
pub(super) struct GroupsWithTotals {
    pub output: Groups,
    pub totals: LagTotals,
}

impl Serialize for GroupsWithTotals {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let groups = self.output.groups.iter().map(|group| WithTotals::new(group, &self.totals));
        let mut fields = serializer.serialize_struct("Groups", 2)?;
        fields.serialize_field("groups", &groups.collect::<Vec<_>>())?;
        fields.serialize_field("errors", &self.output.errors)?;
        fields.end()
    }
}

impl Present for GroupsWithTotals {
    fn summarize(&self) -> String {
        self.output.describe(&self.totals)
    }

    fn includes_report(&self) -> bool {
        true
    }

    fn build_sections(&self) -> Vec<Section<'_>> {
        let mut topics: Vec<_> = self
            .totals
            .0
            .iter()
            .flat_map(|(group, printed)| {
                printed.by_topic.iter().map(move |(topic, lag)| (group, topic, *lag))
            })
            .collect();
        topics.sort_by_key(|(_, _, lag)| Reverse(*lag));
        let rows = topics.into_iter().map(|(group, topic, lag)| row![*group, *topic, lag]);
        let mut sections = self.output.build_tables(&self.totals);
        sections.push(Section::table("Topics by lag", ["Group", "Topic", "Lag"], rows));
        sections
    }
}
