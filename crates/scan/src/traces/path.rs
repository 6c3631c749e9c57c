//! The critical path: what a trace was waiting for at each moment, from its start to its last end.
//!
//! The path is found backwards. From the end of a span, it enters the child that ends last, and
//! goes on from that child's start. Time that no child covers belongs to the span.
//!
//! For example, a request lasts from 0 to 100 ms, with one call from 10 to 80 ms and another from
//! 20 to 50 ms. The path has 70 ms of the first call and 30 ms of the request's own time. The
//! second call is not on it, because making that faster would not shorten the request.

use evidence::traces::{Span, SpanKind, Trace};
use file_readers::files::spans::timeline::{Interval, Timeline, is_unfinished};
use file_readers::files::spans::timing::{
    is_answer, is_queued, list_answers, measure_connection_wait,
};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// A root that lasts this much of its trace keeps its own path, because that explains the response.
/// Only the time after it goes to the work that ends last.
const DOMINANT_ROOT_SHARE: f64 = 0.75;

/// What time on the path was spent on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Step {
    Own,
    /// Between a client span and the span that answered it.
    Waiting,
    /// In something that records no spans.
    Call,
    /// Getting a connection from a pool.
    Connection,
    /// In a message queue, before the span started.
    Queue,
    /// Between earlier work and the span's start, with nothing recorded.
    Gap,
    /// After the start of a span without an end: in that span, or in its parent.
    Unknown,
}

#[derive(Clone, Copy)]
pub(super) struct Segment {
    /// An index of the trace's spans.
    pub index: usize,
    pub step: Step,
    pub interval: Interval,
}

/// All segments of one span and step.
pub(super) struct Part<'t, 'a> {
    pub span: &'t Span<'a>,
    pub index: usize,
    pub step: Step,
    pub micros: i64,
}

struct Walk<'t, 'a> {
    trace: &'t Trace<'a>,
    timeline: &'t Timeline,
    /// Segments are clipped to it.
    bounds: Interval,
    segments: Vec<Segment>,
}

/// The segments are ordered by span, then by time.
pub(super) fn find_critical_path(trace: &Trace<'_>, timeline: &Timeline) -> Vec<Segment> {
    let whole = timeline.extent;
    let root = timeline.place(0).interval;
    let mut walk = Walk { trace, timeline, bounds: whole, segments: Vec::new() };
    if root.micros() as f64 >= DOMINANT_ROOT_SHARE * whole.micros() as f64 {
        walk.descend(0, root);
        walk.cross_roots(Interval { start: root.end, end: whole.end });
        walk.cross_roots(Interval { start: whole.start, end: root.start });
    } else {
        walk.cross_roots(whole);
    }
    walk.segments.sort_unstable_by_key(|segment| (segment.index, segment.interval));
    walk.segments
}

/// The largest comes first.
pub(super) fn list_parts<'t, 'a>(trace: &'t Trace<'a>, path: &[Segment]) -> Vec<Part<'t, 'a>> {
    let mut parts = Vec::new();
    for segments in path.chunk_by(|one, next| one.index == next.index) {
        let Some(&Segment { index, .. }) = segments.first() else { continue };
        let Some(span) = trace.spans.get(index) else { continue };
        let mut totals: BTreeMap<Step, i64> = BTreeMap::new();
        for segment in segments {
            *totals.entry(segment.step).or_default() += segment.interval.micros();
        }
        parts.extend(totals.into_iter().map(|(step, micros)| Part { span, index, step, micros }));
    }
    parts.sort_by_key(|part| Reverse(part.micros));
    parts
}

