//! Consumer groups from `kafka-consumer-groups` or `rpk group describe`.

mod parser;
mod table;

use super::Reader;
use crate::files::readers::analyze_as;
use crate::files::report::{Present, Report, Section, row};
use crate::input::Options;
use evidence::display::format_count;
use parser::{detect, read};
use serde::{Serialize, Serializer};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

pub(crate) const READER: Reader = Reader {
    page: Some(("Consumer groups", "consumer-groups?of=")),
    ..Reader::new("groups", "Consumer groups", detect, read)
};

#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Groups {
    #[serde(serialize_with = "serialize_with_totals")]
    pub groups: Vec<Group>,
    /// Errors that the tool printed.
    pub errors: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Group {
    pub name: String,
    pub state: Option<String>,
    pub coordinator: Option<String>,
    /// The partition assignment strategy.
    pub strategy: Option<String>,
    /// `Classic` or `Consumer`.
    pub protocol: Option<String>,
    /// `None` if the output does not show it.
    pub member_count: Option<u64>,
    pub members: Vec<Member>,
    pub partitions: Vec<PartitionOffset>,
    /// The total that rpk prints, even where it lists no partitions.
    #[serde(skip)]
    pub printed_lag: Option<i64>,
    /// Empty unless the output has such a table. Negative lag counts as zero.
    #[serde(skip)]
    pub lag_by_topic: BTreeMap<String, i64>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Member {
    pub id: String,
    pub client_id: Option<String>,
    pub host: Option<String>,
    pub partitions: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct PartitionOffset {
    pub topic: String,
    pub partition: u32,
    /// `None` if the group has committed no offset.
    pub committed: Option<i64>,
    pub end: Option<i64>,
    pub lag: Option<i64>,
    pub member: Option<String>,
}

/// Parses tool output. The result is empty for any other text.
pub fn parse(text: &str) -> Groups {
    let analysis = analyze_as(Some(READER), &mut text.as_bytes(), &Options::default());
    match analysis.map(|analysis| analysis.report) {
        Ok(Report::Groups(groups)) => groups,
        _ => Groups::default(),
    }
}

impl Group {
    fn lags(&self) -> impl Iterator<Item = i64> {
        self.partitions.iter().filter_map(|partition| partition.lag)
    }

    /// What rpk printed comes first, because the rows may have been cut off.
    pub fn total_lag(&self) -> Option<i64> {
        self.printed_lag.or_else(|| self.sum_topics()).or_else(|| self.sum_partitions())
    }

    fn sum_topics(&self) -> Option<i64> {
        self.lag_by_topic.values().copied().reduce(i64::saturating_add)
    }

    /// Negative lag counts as zero, so that it cannot hide the backlog of other partitions.
    fn sum_partitions(&self) -> Option<i64> {
        self.lags().map(|lag| lag.max(0)).reduce(i64::saturating_add)
    }

    pub fn max_lag(&self) -> Option<i64> {
        self.lags().max()
    }

    /// The number of partitions whose committed offset is beyond their end.
    pub fn negative_lag(&self) -> usize {
        self.lags().filter(|lag| *lag < 0).count()
    }

    pub fn missing_commits(&self) -> usize {
        self.partitions.iter().filter(|partition| partition.committed.is_none()).count()
    }

    pub fn has_no_members(&self) -> bool {
        self.member_count == Some(0)
    }

    pub fn max_partitions_per_member(&self) -> Option<u64> {
        self.members.iter().map(|member| member.partitions).max()
    }

    pub fn topics(&self) -> BTreeSet<&str> {
        self.partitions.iter().map(|partition| partition.topic.as_str()).collect()
    }

    fn describe(&self) -> String {
        let on_partitions = |problem: &str, count: usize| {
            (count > 0).then(|| format!("{problem} on {}", format_count(count, "partition")))
        };
        let facts = [
            self.state.clone(),
            self.member_count.map(|count| format_count(count, "member")),
            self.total_lag().map(|lag| format!("total lag {lag}")),
            on_partitions("negative lag", self.negative_lag()),
            on_partitions("no commit", self.missing_commits()),
        ];
        let facts: Vec<String> = facts.into_iter().flatten().collect();
        format!("{}{}{}.", self.name, if facts.is_empty() { "" } else { ": " }, facts.join(", "))
    }
}

fn serialize_with_totals<S: Serializer>(
    groups: &[Group],
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(groups.iter().map(WithTotals::new))
}

/// The JSON of a group.
#[derive(Serialize)]
struct WithTotals<'a> {
    #[serde(flatten)]
    group: &'a Group,
    total_lag: Option<i64>,
    max_lag: Option<i64>,
    negative_lag: usize,
    missing_commits: usize,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    lag_by_topic: &'a BTreeMap<String, i64>,
}

impl<'a> WithTotals<'a> {
    fn new(group: &'a Group) -> Self {
        Self {
            group,
            total_lag: group.total_lag(),
            max_lag: group.max_lag(),
            negative_lag: group.negative_lag(),
            missing_commits: group.missing_commits(),
            lag_by_topic: &group.lag_by_topic,
        }
    }
}

impl Present for Groups {
    fn summarize(&self) -> String {
        let worst = self
            .groups
            .iter()
            .filter(|group| group.total_lag().is_some())
            .max_by_key(|group| group.total_lag());
        match (self.groups.as_slice(), self.errors.first(), worst) {
            ([], Some(error), _) => format!("The command failed: {error}"),
            ([group], ..) => format!("Consumer group {}", group.describe()),
            (groups, _, Some(worst)) => {
                format!("{} consumer groups. The most lag is in {}", groups.len(), worst.describe())
            }
            (groups, ..) => format!("{} consumer groups.", groups.len()),
        }
    }

    fn build_sections(&self) -> Vec<Section<'_>> {
        let groups = self.groups.iter().map(|it| {
            row![
                it.name,
                it.state,
                it.member_count,
                it.total_lag(),
                it.max_lag(),
                it.max_partitions_per_member()
            ]
        });
        let members = self.groups.iter().flat_map(|group| {
            group.members.iter().map(|it| row![group.name, it.id, it.host, it.partitions])
        });
        let mut partitions: Vec<_> = self
            .groups
            .iter()
            .flat_map(|group| group.partitions.iter().map(move |it| (group, it)))
            .collect();
        partitions.sort_by_key(|(_, partition)| Reverse(partition.lag.map(i64::unsigned_abs)));
        let partitions = partitions.into_iter().map(|(group, it)| {
            row![group.name, it.topic, it.partition, it.committed, it.end, it.lag]
        });
        let mut topics: Vec<_> = self
            .groups
            .iter()
            .flat_map(|group| {
                group.lag_by_topic.iter().map(move |(topic, lag)| (group, topic, *lag))
            })
            .collect();
        topics.sort_by_key(|(_, _, lag)| Reverse(*lag));
        let topics = topics.into_iter().map(|(group, topic, lag)| row![group.name, *topic, lag]);
        vec![
            Section::table(
                "Groups",
                [
                    "Group",
                    "State",
                    "Members",
                    "Total lag",
                    "Worst lag",
                    "Most partitions per member",
                ],
                groups,
            ),
            Section::table("Members", ["Group", "Member", "Host", "Partitions"], members),
            Section::table(
                "Partitions by lag",
                ["Group", "Topic", "Partition", "Committed", "End", "Lag"],
                partitions,
            ),
            Section::table("Topics by lag", ["Group", "Topic", "Lag"], topics),
        ]
    }
}
