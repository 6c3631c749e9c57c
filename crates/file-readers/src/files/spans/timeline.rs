//! Places the spans of one trace on one clock. The trace lasts until the last of them ends.
//!
//! A span is shifted by its own clock skew and by that of each ancestor. For example, a server span
//! that ends 35 ms after the call that it answered is moved back by 35 ms, and so is everything
//! below it.

use evidence::traces::{Span, SpanKind, Trace};

/// More than any two valid times differ by. It keeps the sums of many shifts from overflowing.
const MAX_SHIFT_MICROS: i64 = 10_000_000_000_000_000;

/// In microseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Interval {
    pub start: i64,
    pub end: i64,
}

/// Where a span lies on the clock of its root.
#[derive(Clone, Copy, Default)]
pub struct Place {
    /// A span without an end lasts at least as long as the work that it waited for.
    pub interval: Interval,
    /// How far the span's own clock is ahead.
    pub shift: i64,
    /// The index of the span that ends last, of this one and all below it.
    pub last: usize,
}

pub struct Timeline {
    /// In the order of the trace's spans.
    places: Vec<Place>,
    /// From the first start to the last end.
    pub extent: Interval,
    has_any_end: bool,
    is_root_unfinished: bool,
}

impl Interval {
    pub fn micros(self) -> i64 {
        self.end - self.start
    }

    pub fn is_empty(self) -> bool {
        self.end <= self.start
    }

    /// The part that lies within `bounds`, which may be empty.
    pub fn clip(self, bounds: Self) -> Self {
        Self { start: self.start.max(bounds.start), end: self.end.min(bounds.end) }
    }

    /// Where a span lies on a clock that its own is `shift` ahead of.
    pub fn of(span: &Span<'_>, shift: i64) -> Self {
        Self { start: span.start.0 - shift, end: span.end.0 - shift }
    }
}

impl Timeline {
    pub fn new(trace: &Trace<'_>) -> Self {
        let mut places: Vec<Place> = Vec::with_capacity(trace.spans.len());
        for (index, span) in trace.spans.iter().enumerate() {
            let above = span.parent.and_then(|parent| places.get(parent));
            let shift = above.map_or(0, |place| place.shift) + span.skew_micros.unwrap_or(0);
            let shift = shift.clamp(-MAX_SHIFT_MICROS, MAX_SHIFT_MICROS);
            places.push(Place { interval: Interval::of(span, shift), shift, last: index });
        }
        let intervals = || places.iter().map(|place| place.interval);
        let extent = Interval {
            start: intervals().map(|interval| interval.start).min().unwrap_or(0),
            end: intervals().map(|interval| interval.end).max().unwrap_or(0),
        };
        let has_any_end = trace.spans.iter().any(|span| span.has_end);
        let is_root_unfinished = is_unfinished(trace.root());
        let mut timeline = Self { places, extent, has_any_end, is_root_unfinished };
        // Children follow their parent, so a reverse pass completes each subtree first.
        for (index, span) in trace.spans.iter().enumerate().rev() {
            timeline.include_children(trace, index, span);
        }
        timeline
    }

    fn include_children(&mut self, trace: &Trace<'_>, index: usize, span: &Span<'_>) {
        let mut place = self.place(index);
        if !span.has_end {
            let children = span.children.iter().zip(trace.list_children(span));
            for (&child, _) in children.filter(|(_, child)| !child.is_async) {
                place.interval.end = place.interval.end.max(self.place(child).interval.end);
            }
        }
        let latest = span.children.iter().copied().max_by_key(|child| self.find_last_end(*child));
        if let Some(child) = latest.filter(|child| self.find_last_end(*child) > place.interval.end)
        {
            place.last = self.place(child).last;
        }
        if let Some(slot) = self.places.get_mut(index) {
            *slot = place;
        }
    }

    pub fn place(&self, index: usize) -> Place {
        self.places.get(index).copied().unwrap_or_default()
    }

    /// When a span and all below it have ended.
    pub fn find_last_end(&self, index: usize) -> i64 {
        self.place(self.place(index).last).interval.end
    }

    /// `None` if no span has an end.
    pub fn duration_micros(&self) -> Option<i64> {
        if self.has_any_end { Some(self.extent.micros()) } else { None }
    }

    /// How long the trace goes on after its main root has ended. `None` if that has no end, or if
    /// the durations of the two would look the same.
    pub fn measure_after_root(&self) -> Option<i64> {
        /// Durations are shown with two or three digits.
        const NEGLIGIBLE_PARTS: i64 = 50;
        if self.is_root_unfinished {
            return None;
        }
        let micros = self.extent.end - self.place(0).interval.end;
        if micros > self.extent.micros() / NEGLIGIBLE_PARTS { Some(micros) } else { None }
    }
}

/// Whether the span may have gone on for any time. Zipkin records a message that was sent without
/// waiting as a producer span without a duration.
pub fn is_unfinished(span: &Span<'_>) -> bool {
    !span.has_end && span.kind != SpanKind::Producer
}
