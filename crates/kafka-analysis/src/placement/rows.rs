//! Lists the partitions of each leader at one time.

use super::PlacementAsk;
use evidence::display::format_grouped;
use evidence::time::Micros;
use kafka::placement::{Arrival, Leader, PlacedPartition, Placement, is_broker};
use service_types::placement::{LeaderRow, Measure, PartitionRow, PartitionTable};
use std::cmp::Ordering;

/// A leader shows this many partitions until its row is opened.
const FOLDED_ROWS: usize = 5;
/// Consumers commit every five seconds by default, so less lag than this time's writes is usual.
const USUAL_LAG_SECS: f64 = 15.0;
/// A leader's part of the lag must exceed its part of the load by this much, since both vary.
const SHARE_MARGIN: f64 = 0.1;

/// A placement at the time that was asked for.
pub(super) struct Listing<'a> {
    placement: &'a Placement,
    ask: &'a PlacementAsk,
    pub step: usize,
    pub at: Micros,
    /// The step from which moves are counted, which is later than `step` if somebody asked for that.
    compared: usize,
    /// The leaders that have or had partitions, by the chosen measure.
    pub groups: Vec<Group<'a>>,
    /// Whether every partition is listed, so that the moves can be counted.
    is_complete: bool,
}

pub(super) struct Group<'a> {
    pub leader: &'a Leader,
    /// By lag, and else in the order of their names.
    pub partitions: Vec<ListedPartition<'a>>,
    /// When each partition that came from this leader was first seen at another.
    departures: Vec<Micros>,
}

pub(super) struct ListedPartition<'a> {
    pub history: &'a PlacedPartition,
    pub arrival: Option<Arrival>,
}

impl<'a> Listing<'a> {
    pub fn new(placement: &'a Placement, ask: &'a PlacementAsk) -> Self {
        let step = placement.find_step(ask.at);
        let mut listing = Self {
            placement,
            ask,
            step,
            at: placement.times().get(step).copied().unwrap_or(ask.at),
            compared: ask.then.map_or(0, |then| placement.find_step(then)),
            groups: Vec::new(),
            is_complete: false,
        };
        listing.groups = listing.group_partitions();
        listing.is_complete = listing.lists_all_at(step) && listing.lists_all_at(listing.compared);
        listing
    }

    fn lists_all_at(&self, step: usize) -> bool {
        let Placement { leaders, partitions, .. } = self.placement;
        let counted: u64 = leaders.iter().filter_map(|leader| leader.partitions.get(step)).sum();
        let listed = partitions.iter().filter_map(|partition| partition.leader.get(step)).count();
        listed as u64 >= counted
    }

