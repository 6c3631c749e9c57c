//! Queries and reads the offsets of the partitions with the most lag.
//!
//! The partitions are chosen at the end of the window, so each has samples from before it lagged. A
//! partition's end offset is its committed offset plus its lag, which come from the same scrape.

use analysis::framework::selection::{query_of, step_of};
use evidence::reading::Series;
use evidence::telemetry::spellings::GroupExporter;
use evidence::time::{Micros, Window};
use file_readers::files::readers::groups::Group;
use kafka::placement::is_placement_query;
use ledger::model::state::Evidence;
use std::collections::{BTreeMap, BTreeSet};

/// A transaction's marker leaves a lag of 1 on an idle partition, however well it is consumed.
pub(super) const IDLE_LAG: f64 = 1.0;
/// Only this many partitions are read, so that a large cluster's response is small.
const MAX_PARTITIONS: usize = 100;
const PARTITION: &str = "(consumergroup, topic, partition)";
const TOPIC: &str = "(consumergroup, topic)";

/// The series that the query reads, with the labels of kafka_exporter.
pub(super) struct Vectors<'a> {
    pub committed: &'a str,
    pub lag: &'a str,
    /// The lag at the end of the window.
    pub last_lag: &'a str,
}

/// The maximum merges redundant exporters. A partition ranks by its topic's lag as well as its own, so
/// that the result has whole topics, in which a partition's share of the writes is known.
pub(super) fn write_query(Vectors { committed, lag, last_lag }: &Vectors<'_>) -> String {
    let [committed, lag, last_lag] =
        [committed, lag, last_lag].map(|vector| format!("max by {PARTITION} ({vector})"));
    let both = format!(r#"{committed} or label_replace({lag}, "kind", "lag", "", "")"#);
    let rank = format!("{last_lag} + on {TOPIC} group_left () sum by {TOPIC} ({last_lag})");
    format!("({both}) and on {PARTITION} topk({MAX_PARTITIONS}, {rank})")
}

/// Whether the evidence is a result of [`write_query`] whose window includes `at`.
pub(super) fn covers(record: &Evidence, at: Micros) -> bool {
    let Some((query, _)) = query_of(record) else { return false };
    let Some(step_secs) = step_of(query) else { return false };
    let text = query.ask.text();
    let mut offsets = GroupExporter::ALL.iter().filter_map(|exporter| exporter.offset);
    offsets.any(|offset| text.contains(offset))
        && text.contains(&format!(" topk({MAX_PARTITIONS}, max by {PARTITION} ("))
        && !is_placement_query(text)
        && (query.window.start..=query.window.end.plus_secs(step_secs.into())).contains(&at)
}

#[derive(Clone, Copy)]
pub(super) struct Sample {
    pub at: Micros,
    pub committed: f64,
    /// Stored results may have no lag. They have an offset only at the times when messages waited.
    pub lag: Option<f64>,
}

impl Sample {
    /// The partition's end offset.
    pub fn end(&self) -> Option<f64> {
        Some(self.committed + self.lag?)
    }

    fn has_backlog(&self) -> bool {
        self.lag.is_none_or(|lag| lag > IDLE_LAG)
    }
}

/// What one group did on one partition.
pub(super) struct Partition<'a> {
    pub topic: &'a str,
    pub number: &'a str,
    /// In the order of time.
    pub samples: Vec<Sample>,
}

/// Messages a second.
#[derive(Clone, Copy, Default)]
pub(super) struct Rates {
    pub written: f64,
    pub committed: f64,
}

