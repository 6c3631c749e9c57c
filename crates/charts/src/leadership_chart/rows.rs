//! Which brokers get a row of their own, and which share one.

use super::levels::{Interval, Level, OVER_RATIO};
use super::paint::Paint;
use super::segments::{
    Segment, join_intervals, join_periods, list_most_remarkable, measure_time, subtract_periods,
};
use super::{LeadershipBroker, LeadershipChart};
use crate::inline::Tone;
use evidence::display::format_grouped;
use evidence::time::Window;
use std::cmp::Reverse;

/// Why a broker deserves a row. Earlier concerns get theirs first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Concern {
    /// Blocked, throttling, over its share or damaged.
    Strained,
    Absent,
    Underused,
    Unremarkable,
}

impl Concern {
    fn of_level(level: Level) -> Self {
        match level {
            Level::Over => Self::Strained,
            Level::Absent | Level::Unknown => Self::Absent,
            Level::Under => Self::Underused,
            Level::NoData | Level::Unrated | Level::Even => Self::Unremarkable,
        }
    }
}

/// The lowest and the highest of some counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Counts {
    pub least: u64,
    pub most: u64,
}

impl Counts {
    pub fn of(counts: impl Iterator<Item = u64> + Clone) -> Option<Self> {
        Some(Self { least: counts.clone().min()?, most: counts.max()? })
    }

    pub fn describe(self) -> String {
        if self.least == self.most {
            format_grouped(self.most)
        } else {
            format!("{}–{}", format_grouped(self.least), format_grouped(self.most))
        }
    }
}

/// One broker, or several with the same concern.
#[derive(Clone, Debug)]
pub(super) struct Row {
    pub name: String,
    pub concern: Concern,
    pub segments: Vec<Segment>,
    pub blocked: Vec<Window>,
    throttled: Vec<Window>,
    /// The level at the chosen time, to which the remaining fields also refer.
    pub level: Level,
    pub counts: Option<Counts>,
    /// Such as `Blocked`, or `3 blocked` in a shared row.
    pub states: Vec<String>,
    /// Whether one of those states is a fault.
    pub has_fault: bool,
}

/// A labelled bar on top of a lane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Overlay {
    pub period: Window,
    pub paint: Paint,
}

impl Row {
    /// They do not overlap: a stall is the greater news, and interrupts the bar of throttling.
    pub fn list_overlays(&self) -> impl Iterator<Item = Overlay> {
        let stalls = self.blocked.iter().map(|&period| Overlay { period, paint: Paint::Blocked });
        let throttled = subtract_periods(&self.throttled, &self.blocked).into_iter();
        stalls.chain(throttled.map(|period| Overlay { period, paint: Paint::Throttling }))
    }

    /// The part of a segment before the first overlay that covers it.
    pub fn find_uncovered(&self, segment: &Segment) -> Window {
        let Window { start, end } = segment.window;
        let covers = self.blocked.iter().chain(&self.throttled).filter(|period| period.end > start);
        Window { start, end: covers.map(|period| period.start).fold(end, Ord::min) }
    }
}

struct Member<'a> {
    broker: &'a LeadershipBroker,
    intervals: &'a [Interval],
    blocked: Vec<Window>,
    throttled: Vec<Window>,
    level: Level,
    rank: Rank,
}

/// A broker's claim to a row. The fields are compared in this order, and the strongest claim is first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    concern: Concern,
    /// A blocked broker keeps its partitions, so its count does not give it away.
    has_fault: Reverse<bool>,
    still_applies: Reverse<bool>,
    was_blocked: Reverse<bool>,
    /// For how long the concern applied, in microseconds. Throttling does not count, because some
    /// clusters always enforce a quota.
    length: Reverse<i64>,
    excess: Reverse<Option<u64>>,
}

fn has_fault(broker: &LeadershipBroker) -> bool {
    broker.is_blocked || broker.state.is_some_and(|state| state.tone == Tone::Danger)
}

/// What is unusual about a broker at the chosen time, apart from its count.
pub(super) fn list_states(broker: &LeadershipBroker) -> impl Iterator<Item = &'static str> {
    broker.is_blocked.then_some("Blocked").into_iter().chain(broker.state.map(|state| state.label))
}

impl<'a> Member<'a> {
    /// Without an axis, only the chosen time counts.
    fn new(
        broker: &'a LeadershipBroker,
        level: Level,
        intervals: &'a [Interval],
        axis: Option<Window>,
    ) -> Self {
        let intervals = if axis.is_some() { intervals } else { &[] };
        let [blocked, throttled] = [&broker.blocked, &broker.throttled]
            .map(|periods| axis.map_or_else(Vec::new, |axis| join_periods(periods.clone(), axis)));
        let current = if has_fault(broker) { Concern::Strained } else { Concern::of_level(level) };
        let past = intervals.iter().map(|interval| Concern::of_level(interval.level));
        let has_overlay = !blocked.is_empty() || !throttled.is_empty();
        let concern =
            if has_overlay { Concern::Strained } else { past.fold(current, Concern::min) };
        let concerning = intervals.iter().filter(|one| Concern::of_level(one.level) == concern);
        let periods = concerning.map(|interval| interval.window).chain(blocked.iter().copied());
        let length = periods.map(measure_time).fold(0, i64::saturating_add);
        let rank = Rank {
            concern,
            has_fault: Reverse(has_fault(broker)),
            still_applies: Reverse(current == concern),
            was_blocked: Reverse(!blocked.is_empty()),
            length: Reverse(length),
            excess: Reverse(broker.led.filter(|_| level == Level::Over)),
        };
        Self { broker, intervals, blocked, throttled, level, rank }
    }

