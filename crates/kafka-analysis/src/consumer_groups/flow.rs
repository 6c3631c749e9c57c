//! Measures what the end offset and the committed offset did on the partitions where a group lags.
//!
//! Lag is the end offset minus the committed offset, so it grows only if writes rise or commits fall.
//! A partition lags if its lag has clearly grown since the baseline, or if its commits have stopped.
//!
//! For example, one of six partitions has a lag of 500, and had 10. Its writes went from 3 to 18 a second,
//! and its commits from 3 to 15. The consumer has become faster, so the writes account for the lag.

mod wording;

use super::offsets::{IDLE_LAG, Partition, Rates, has_unread_lag};
use evidence::time::{Micros, Window};
use evidence::values::statistics::median;
use file_readers::files::readers::groups::Group;

/// Lag swings by less than this factor between two commits.
pub(super) const MIN_GROWTH: f64 = 3.0;
/// A lag that has been above its usual level for this long is more than one batch.
const MIN_RAISED_SECS: i64 = 30;
/// With the longest usual scrape interval, a minute, even a moving offset repeats for that long.
const MIN_STOP_SECS: i64 = 90;
/// Once one partition has stopped, another counts after this many of the group's usual intervals between
/// commits. One interval may only be late.
const MISSED_COMMITS: f64 = 2.0;
/// A rate over whole minutes has the same number of scrapes wherever it starts, at the usual intervals.
const MINUTE_SECS: i64 = 60;
/// The baseline ends this long before the onset, which is an estimate. It is also at least this long.
const MARGIN_SECS: i64 = 120;

/// What is compared.
#[derive(Clone, Copy)]
pub(super) struct Comparison {
    pub at: Micros,
    pub onset: Option<Micros>,
    /// The step of the offsets.
    pub step_secs: i64,
}

impl Comparison {
    /// The last two minutes, or one if the incident is younger than that.
    pub fn find_recent(self) -> Window {
        let start = self.at.plus_secs(-2 * MINUTE_SECS);
        let is_young = self.onset.is_some_and(|onset| (start..self.at).contains(&onset));
        Window {
            start: if is_young { self.at.plus_secs(-MINUTE_SECS) } else { start },
            end: self.at,
        }
    }

