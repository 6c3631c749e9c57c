//! Partitions led over time, as one lane per broker.
//!
//! A lane is divided into intervals of equal count, shaded by their ratio to the even share. Where
//! a broker has no sample, the hatched background shows. The strip below a lane is its stall state.

mod html;
mod parts;
mod plot;
mod svg;
#[cfg(test)]
mod tests;

pub(in crate::inline) use parts::{LaneKey, LanePart, draw_hatch_pattern};

use crate::Marker;
use crate::inline::axis::TimeAxis;
use crate::inline::{Status, Tone};
use crate::model::TimeMarker;
use evidence::time::{Micros, Window};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug)]
pub struct Lane<'a> {
    pub name: &'a str,
    /// The leader count at each time, or `None` if the broker has no sample.
    pub led: &'a [Option<u64>],
    /// The stall state of each period in which it is known, in time order.
    pub states: &'a [(Window, Status)],
    /// The state at the cursor.
    pub status: Option<Status>,
}

#[derive(Clone, Debug)]
pub struct LaneChart<'a> {
    pub window: Window,
    pub times: &'a [Micros],
    /// A sample stands for at most this long. Without a step, it stands until the next one.
    pub step_secs: Option<u32>,
    /// The even share at each time; NaN where the total is unknown.
    pub even_share: &'a [f64],
    pub lanes: Vec<Lane<'a>>,
    pub markers: &'a [Marker],
    /// The time whose counts are listed beside the lanes.
    pub cursor: Option<Micros>,
}

/// A count relative to the even share.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Share {
    Zero,
    Low,
    Even,
    High,
    Double,
    Unknown,
}

impl Share {
    fn of(count: u64, even_share: Option<f64>) -> Self {
        let Some(even_share) = even_share.filter(|_| count > 0) else {
            return if count == 0 { Self::Zero } else { Self::Unknown };
        };
        match count as f64 / even_share {
            // Four partitions on three brokers are as even as they can be.
            _ if (count as f64 - even_share).abs() < 1.0 => Self::Even,
            ..0.75 => Self::Low,
            ..1.3 => Self::Even,
            ..2.0 => Self::High,
            _ => Self::Double,
        }
    }

    fn label(self) -> &'static str {
        match self {
            Self::Zero => "0",
            Self::Low => "Under 0.75×",
            Self::Even => "Even",
            Self::High => "From 1.3×",
            Self::Double => "From 2×",
            Self::Unknown => "Total unknown",
        }
    }

    fn fill(self) -> &'static str {
        match self {
            Self::Zero => "var(--surface)",
            Self::Low => "var(--share-1)",
            Self::Even => "var(--share-2)",
            Self::High => "var(--share-3)",
            Self::Double => "var(--share-4)",
            Self::Unknown => "var(--surface-muted)",
        }
    }

    fn outline(self) -> &'static str {
        if self == Self::Zero { "var(--border-strong)" } else { "var(--surface)" }
    }

    /// How much it sets a broker apart.
    fn severity(self) -> u8 {
        match self {
            Self::Even | Self::Unknown => 0,
            Self::Low => 1,
            Self::High => 2,
            Self::Double | Self::Zero => 3,
        }
    }
}

/// Consecutive samples with the same count. Its ends are in percent of the width.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Interval {
    from: f64,
    to: f64,
    count: u64,
    share: Share,
}

/// A lane, ready to be drawn.
struct Row<'a> {
    lane: &'a Lane<'a>,
    intervals: Vec<Interval>,
}

impl Row<'_> {
    /// Higher is more unusual: stalls first, then skew, then missing samples.
    fn rank(&self) -> (Option<Reverse<Tone>>, Option<u8>, usize) {
        let tones = self.lane.states.iter().map(|(_, status)| status.tone);
        let stall = tones.filter(|tone| *tone <= Tone::Warning).map(Reverse).max();
        let skew = self.intervals.iter().map(|interval| interval.share.severity()).max();
        (stall, skew.or(Some(u8::MAX)), self.lane.led.iter().filter(|led| led.is_none()).count())
    }
}

impl LaneChart<'_> {
    /// Extends past the window as needed to show the last sample.
    pub(in crate::inline) fn axis(&self) -> TimeAxis {
        let end = self.times.len().checked_sub(1).and_then(|last| self.find_end(last));
        let end = end.map_or(self.window.end, |end| end.max(self.window.end));
        TimeAxis { start: self.window.start.millis(), end: end.millis() }
    }

    /// When the sample at `index` stops applying.
    fn find_end(&self, index: usize) -> Option<Micros> {
        let at = *self.times.get(index)?;
        let after_step = self.step_secs.map(|secs| at.plus_secs(secs.into()));
        let next = self.times.get(index + 1).copied();
        after_step.into_iter().chain(next).min().or(Some(at))
    }

    fn list_markers(&self) -> Vec<TimeMarker> {
        self.axis().select(self.markers.iter().map(TimeMarker::from))
    }

    /// The rows to show in full, and the rest. If there is a rest, unusual brokers come first.
    fn split_rows(&self, limit: usize) -> (Vec<Row<'_>>, Vec<Row<'_>>) {
        let rows = self.lanes.iter().map(|lane| Row { lane, intervals: self.list_intervals(lane) });
        let mut rows: Vec<Row<'_>> = rows.collect();
        // A single remaining lane takes no more space than its summary would.
        if rows.len() <= limit.saturating_add(1) {
            return (rows, Vec::new());
        }
        rows.sort_by_cached_key(|row| Reverse(row.rank()));
        let rest = rows.split_off(limit);
        (rows, rest)
    }

    fn list_intervals(&self, lane: &Lane<'_>) -> Vec<Interval> {
        let axis = self.axis();
        let sample = |(index, (at, led)): (usize, (&Micros, &Option<u64>))| {
            let even_share = self.even_share.get(index).copied().filter(|share| *share > 0.0);
            Some((Window { start: *at, end: self.find_end(index)? }, (*led)?, even_share))
        };
        let samples: Vec<_> =
            self.times.iter().zip(lane.led).enumerate().filter_map(sample).collect();
        let join = |run: &[(Window, u64, Option<f64>)]| {
            let ((first, count, _), (last, ..)) = (run.first()?, run.last()?);
            let known: Vec<f64> = run.iter().filter_map(|(.., share)| *share).collect();
            Some(Interval {
                from: axis.x(first.start.millis()),
                to: axis.x(last.end.millis()),
                count: *count,
                share: Share::of(*count, known.get(known.len() / 2).copied()),
            })
        };
        let runs = samples.chunk_by(|one, next| one.1 == next.1 && one.0.end == next.0.start);
        runs.filter_map(join).collect()
    }
}

/// The shades that occur, and the stall states by colour.
fn list_keys<'a>(
    rows: impl Iterator<Item = &'a Row<'a>>,
) -> (BTreeSet<Share>, Vec<(Tone, String)>) {
    let (mut shares, mut states) = (BTreeSet::new(), BTreeMap::<Tone, BTreeSet<&str>>::new());
    for row in rows {
        shares.extend(row.intervals.iter().map(|interval| interval.share));
        for (_, status) in row.lane.states {
            states.entry(status.tone).or_default().insert(status.label);
        }
    }
    let join = |(tone, labels): (Tone, BTreeSet<&str>)| {
        (tone, labels.into_iter().collect::<Vec<_>>().join(" / "))
    };
    (shares, states.into_iter().rev().map(join).collect())
}
