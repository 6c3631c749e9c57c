//! Reduces a lane to the parts that can be told apart on its axis.

use super::levels::{Interval, Level};
use super::paint::Paint;
use super::rows::Counts;
use evidence::time::{Micros, Window};
use std::collections::BTreeSet;

/// A shorter part of the axis is about three pixels wide. Closing such gaps limits the work of drawing
/// a broker that flaps.
const SLIVER_PARTS: i64 = 200;
/// A shorter part of the axis has no room for a count.
const LABEL_PARTS: i64 = 16;

/// Neighbouring intervals of one level.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Segment {
    pub window: Window,
    pub level: Level,
    pub counts: Option<Counts>,
    longest: Interval,
}

impl Segment {
    fn new(interval: Interval) -> Self {
        let counts = Counts::of(interval.led.into_iter());
        Self { window: interval.window, level: interval.level, counts, longest: interval }
    }

    fn extend(&mut self, interval: Interval) {
        let known = self.counts.into_iter().flat_map(|counts| [counts.least, counts.most]);
        self.counts = Counts::of(known.chain(interval.led));
        self.window.end = interval.window.end;
        if measure_time(interval.window) > measure_time(self.longest.window) {
            self.longest = interval;
        }
    }

    /// Its count, or else why it has none.
    pub fn describe(&self) -> String {
        match self.level {
            Level::Absent | Level::Unknown | Level::NoData => Paint::of_level(self.level).explain(),
            _ => self.find_usual_counts().map(Counts::describe).unwrap_or_default(),
        }
    }

    /// The count that held for most of the time, or else the range of all.
    pub(crate) fn find_usual_counts(&self) -> Option<Counts> {
        let is_usual = measure_time(self.longest.window) > measure_time(self.window) / 2;
        if is_usual { Counts::of(self.longest.led.into_iter()) } else { self.counts }
    }
}

/// In microseconds.
pub(super) fn measure_time(window: Window) -> i64 {
    window.end.0.saturating_sub(window.start.0)
}

/// However short it is, an exception is never dropped in favour of a less remarkable level.
pub(super) fn join_intervals(intervals: &[Interval], axis: Window) -> Vec<Segment> {
    let is_shorter = |window: Window, parts: i64| measure_time(window) < measure_time(axis) / parts;
    let mut segments: Vec<Segment> = Vec::new();
    for &interval in intervals {
        let is_bridged = matches!(segments.as_slice(), [.., before, between]
            if before.level == interval.level
                && between.level < interval.level
                && is_shorter(between.window, SLIVER_PARTS));
        if is_bridged {
            segments.pop();
        }
        let is_continued = |last: &&mut Segment| {
            let is_narrow = [last.window, interval.window].map(|one| is_shorter(one, LABEL_PARTS));
            last.level == interval.level && (is_bridged || is_narrow.contains(&true))
        };
        match segments.last_mut().filter(is_continued) {
            Some(last) => last.extend(interval),
            None => segments.push(Segment::new(interval)),
        }
    }
    segments
}

/// The parts of the periods that are on the axis, in time order and without overlaps.
pub(super) fn join_periods(mut periods: Vec<Window>, axis: Window) -> Vec<Window> {
    periods.retain(|period| period.start <= axis.end && period.end > axis.start);
    periods.sort_by_key(|period| period.start);
    let sliver = measure_time(axis) / SLIVER_PARTS;
    let mut joined: Vec<Window> = Vec::new();
    for period in periods {
        let (start, end) = (period.start.max(axis.start), period.end.min(axis.end));
        match joined.last_mut() {
            Some(last) if start.0.saturating_sub(last.end.0) <= sliver => {
                last.end = last.end.max(end);
            }
            _ => joined.push(Window { start, end }),
        }
    }
    joined
}

/// The parts of `periods` that lie outside `covered`. Both are in time order.
pub(super) fn subtract_periods(periods: &[Window], covered: &[Window]) -> Vec<Window> {
    let mut parts = Vec::new();
    for &Window { mut start, end } in periods {
        for cover in covered.iter().filter(|cover| cover.start < end) {
            parts.push(Window { start, end: cover.start });
            start = start.max(cover.end);
        }
        parts.push(Window { start, end });
    }
    parts.retain(|part| part.start < part.end);
    parts
}

/// The same intervals without their counts, so that only a change of level ends one.
pub(super) fn list_levels(intervals: &[Interval]) -> Vec<Interval> {
    let join = |same: &[Interval]| {
        let (first, last) = (same.first()?, same.last()?);
        let window = Window { start: first.window.start, end: last.window.end };
        Some(Interval { window, level: first.level, led: None })
    };
    intervals.chunk_by(|one, next| one.level == next.level).filter_map(join).collect()
}

/// One lane that has, at each time, the most remarkable level of all these lanes.
pub(super) fn list_most_remarkable(lanes: &[&[Interval]]) -> Vec<Interval> {
    let lanes: Vec<Vec<Interval>> = lanes.iter().map(|lane| list_levels(lane)).collect();
    let times: BTreeSet<Micros> =
        lanes.iter().flatten().flat_map(|one| [one.window.start, one.window.end]).collect();
    let combine = |(&start, &end): (&Micros, &Micros)| {
        let levels = lanes.iter().filter_map(|lane| {
            Some(lane.get(lane.partition_point(|one| one.window.end <= start))?.level)
        });
        Some(Interval { window: Window { start, end }, level: levels.max()?, led: None })
    };
    let combined: Vec<Interval> =
        times.iter().zip(times.iter().skip(1)).filter_map(combine).collect();
    list_levels(&combined)
}