    fn to_row(&self, axis: Option<Window>) -> Row {
        Row {
            name: self.broker.name.clone(),
            concern: self.rank.concern,
            segments: axis.map_or_else(Vec::new, |axis| join_intervals(self.intervals, axis)),
            blocked: self.blocked.clone(),
            throttled: self.throttled.clone(),
            level: self.level,
            counts: Counts::of(self.broker.led.into_iter()),
            states: list_states(self.broker).map(str::to_owned).collect(),
            has_fault: has_fault(self.broker),
        }
    }
}

/// At each time, a shared row shows the most remarkable of its brokers.
fn share_row(name: String, concern: Concern, members: &[Member<'_>], axis: Option<Window>) -> Row {
    let lanes: Vec<&[Interval]> = members.iter().map(|member| member.intervals).collect();
    let blocked = members.iter().flat_map(|member| member.blocked.iter().copied()).collect();
    let throttled = members.iter().flat_map(|member| member.throttled.iter().copied()).collect();
    let counts = Counts::of(members.iter().filter_map(|member| member.broker.led));
    let rated = members.iter().filter(|member| member.broker.led.is_some() || counts.is_none());
    let level = rated.map(|member| member.level).max().unwrap_or(Level::Absent);
    let mut states: Vec<&str> = members.iter().flat_map(|one| list_states(one.broker)).collect();
    if counts.is_some() {
        let absent = members.iter().filter(|member| member.broker.led.is_none());
        states.extend(absent.map(|member| match member.level {
            Level::Unknown => "Unknown",
            _ => "Not reporting",
        }));
    }
    states.sort_unstable();
    let count_state = |same: &[&str]| {
        let state = same.first()?;
        let (initial, rest) = state.split_at_checked(1)?;
        Some(format!("{} {}{rest}", same.len(), initial.to_lowercase()))
    };
    Row {
        name,
        concern,
        segments: axis
            .map_or_else(Vec::new, |axis| join_intervals(&list_most_remarkable(&lanes), axis)),
        blocked: axis.map_or_else(Vec::new, |axis| join_periods(blocked, axis)),
        throttled: axis.map_or_else(Vec::new, |axis| join_periods(throttled, axis)),
        level,
        counts,
        states: states.chunk_by(|one, next| one == next).filter_map(count_state).collect(),
        has_fault: members.iter().any(|member| has_fault(member.broker)),
    }
}

impl LeadershipChart {
    /// The exceptions have a label. When one of three brokers fails, the others stay even but lead half
    /// as many again. Only their counts can show that, so those get a label too.
    pub(super) fn list_labelled<'a>(
        &self,
        row: &'a Row,
    ) -> impl Iterator<Item = &'a Segment> + use<'a> {
        let starts = row.segments.iter().map(|segment| segment.window.start);
        let shares: Vec<f64> = starts.filter_map(|at| self.even_share_at(at)).collect();
        let least = shares.iter().copied().fold(f64::INFINITY, f64::min);
        let has_share_moved = shares.iter().any(|share| *share >= OVER_RATIO * least);
        row.segments.iter().filter(move |one| one.level != Level::Even || has_share_moved)
    }

    /// At most `max_rows` rows, which must be enough for one per concern. `intervals` are those of
    /// each broker, and `axis` is `None` if the rows have no lanes.
    pub(super) fn list_rows(
        &self,
        intervals: &[Vec<Interval>],
        axis: Option<Window>,
        max_rows: usize,
    ) -> Vec<Row> {
        let even_share = self.even_share();
        let mut members: Vec<Member<'_>> = (self.brokers.iter().zip(intervals))
            .filter(|(broker, _)| !broker.is_hidden)
            .map(|(broker, own)| Member::new(broker, self.rate(broker.led, even_share), own, axis))
            .collect();
        // Unremarkable brokers stay in the order of their names.
        members.sort_by_key(|one| {
            let is_unremarkable = one.rank.concern == Concern::Unremarkable;
            (is_unremarkable, (!is_unremarkable).then_some(one.rank))
        });
        let mut rows = if members.len() <= max_rows {
            members.iter().map(|member| member.to_row(axis)).collect()
        } else {
            fold(&members, axis, max_rows)
        };
        if axis.is_none() {
            // Bars are compared by their length, so those of one concern descend, and none is missing between them.
            rows.sort_by_key(|row: &Row| {
                let is_strained = row.concern == Concern::Strained;
                Reverse((is_strained, row.counts.map(|counts| counts.most)))
            });
        }
        rows
    }
}

/// Every concern keeps a row, so that many strained brokers cannot hide an absent one.
fn fold(members: &[Member<'_>], axis: Option<Window>, max_rows: usize) -> Vec<Row> {
    let groups: Vec<&[Member<'_>]> =
        members.chunk_by(|one, next| one.rank.concern == next.rank.concern).collect();
    let mut spare_rows = max_rows.saturating_sub(groups.len());
    let mut rows = Vec::new();
    for group in groups {
        let Some(concern) = group.first().map(|member| member.rank.concern) else { continue };
        let wanted = if concern == Concern::Unremarkable { 0 } else { group.len() - 1 };
        let (own, rest) = group.split_at(wanted.min(spare_rows));
        spare_rows -= own.len();
        rows.extend(own.iter().map(|member| member.to_row(axis)));
        let noun = match concern {
            _ if !own.is_empty() => "more",
            Concern::Unremarkable if !rows.is_empty() => "others",
            _ => "brokers",
        };
        rows.push(match rest {
            [only] => only.to_row(axis),
            _ => share_row(format!("{} {noun}", rest.len()), concern, rest, axis),
        });
    }
    rows
}