    fn group_partitions(&self) -> Vec<Group<'a>> {
        let step = self.step;
        let start = |leader| Group { leader, partitions: Vec::new(), departures: Vec::new() };
        let mut groups: Vec<Group<'a>> = self.placement.leaders.iter().map(start).collect();
        for history in &self.placement.partitions {
            let Some(group) = history.leader.get(step).and_then(|leader| groups.get_mut(leader))
            else {
                continue;
            };
            let arrival = self.find_arrival(history);
            group.partitions.push(ListedPartition { history, arrival });
            if let Some(Arrival { from, by }) = arrival
                && let Some(origin) = groups.get_mut(from)
            {
                origin.departures.push(by);
            }
        }
        groups.retain(|Group { leader, departures, .. }| {
            let has_partitions = |step| match leader.partitions.get(step) {
                Some(count) => count > 0,
                None => is_broker(&leader.id),
            };
            has_partitions(step) || has_partitions(self.compared) || !departures.is_empty()
        });
        for group in &mut groups {
            let lag = |listed: &ListedPartition<'_>| listed.history.lag.get(step);
            group.partitions.sort_by(|left, right| compare_falling(lag(left), lag(right)));
        }
        let measure = |group: &Group<'_>| read_sum(group.leader, self.ask.measure, step);
        groups.sort_by(|left, right| compare_falling(measure(left), measure(right)));
        groups
    }

    /// With a time to compare with, `from` is the leader of that time.
    fn find_arrival(&self, partition: &PlacedPartition) -> Option<Arrival> {
        if self.ask.then.is_none() {
            return self.placement.find_arrival(partition, self.step);
        }
        let from = partition.leader.get(self.compared)?;
        let later = self.step.max(self.compared);
        let by = self.placement.find_arrival(partition, later).map(|last| last.by);
        let by = by.or(self.placement.times().get(later).copied())?;
        (Some(from) != partition.leader.get(self.step)).then_some(Arrival { from, by })
    }

    /// Whether the time to compare with lies after the time shown.
    pub fn looks_ahead(&self) -> bool {
        self.compared > self.step
    }

    pub fn name_origin(&self, arrival: Arrival) -> &'a str {
        self.placement.leaders.get(arrival.from).map_or("", |leader| &leader.name)
    }

    fn find_since(&self) -> Option<Micros> {
        self.placement.times().get(self.compared).copied().filter(|since| *since != self.at)
    }

    pub fn write_table(&self) -> PartitionTable {
        let leaders: Vec<LeaderRow> =
            self.groups.iter().map(|group| self.write_leader(group)).collect();
        let is_bare = |row: &LeaderRow| row.rows.is_empty() && row.writes.or(row.lag).is_none();
        PartitionTable {
            at: self.at,
            since: self.find_since(),
            has_only_counts: leaders.iter().all(is_bare),
            leaders,
        }
    }

    fn write_leader(&self, group: &Group<'_>) -> LeaderRow {
        let (leader, step) = (group.leader, self.step);
        let is_open = leader.id == self.ask.leader;
        let shown =
            group.partitions.iter().take(if is_open { LeaderRow::MAX_ROWS } else { FOLDED_ROWS });
        let rows: Vec<PartitionRow> = shown.map(|listed| self.write_partition(listed)).collect();
        let partitions = leader.partitions.get(step);
        let known = if is_open { rows.len() } else { group.partitions.len() };
        LeaderRow {
            id: leader.id.clone(),
            name: leader.name.clone(),
            partitions,
            moved: self.describe_moves(group),
            writes: leader.writes.get(step),
            lag: leader.lag.get(step),
            holds_lag: self.holds_lag(leader).unwrap_or(false),
            folded: (known - rows.len()) as u64,
            unfetched: partitions.unwrap_or(0).saturating_sub(known as u64),
            rows,
        }
    }

    fn write_partition(
        &self,
        ListedPartition { history, arrival }: &ListedPartition<'_>,
    ) -> PartitionRow {
        let direction = if self.looks_ahead() { "to" } else { "from" };
        let describe = |arrival: Arrival| {
            let (name, by) = (self.name_origin(arrival), arrival.by.clock_on(self.at));
            format!("{direction} {name} by {by}")
        };
        let replicas = history.in_sync.get(self.step).zip(history.replicas.get(self.step));
        PartitionRow {
            name: format!("{}-{}", history.topic, history.number),
            moved: arrival.map(describe).unwrap_or_default(),
            in_sync: replicas
                .map(|(in_sync, all)| format!("{in_sync} of {all}"))
                .unwrap_or_default(),
            writes: history.writes.get(self.step),
            lag: history.lag.get(self.step),
        }
    }

    /// Counts the moves if all partitions are listed, and else gives the net change.
    pub fn describe_moves(&self, group: &Group<'_>) -> String {
        if !self.is_complete || self.looks_ahead() {
            return self.describe_net_change(group.leader).unwrap_or_default();
        }
        let arrivals: Vec<Micros> =
            group.partitions.iter().filter_map(|listed| Some(listed.arrival?.by)).collect();
        let describe = |times: &[Micros], verb: &str| {
            let by = times.iter().max()?.clock_on(self.at);
            Some(format!("{} {verb} by {by}", format_grouped(times.len() as u64)))
        };
        let parts = [describe(&arrivals, "came"), describe(&group.departures, "left")];
        parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
    }

    fn describe_net_change(&self, leader: &Leader) -> Option<String> {
        let (count, other) =
            (leader.partitions.get(self.step)?, leader.partitions.get(self.compared)?);
        let direction = match count.cmp(&other) {
            Ordering::Greater => "more",
            Ordering::Less => "fewer",
            Ordering::Equal => return None,
        };
        let since = self.find_since()?.clock_on(self.at);
        Some(format!("{} {direction} than at {since}", format_grouped(count.abs_diff(other))))
    }

    /// Whether an unusual lag is mostly the leader's, beyond its part of the writes, or else of the
    /// partitions.
    fn holds_lag(&self, leader: &Leader) -> Option<bool> {
        let find_share = |measure| {
            let sums =
                self.groups.iter().filter_map(|group| read_sum(group.leader, measure, self.step));
            let total = Some(sums.sum::<f64>()).filter(|total| *total > 0.0)?;
            Some(read_sum(leader, measure, self.step)? / total)
        };
        let (lag, share) = (leader.lag.get(self.step)?, find_share(Measure::Lag)?);
        let load_share = find_share(Measure::Writes).or_else(|| find_share(Measure::Partitions))?;
        // A transaction's marker leaves a lag of 1 on an idle partition.
        let usual = leader.partitions.get(self.step)? as f64
            + USUAL_LAG_SECS * leader.writes.get(self.step).unwrap_or(0.0);
        let stands_out = share > 0.5 && share > load_share + SHARE_MARGIN;
        Some(stands_out && lag > usual && !self.placement.is_partial)
    }
}

pub(super) fn read_sum(leader: &Leader, measure: Measure, step: usize) -> Option<f64> {
    match measure {
        Measure::Partitions => leader.partitions.get(step).map(|count| count as f64),
        Measure::Writes => leader.writes.get(step),
        Measure::Lag => leader.lag.get(step),
    }
}

/// An unknown value comes last.
fn compare_falling(left: Option<f64>, right: Option<f64>) -> Ordering {
    right.partial_cmp(&left).unwrap_or(Ordering::Equal)
}
