//! Finds the partitions whose committed offset stands still while messages wait.
//!
//! The query returns a partition's offset only at the times when it has lag. A partition has
//! stopped if its latest samples follow each other without a gap, and all have the same offset. An
//! idle partition has no lag, so it has no samples, and a slow one has a rising offset.
//!
//! For example, at a step of 30 s the offsets `410, 463, 498, 498, 498, 498` end at 10:05:00. That
//! partition has not advanced since 10:03:30.

use crate::framework::registry::BlobContent;
use crate::framework::selection::{query_of, series_of, step_of};
use evidence::display::format_count;
use evidence::reading::{Point, Series};
use evidence::telemetry::spellings::GroupExporter;
use evidence::time::Micros;
use ledger::id::EvidenceId;
use ledger::model::state::Evidence;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// With the longest usual scrape interval, a minute, even a moving offset repeats for that long.
const MIN_STALL_SECS: i64 = 90;
/// A transaction's marker leaves a lag of 1 on an idle partition, however well it is consumed.
const IDLE_LAG: u32 = 1;
/// Only this many partitions with the most lag are read, so that a large cluster's response is small.
const MAX_PARTITIONS: usize = 100;
/// As in the summary's other lists of groups.
const MAX_NAMED_GROUPS: usize = 3;
const PARTITION: &str = "(consumergroup, topic, partition)";

/// The partitions of one group that have stopped.
pub(super) struct Stall {
    pub group: String,
    pub partitions: usize,
    /// The name of the first of them, such as `orders-3`.
    first_name: Option<String>,
    /// When the last of them stopped, so that the time holds for all.
    pub since: Micros,
}

impl Stall {
    /// The name of a single partition, or else their number.
    pub fn name_partitions(&self) -> String {
        let only = self.first_name.clone().filter(|_| self.partitions == 1);
        only.unwrap_or_else(|| format_count(self.partitions, "partition"))
    }
}

/// Takes the selectors of the offset and the lag. The maximum merges redundant exporters.
pub(super) fn write_query(offset: &str, lag: &str) -> String {
    format!(
        "max by {PARTITION} ({offset}) and topk({MAX_PARTITIONS}, max by {PARTITION} ({lag}) > {IDLE_LAG})"
    )
}

/// Whether the evidence is a result of [`write_query`] whose window includes `at`.
pub(super) fn covers(record: &Evidence, at: Micros) -> bool {
    let Some((query, _)) = query_of(record) else { return false };
    let Some(step_secs) = step_of(query) else { return false };
    let text = query.ask.text();
    let mut offsets = GroupExporter::ALL.iter().filter_map(|exporter| exporter.offset);
    text.starts_with(&format!("max by {PARTITION} ("))
        && offsets.any(|offset| text.contains(offset))
        && text.ends_with(&format!(") > {IDLE_LAG})"))
        && (query.window.start..=query.window.end.plus_secs(step_secs.into())).contains(&at)
}

/// The groups that have stopped at `at`, those with the most stopped partitions first.
pub(super) fn find(blob: BlobContent<'_>, at: Micros) -> Option<Vec<Stall>> {
    let (query, series) = series_of(blob)?;
    find_in(&series, step_of(&query)?.into(), at)
}

/// Like [`find`], in the series of a response.
pub(super) fn find_in(series: &[Series], step_secs: i64, at: Micros) -> Option<Vec<Stall>> {
    let mut by_group: BTreeMap<&str, Stall> = BTreeMap::new();
    for partition in series {
        let group = partition.label("consumergroup")?;
        if let Some(since) = find_start(partition, at, step_secs) {
            let first = || Stall {
                group: group.to_owned(),
                partitions: 0,
                first_name: name_partition(partition),
                since,
            };
            let stall = by_group.entry(group).or_insert_with(first);
            stall.partitions += 1;
            stall.since = stall.since.max(since);
        }
    }
    let mut stalls: Vec<Stall> = by_group.into_values().collect();
    stalls.sort_by_key(|stall| Reverse(stall.partitions));
    Some(stalls)
}

fn name_partition(series: &Series) -> Option<String> {
    Some(format!("{}-{}", series.label("topic")?, series.label("partition")?))
}

/// Since when the offset has stood still, if it has for long enough at `at`.
fn find_start(partition: &Series, at: Micros, step_secs: i64) -> Option<Micros> {
    let mut newest_first = partition.points.iter().rev().skip_while(|point| point.at > at);
    let last = newest_first.next()?;
    // A later step without a sample means that the lag has gone.
    if last.at.plus_secs(step_secs) <= at {
        return None;
    }
    let is_unmoved = |point: &Point| point.value.text() == last.value.text();
    let mut since = last.at;
    for point in newest_first {
        if !is_unmoved(point) || point.at.plus_secs(step_secs) < since {
            break;
        }
        since = point.at;
    }
    if since.plus_secs(MIN_STALL_SECS) <= last.at { Some(since) } else { None }
}

/// `None` if no group has stopped.
pub(super) fn describe(stalls: &[Stall], source: EvidenceId) -> Option<String> {
    Some(format!("{}, from {source}.", describe_uncited(stalls)?))
}

/// A sentence without its full stop.
pub(super) fn describe_uncited(stalls: &[Stall]) -> Option<String> {
    if stalls.is_empty() {
        return None;
    }
    let describe_one = |stall: &Stall| {
        format!(
            "{} on {} since {} UTC",
            stall.group,
            stall.name_partitions(),
            stall.since.day_time()
        )
    };
    let mut parts: Vec<String> = stalls.iter().take(MAX_NAMED_GROUPS).map(describe_one).collect();
    if stalls.len() > MAX_NAMED_GROUPS {
        parts.push(format!("and {} more", stalls.len() - MAX_NAMED_GROUPS));
    }
    Some(format!("Offsets have stopped while messages wait: {}", parts.join("; ")))
}