    /// `None` unless the samples begin well before the onset.
    fn find_baseline(self, partitions: &[Partition<'_>]) -> Option<Window> {
        let start = partitions.iter().filter_map(|one| Some(one.samples.first()?.at)).min()?;
        let end = self.onset?.min(self.at).plus_secs(-MARGIN_SECS);
        (start.plus_secs(MARGIN_SECS) <= end).then_some(Window { start, end })
    }
}

#[derive(Clone, Copy)]
struct Change {
    /// `None` without a baseline.
    usual: Option<f64>,
    recent: f64,
}

/// The partitions whose committed offset stands still while messages wait.
#[derive(Clone, Copy)]
pub(super) struct Stop {
    partitions: usize,
    /// The latest start among the standstills that are long enough to count on their own.
    pub began: Micros,
    /// When the last partition stopped, so that the time holds for all.
    since: Micros,
}

/// The writes and commits on the partitions where one group lags.
pub(super) struct Flow {
    pub group: String,
    pub stop: Option<Stop>,
    /// Such as `orders-3`.
    pub partitions: Vec<String>,
    /// Set if they all belong to one topic.
    pub topic: Option<String>,
    /// Whether messages also wait on partitions whose offsets were not read.
    pub is_partial: bool,
    writes: Option<Change>,
    commits: Option<Change>,
    /// Their share of the topic's writes, if they are only some of its partitions.
    share: Option<Change>,
    /// By how many messages the committed offsets moved back, if that accounts for most of the lag.
    rewound: Option<f64>,
}

/// The lag above which it has clearly grown from `usual`.
pub(super) fn find_lag_limit(usual: f64) -> f64 {
    MIN_GROWTH * usual.max(IDLE_LAG)
}

pub(super) fn find_median(values: impl Iterator<Item = f64>) -> Option<f64> {
    median(&mut values.collect::<Vec<f64>>())
}

/// `None` if the group does not lag. `group` lists all of its partitions, and `read` has the offsets of some.
pub(super) fn measure_flow(
    group: &Group,
    read: &[Partition<'_>],
    comparison: Comparison,
) -> Option<Flow> {
    let (baseline, recent) = (comparison.find_baseline(read), comparison.find_recent());
    let stop = find_stop(read, comparison.step_secs);
    let has_stopped = |partition: &Partition<'_>| {
        let standstill = partition.find_standstill(comparison.step_secs);
        stop.zip(standstill).is_some_and(|(stop, standstill)| standstill.start <= stop.since)
    };
    let levels: Vec<Option<Level>> =
        read.iter().map(|partition| Level::measure(partition, baseline?)).collect();
    let usual_total: f64 = levels.iter().flatten().map(|level| level.usual).sum();
    let total: f64 = levels.iter().flatten().map(|level| level.last).sum();
    if stop.is_none() && total <= find_lag_limit(usual_total) {
        return None;
    }
    let lagging: Vec<&Partition<'_>> = (read.iter().zip(&levels))
        .filter(|(partition, level)| has_stopped(partition) || level.is_some_and(Level::has_grown))
        .map(|(partition, _)| partition)
        .collect();
    let first_topic = lagging.first()?.topic;
    let topic = lagging.iter().all(|one| one.topic == first_topic).then_some(first_topic);

    let usual = baseline.and_then(|baseline| sum_rates(&lagging, baseline));
    let rates = sum_rates(&lagging, recent);
    let compare = |pick: fn(Rates) -> f64| {
        rates.map(|rates| Change { usual: usual.map(pick), recent: pick(rates) })
    };
    let whole_topic = topic.and_then(|topic| list_whole_topic(group, read, topic));
    let share = whole_topic.filter(|all| all.len() > lagging.len()).and_then(|all| {
        let measure = |period: Window| {
            let whole = sum_rates(&all, period)?.written;
            Some(sum_rates(&lagging, period)?.written / whole).filter(|share| share.is_finite())
        };
        Some(Change { usual: baseline.and_then(measure), recent: measure(recent)? })
    });
    let rewound = baseline.map(|baseline| {
        let since_baseline = Window { start: baseline.end, end: comparison.at };
        lagging.iter().map(|partition| partition.count_rewound(since_baseline)).sum::<f64>()
    });
    Some(Flow {
        group: group.name.clone(),
        stop,
        partitions: lagging.iter().map(|partition| partition.name()).collect(),
        topic: topic.map(str::to_owned),
        is_partial: has_unread_lag(group, read),
        writes: compare(|rates| rates.written),
        commits: compare(|rates| rates.committed),
        share,
        rewound: rewound.filter(|rewound| *rewound > IDLE_LAG.max(total / 2.0)),
    })
}

/// The lag of one partition.
#[derive(Clone, Copy)]
struct Level {
    /// The median of the baseline.
    usual: f64,
    last: f64,
    lowest_of_late: f64,
}

impl Level {
    fn measure(partition: &Partition<'_>, baseline: Window) -> Option<Self> {
        let last = partition.samples.last()?;
        let of_late = Window { start: last.at.plus_secs(-MIN_RAISED_SECS), end: last.at };
        Some(Self {
            // A partition that the group did not read then had no lag.
            usual: find_median(partition.list_lags(baseline)).unwrap_or(0.0).max(0.0),
            last: last.lag?.max(0.0),
            lowest_of_late: partition.list_lags(of_late).reduce(f64::min)?,
        })
    }

    fn has_grown(self) -> bool {
        self.last > find_lag_limit(self.usual) && self.lowest_of_late > self.usual.max(IDLE_LAG)
    }
}

/// `None` unless one partition has stood still for long enough on its own.
fn find_stop(partitions: &[Partition<'_>], step_secs: i64) -> Option<Stop> {
    let standstills = || partitions.iter().filter_map(|one| one.find_standstill(step_secs));
    let is_long = |still: &Window| still.secs() >= MIN_STOP_SECS;
    let began = standstills().filter(is_long).map(|still| still.start).max()?;
    let interval = find_median(partitions.iter().flat_map(Partition::list_commit_intervals));
    let has_missed_commits =
        |still: &Window| interval.is_some_and(|secs| still.secs() as f64 >= MISSED_COMMITS * secs);
    let stopped = || standstills().filter(|still| is_long(still) || has_missed_commits(still));
    let since = stopped().map(|still| still.start).max()?;
    Some(Stop { partitions: stopped().count(), began, since })
}

/// `None` if a partition has no rate in the period.
fn sum_rates(partitions: &[&Partition<'_>], period: Window) -> Option<Rates> {
    partitions.iter().try_fold(Rates::default(), |sum, partition| {
        let Rates { written, committed } = partition.measure_rates(period)?;
        Some(Rates { written: sum.written + written, committed: sum.committed + committed })
    })
}

/// `None` unless all of the topic's partitions were read.
fn list_whole_topic<'a>(
    group: &Group,
    read: &'a [Partition<'a>],
    topic: &str,
) -> Option<Vec<&'a Partition<'a>>> {
    let count = group.partitions.iter().filter(|partition| partition.topic == topic).count();
    let partitions: Vec<_> = read.iter().filter(|partition| partition.topic == topic).collect();
    (partitions.len() >= count).then_some(partitions)
}