impl Walk<'_, '_> {
    /// Covers `bounds` with the trees of the roots, the one that ends last first.
    fn cross_roots(&mut self, bounds: Interval) {
        self.bounds = bounds;
        let spans = self.trace.spans.iter().enumerate();
        let mut roots: Vec<usize> =
            spans.filter(|(_, span)| span.parent.is_none()).map(|(index, _)| index).collect();
        roots.sort_by_key(|root| Reverse(self.timeline.find_last_end(*root)));
        // The path is known from `cursor` on, where the span `next` starts.
        let mut cursor = bounds.end;
        let mut next = 0;
        for root in roots {
            let place = self.timeline.place(root);
            if cursor > bounds.start && place.interval.start < cursor {
                let has_ended = self.timeline.find_last_end(root) <= cursor;
                cursor = self.ascend(if has_ended { place.last } else { root }, cursor, next);
                next = root;
            }
        }
    }

    /// Covers the time before `cursor`, at which the span `next` starts, with the span `last` and
    /// its ancestors. Returns the start of their root.
    fn ascend(&mut self, last: usize, mut cursor: i64, mut next: usize) -> i64 {
        let trace = self.trace;
        for index in std::iter::successors(Some(last), |index| trace.spans.get(*index)?.parent) {
            let own = self.timeline.place(index).interval;
            self.add_gap(next, Interval { start: own.end, end: cursor });
            self.descend(index, Interval { start: own.start, end: own.end.min(cursor) });
            cursor = cursor.min(own.start);
            next = index;
        }
        cursor
    }

    /// Accounts for time in which nothing ran before the span `next`.
    fn add_gap(&mut self, next: usize, gap: Interval) {
        let Some(span) = self.trace.spans.get(next) else { return };
        match span.parent {
            // The request still waited for its callee after the caller gave up.
            Some(caller) if is_answer(self.trace, span) => self.add(caller, Step::Waiting, gap),
            _ if is_queued(self.trace, span) => self.add(next, Step::Queue, gap),
            _ => self.add(next, Step::Gap, gap),
        }
    }

    /// Covers an interval with the span `top` and the work that it waited for.
    fn descend(&mut self, top: usize, interval: Interval) {
        let Self { trace, timeline, .. } = *self;
        let mut pending = vec![(top, interval)];
        while let Some((index, mut rest)) = pending.pop() {
            let Some(span) = trace.spans.get(index) else { continue };
            let children = span.children.iter().copied().zip(trace.list_children(span));
            let mut awaited: Vec<_> = children.filter(|(_, child)| !child.is_async).collect();
            let unfinished = awaited.iter().find(|(_, child)| is_unfinished(child));
            let unfinished = unfinished.map(|(child, _)| *child);
            awaited.sort_by_key(|(child, _)| Reverse(timeline.place(*child).interval.end));
            let mut uncovered = Vec::new();
            for (child, _) in awaited {
                let covered = timeline.place(child).interval.clip(rest);
                if !covered.is_empty() {
                    uncovered.push(Interval { start: covered.end, end: rest.end });
                    pending.push((child, covered));
                    rest.end = covered.start;
                }
            }
            uncovered.push(rest);
            self.add_uncovered(index, &uncovered, unfinished);
        }
    }

    /// Accounts for the time of a span that no child covers. `unfinished` is its first child
    /// without an end.
    fn add_uncovered(&mut self, index: usize, intervals: &[Interval], unfinished: Option<usize>) {
        let Some(span) = self.trace.spans.get(index) else { return };
        let start = self.timeline.place(index).interval.start;
        let (step, connected_at) = if list_answers(self.trace, span).next().is_some() {
            (Step::Waiting, start)
        } else if span.is_connection() {
            let step = if span.children.is_empty() { Step::Call } else { Step::Own };
            (step, start + measure_connection_wait(self.trace, span).unwrap_or(0))
        } else if span.kind == SpanKind::Client {
            (Step::Call, start)
        } else {
            (Step::Own, start)
        };
        let known_until =
            unfinished.map_or(i64::MAX, |child| self.timeline.place(child).interval.start);
        for interval in intervals {
            let between = |start, end| interval.clip(Interval { start, end });
            self.add(index, Step::Connection, between(start, connected_at.min(known_until)));
            self.add(index, step, between(connected_at, known_until));
            if let Some(child) = unfinished {
                self.add(child, Step::Unknown, between(known_until, i64::MAX));
            }
        }
    }