impl Partition<'_> {
    pub fn name(&self) -> String {
        format!("{}-{}", self.topic, self.number)
    }

    pub(crate) fn list_lags(&self, period: Window) -> impl Iterator<Item = f64> {
        let within = move |sample: &&Sample| (period.start..=period.end).contains(&sample.at);
        self.samples.iter().filter(within).filter_map(|sample| sample.lag)
    }

    pub(crate) fn list_until(&self, at: Micros) -> &[Sample] {
        let count = self.samples.partition_point(|sample| sample.at <= at);
        self.samples.get(..count).unwrap_or_default()
    }

    /// The samples of a period, from the last one that is not after its start.
    fn select(&self, period: Window) -> &[Sample] {
        let first = self.list_until(period.start).len().saturating_sub(1);
        self.list_until(period.end).get(first..).unwrap_or_default()
    }

    /// `None` without the lag, or with fewer than two samples. A step back is no commit.
    pub(crate) fn measure_rates(&self, period: Window) -> Option<Rates> {
        let samples = self.select(period);
        let [first, .., last] = samples else { return None };
        let secs = (last.at.secs() - first.at.secs()) as f64;
        let written = last.end()? - first.end()?;
        let committed = last.committed - first.committed + self.count_rewound(period);
        (secs > 0.0)
            .then(|| Rates { written: written.max(0.0) / secs, committed: committed / secs })
    }

    /// The number of messages by which the committed offset moved back.
    pub(crate) fn count_rewound(&self, period: Window) -> f64 {
        let samples = self.select(period);
        let steps = samples.iter().zip(samples.iter().skip(1));
        steps.map(|(earlier, later)| (earlier.committed - later.committed).max(0.0)).sum()
    }

    /// The seconds from each change of the committed offset to the next.
    pub(crate) fn list_commit_intervals(&self) -> Vec<f64> {
        let runs = self.samples.chunk_by(|one, other| one.committed == other.committed);
        // The window cuts the first run short.
        let changes: Vec<Micros> = runs.skip(1).filter_map(|run| Some(run.first()?.at)).collect();
        let pairs = changes.iter().zip(changes.iter().skip(1));
        pairs.map(|(earlier, later)| (later.secs() - earlier.secs()) as f64).collect()
    }

    /// The latest samples that follow each other without a gap, and have the same offset while
    /// messages wait. `None` if no messages wait.
    pub(crate) fn find_standstill(&self, step_secs: i64) -> Option<Window> {
        let last = self.samples.last().filter(|last| last.has_backlog())?;
        let mut start = last.at;
        for sample in self.samples.iter().rev() {
            let is_unmoved = sample.committed == last.committed && sample.has_backlog();
            if !is_unmoved || sample.at.plus_secs(step_secs) < start {
                break;
            }
            start = sample.at;
        }
        Some(Window { start, end: last.at })
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Key<'a> {
    group: &'a str,
    topic: &'a str,
    number: &'a str,
}

impl<'a> Key<'a> {
    fn of(series: &'a Series) -> Option<Self> {
        Some(Self {
            group: series.label("consumergroup")?,
            topic: series.label("topic")?,
            number: series.label("partition")?,
        })
    }
}

/// The partitions of each group that have a committed offset at `at`, with their samples until then.
pub(super) fn read(
    series: &[Series],
    step_secs: i64,
    at: Micros,
) -> BTreeMap<&str, Vec<Partition<'_>>> {
    let is_lag = |series: &&Series| series.label("kind") == Some("lag");
    let lags: BTreeMap<Key<'_>, &Series> =
        series.iter().filter(is_lag).filter_map(|lag| Some((Key::of(lag)?, lag))).collect();
    let mut groups: BTreeMap<&str, Vec<Partition<'_>>> = BTreeMap::new();
    for offsets in series.iter().filter(|series| !is_lag(series)) {
        let Some(key) = Key::of(offsets) else { continue };
        let samples = join_samples(offsets, lags.get(&key).copied(), at);
        if samples.last().is_some_and(|last| last.at.plus_secs(step_secs) > at) {
            let partition = Partition { topic: key.topic, number: key.number, samples };
            groups.entry(key.group).or_default().push(partition);
        }
    }
    groups
}

fn join_samples(offsets: &Series, lags: Option<&Series>, until: Micros) -> Vec<Sample> {
    let find_lag = |lags: &Series, at: Micros| {
        let index = lags.points.binary_search_by_key(&at, |point| point.at).ok()?;
        Some(lags.points.get(index)?.value.value()).filter(|lag| lag.is_finite())
    };
    let points = offsets.points.iter().take_while(|point| point.at <= until);
    // The exporter reports -1 for a partition without a commit.
    let commits = points.filter(|point| (0.0..f64::INFINITY).contains(&point.value.value()));
    commits
        .filter_map(|point| {
            let lag = match lags {
                Some(lags) => Some(find_lag(lags, point.at)?),
                None => None,
            };
            Some(Sample { at: point.at, committed: point.value.value(), lag })
        })
        .collect()
}

/// Whether messages wait on a partition of the group that is not among `read`.
pub(super) fn has_unread_lag(group: &Group, read: &[Partition<'_>]) -> bool {
    let names: BTreeSet<String> = read.iter().map(Partition::name).collect();
    group.partitions.iter().any(|partition| {
        partition.lag.is_some_and(|lag| lag as f64 > IDLE_LAG)
            && !names.contains(&format!("{}-{}", partition.topic, partition.partition))
    })
}