    fn add(&mut self, index: usize, step: Step, interval: Interval) {
        let interval = interval.clip(self.bounds);
        if !interval.is_empty() {
            self.segments.push(Segment { index, step, interval });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Step::{Call, Connection, Gap, Own, Queue, Unknown, Waiting};
    use super::*;
    use crate::traces::testing::{TestSpan, read, span};

    /// The ID of each part's span, its step and its milliseconds.
    fn list_path(spans: Vec<TestSpan>) -> Vec<(u64, Step, i64)> {
        let traces = read([spans]);
        let trace = traces.find(1).unwrap();
        let parts = list_parts(&trace, &find_critical_path(&trace, &Timeline::new(&trace)));
        parts.iter().map(|part| (part.span.id, part.step, part.micros / 1000)).collect()
    }

    #[test]
    fn the_path_skips_covered_and_asynchronous_work() {
        let path = list_path(vec![
            span(0, "SERVER web", 0..100),
            span(1, "CLIENT web", 10..80),
            span(1, "CLIENT web", 20..50),
            span(1, "CONSUMER mail", 90..95),
        ]);
        assert_eq!(path, [(2, Call, 70), (1, Own, 30)]);
    }

    #[test]
    fn the_path_crosses_a_queue_to_the_last_end() {
        let path = list_path(vec![
            span(0, "SERVER web", 0..100),
            span(1, "PRODUCER web", 10..15),
            span(2, "CONSUMER mail", 3_015..3_215),
        ]);
        assert_eq!(path, [(3, Queue, 3_000), (3, Own, 200), (1, Own, 10), (2, Own, 5)]);
    }

    #[test]
    fn a_slow_response_keeps_its_path_if_other_work_ends_just_after_it() {
        let path = list_path(vec![
            span(0, "SERVER web", 0..4_000),
            span(1, "CONSUMER mail", 10..4_200),
            span(1, "CLIENT web", 50..4_000),
        ]);
        assert_eq!(path, [(3, Call, 3_950), (2, Own, 200), (1, Own, 50)]);
    }

    #[test]
    fn the_path_joins_several_roots() {
        let path = list_path(vec![span(0, "SERVER web", 0..8), span(0, "SERVER web", 500..6_500)]);
        assert_eq!(path, [(2, Own, 6_000), (2, Gap, 492), (1, Own, 8)]);
    }

    #[test]
    fn a_request_waits_for_its_callee_even_after_the_caller_gave_up() {
        let path = list_path(vec![
            span(0, "CLIENT web", 0..1_000).failed(true),
            span(1, "SERVER api", 9_000..9_012),
        ]);
        assert_eq!(path, [(1, Waiting, 9_000), (2, Own, 12)]);
    }

    #[test]
    fn time_after_the_start_of_an_unfinished_call_is_unknown() {
        let path = list_path(vec![
            span(0, "SERVER web", 0..900),
            span(1, "CLIENT web", 12..12).unfinished(),
        ]);
        assert_eq!(path, [(2, Unknown, 888), (1, Own, 12)]);
    }

    #[test]
    fn getting_a_connection_is_apart_from_using_it() {
        let path = list_path(vec![
            span(0, "CLIENT api connection", 0..900),
            span(1, "CLIENT api query", 800..870),
        ]);
        assert_eq!(path, [(1, Connection, 800), (2, Call, 70), (1, Own, 30)]);
    }

    #[test]
    fn skew_neither_turns_work_into_waiting_nor_lengthens_the_trace() {
        for skew in [0, 40, 500] {
            let spans =
                vec![span(0, "CLIENT web", 0..30), span(1, "SERVER api", 5 + skew..25 + skew)];
            assert_eq!(list_path(spans), [(2, Own, 20), (1, Waiting, 10)], "{skew}");
        }
    }
}
