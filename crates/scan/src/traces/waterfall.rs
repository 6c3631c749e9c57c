//! Lays out one trace as rows. However large the trace, their number and size are limited.
//!
//! Similar siblings are folded first: of 200 identical queries, the longest stands for the others.
//! If there are still too many rows, those with the least time on the critical path are left out.

use super::explanation::{Explanation, describe_skew, name_span};
use super::path::Step;
use evidence::display::{format_count, format_grouped};
use evidence::time::{Micros, Window};
use evidence::traces::{Span, Trace};
use file_readers::files::spans::timing::{
    gave_up_before, is_entry, list_answers, measure_time_outside, to_ms,
};
use service_types::traces::{SpanNote, SpanRow, TraceNotes, Waterfall};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// A browser draws this many within a second.
const MAX_ROWS: usize = 1_000;
/// With more rows, only the selected span has its attributes.
const MAX_DETAILED_ROWS: usize = 150;
/// The attributes of one span, and those of all rows. Spans repeat the attributes of their process.
const MAX_SPAN_BYTES: usize = 64 * 1024;
const MAX_PAGE_BYTES: usize = 512 * 1024;
/// The markup around an attribute, so that many empty ones count too.
const BYTES_PER_ATTRIBUTE: usize = 32;
/// More marks of the critical path on one bar cannot be told apart.
const MAX_INTERVALS: usize = 100;
/// This many siblings of one name are folded.
const MIN_FOLDED: usize = 4;

/// Which span to show in detail.
#[derive(Clone, Copy, Default)]
pub(super) struct Focus {
    /// Its position. The default is the span of the longest step.
    pub row: Option<u32>,
    /// Whether to show all of its similar siblings.
    pub is_unfolded: bool,
}

/// The spans of a trace that get a row.
pub(super) struct Layout<'e, 't, 'a> {
    explanation: &'e Explanation<'t, 'a>,
    /// In the order of the trace.
    pub rows: Vec<VisibleSpan<'t, 'a>>,
    /// An index of the trace's spans.
    selected: usize,
    /// For each span, the time on the critical path of it and all below it.
    critical_micros: Vec<i64>,
    left_out: usize,
    /// From the first start to the last end, as recorded.
    pub window: Window,
}

pub(super) struct VisibleSpan<'t, 'a> {
    pub span: &'t Span<'a>,
    /// An index of the trace's spans.
    pub index: usize,
    /// The number of similar siblings that it stands for.
    folded: usize,
}

/// The first attributes of a span, up to [`MAX_SPAN_BYTES`].
struct Attributes {
    pairs: Vec<(String, String)>,
    bytes: usize,
    left_out: usize,
}

impl<'e, 't, 'a> Layout<'e, 't, 'a> {
    pub fn new(explanation: &'e Explanation<'t, 'a>, focus: Focus) -> Self {
        let spans = &explanation.trace.spans;
        let selected = match focus.row {
            Some(row) => spans.iter().position(|span| span.position == row),
            None => explanation.parts.first().map(|part| part.index),
        };
        let selected = selected.unwrap_or(0);
        let ancestors = std::iter::successors(Some(selected), |index| spans.get(*index)?.parent);
        let needed: BTreeSet<usize> = ancestors.take(MAX_ROWS - 1).collect();
        let critical_micros = sum_critical_time(explanation);
        let unfolded = if focus.is_unfolded { Some(selected) } else { None };
        let mut rows = fold(explanation.trace, &needed, unfolded);
        let left_out = rows.len().saturating_sub(MAX_ROWS);
        if left_out > 0 {
            rows.sort_by_key(|&VisibleSpan { index, .. }| {
                let is_optional = index > 0 && !needed.contains(&index);
                (is_optional, Reverse(critical_micros.get(index)), index)
            });
            rows.truncate(MAX_ROWS);
            rows.sort_unstable_by_key(|row| row.index);
        }
        let window = Window {
            start: spans.iter().map(|span| span.start).min().unwrap_or_default(),
            end: spans.iter().map(|span| span.end).max().unwrap_or_default(),
        };
        Self { explanation, rows, selected, critical_micros, left_out, window }
    }

    pub fn describe_omissions(&self) -> Option<String> {
        if self.left_out == 0 {
            return None;
        }
        let count = format_grouped(self.left_out as u64);
        Some(format!("{count} rows with the least time on the critical path are left out."))
    }

    pub fn draw(&self) -> (Waterfall, TraceNotes) {
        let Explanation { trace, timeline, parts, .. } = self.explanation;
        let waits = parts.iter().filter(|part| matches!(part.step, Step::Waiting | Step::Queue));
        let waiting_micros: i64 = waits.map(|part| part.micros).sum();
        let mut notes = TraceNotes {
            duration_ms: timeline.duration_micros().map(to_ms),
            may_be_longer: self.explanation.may_be_longer(),
            after_root_ms: timeline.measure_after_root().map(to_ms),
            waiting_ms: to_ms(waiting_micros),
            ..TraceNotes::default()
        };
        let mut rows = Vec::new();
        let mut page_bytes = 0;
        for shown in &self.rows {
            let span = shown.span;
            let mut row = self.draw_row(shown);
            let has_space = self.rows.len() <= MAX_DETAILED_ROWS && page_bytes < MAX_PAGE_BYTES;
            let mut error = None;
            if has_space || shown.index == self.selected {
                let Attributes { pairs, bytes, left_out } = Attributes::copy(span);
                if left_out > 0 {
                    row.flags.push(format!("{} left out", format_count(left_out, "attribute")));
                }
                row.attributes = Some(pairs);
                page_bytes += bytes;
                error = if span.is_failed { span.attributes().find_error() } else { None };
            }
            if error.is_some() || !span.has_end {
                notes.span_notes.push(SpanNote::new(span.position, span.has_end, error));
            }
            rows.push(row);
        }
        let waterfall = Waterfall {
            id: format!("{:032x}", trace.id),
            window: self.window,
            spans: trace.spans.len(),
            waiting_share: waiting_micros as f64 / timeline.extent.micros().max(1) as f64,
            rows,
            selected: trace.spans.get(self.selected).unwrap_or(trace.root()).position,
        };
        (waterfall, notes)
    }

    /// Without its attributes.
    pub(crate) fn draw_row(
        &self,
        &VisibleSpan { span, index, folded }: &VisibleSpan<'t, 'a>,
    ) -> SpanRow {
        let Explanation { trace, timeline, path, .. } = self.explanation;
        let Micros(origin) = self.window.start;
        let shift = timeline.place(index).shift - origin;
        let first = path.partition_point(|segment| segment.index < index);
        let segments = path.iter().skip(first).take_while(|segment| segment.index == index);
        let critical = (segments.take(MAX_INTERVALS))
            .map(|segment| (segment.interval.start + shift, segment.interval.end + shift));
        SpanRow {
            row: span.position,
            depth: span.depth,
            service: span.service.to_owned(),
            name: name_span(trace, span),
            is_entry: is_entry(trace, span),
            extent: (span.start.0 - origin, span.end.0 - origin),
            critical: critical.collect(),
            is_critical: self.critical_micros.get(index).is_some_and(|micros| *micros > 0),
            is_failed: span.is_failed,
            waiting_ms: find_waiting_ms(trace, span),
            flags: list_flags(span),
            folded,
            attributes: None,
        }
    }
}

impl Attributes {
    fn copy(span: &Span<'_>) -> Self {
        let mut copied = Self { pairs: Vec::new(), bytes: 0, left_out: 0 };
        for (key, value) in span.list_attributes() {
            if copied.bytes < MAX_SPAN_BYTES {
                copied.bytes += key.len() + value.len() + BYTES_PER_ATTRIBUTE;
                copied.pairs.push((key.to_owned(), value.to_owned()));
            } else {
                copied.left_out += 1;
            }
        }
        copied
    }
}

pub(super) fn sum_critical_time(explanation: &Explanation<'_, '_>) -> Vec<i64> {
    let spans = &explanation.trace.spans;
    let mut totals = vec![0; spans.len()];
    for part in &explanation.parts {
        if let Some(total) = totals.get_mut(part.index) {
            *total += part.micros;
        }
    }
    // Children follow their parent, so a reverse pass adds up each subtree.
    for (index, span) in spans.iter().enumerate().rev() {
        let own = totals.get(index).copied().unwrap_or(0);
        if let Some(above) = span.parent.and_then(|parent| totals.get_mut(parent)) {
            *above += own;
        }
    }
    totals
}

/// Of repeated siblings, these remain: the longest, the first that failed, the first without an
/// end, and those that are `needed`. All siblings of the span `unfolded` remain.
fn fold<'t, 'a>(
    trace: &'t Trace<'a>,
    needed: &BTreeSet<usize>,
    unfolded: Option<usize>,
) -> Vec<VisibleSpan<'t, 'a>> {
    let spans = trace.spans.iter().enumerate();
    let all: Vec<VisibleSpan<'t, 'a>> =
        spans.map(|(index, span)| VisibleSpan { span, index, folded: 0 }).collect();
    let mut rows = Vec::new();
    let roots: Vec<_> = all.iter().filter(|row| row.span.parent.is_none()).collect();
    let mut pending = vec![roots];
    while let Some(siblings) = pending.pop() {
        let mut groups: BTreeMap<_, Vec<&VisibleSpan<'t, 'a>>> = BTreeMap::new();
        for row in siblings {
            let answer = list_answers(trace, row.span).next();
            let callee = answer.map(|answer| (answer.service, answer.name));
            let is_main_root = row.index == 0;
            groups
                .entry((is_main_root, row.span.service, row.span.name, callee))
                .or_default()
                .push(row);
        }
        for mut group in groups.into_values() {
            let size = group.len();
            let longest = group.iter().max_by_key(|row| row.span.micros()).map(|row| row.index);
            if size >= MIN_FOLDED && !group.iter().any(|row| Some(row.index) == unfolded) {
                let failed = group.iter().find(|row| row.span.is_failed).map(|row| row.index);
                let unfinished = group.iter().find(|row| !row.span.has_end).map(|row| row.index);
                let notable = [longest, failed, unfinished];
                group.retain(|row| {
                    needed.contains(&row.index) || notable.contains(&Some(row.index))
                });
            }
            for &&VisibleSpan { span, index, .. } in &group {
                let folded = if Some(index) == longest { size - group.len() } else { 0 };
                rows.push(VisibleSpan { span, index, folded });
                pending.push(span.children.iter().filter_map(|child| all.get(*child)).collect());
            }
        }
    }
    rows.sort_unstable_by_key(|row| row.index);
    rows
}

/// An answer that began after its call had failed took none of the call's time.
fn find_waiting_ms(trace: &Trace<'_>, span: &Span<'_>) -> Option<f64> {
    measure_time_outside(trace, span, |answer| !gave_up_before(span, answer)).map(to_ms)
}

fn list_flags(span: &Span<'_>) -> Vec<String> {
    let mut flags = Vec::new();
    if !span.has_end {
        flags.push("No recorded end".to_owned());
    }
    if span.is_orphan {
        flags.push("Missing parent".to_owned());
    }
    if span.is_async {
        flags.push("Asynchronous".to_owned());
    }
    if let Some(micros) = span.skew_micros {
        flags.push(format!("Clock {}", describe_skew(micros)));
    }
    flags
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::traces::testing::{read, span};

    #[test]
    fn work_that_began_after_a_timeout_is_not_subtracted_from_the_call() {
        for (work, expected) in [(500..3_500, 1_000.0), (25_000..28_000, 4_000.0)] {
            let call = span(0, "CLIENT web", 0..4_000).failed(true);
            let traces = read([vec![call, span(1, "SERVER api", work)]]);
            let trace = traces.find(1).unwrap();
            assert_eq!(find_waiting_ms(&trace, trace.spans.first().unwrap()), Some(expected));
        }
    }

    #[test]
    fn an_attempt_before_the_timeout_is_subtracted_although_its_retry_came_after() {
        let call = span(0, "CLIENT web", 0..4_000).failed(true);
        let attempt = span(1, "SERVER api", 500..3_500);
        let retry = span(1, "SERVER api", 25_000..28_000);
        let traces = read([vec![call, attempt, retry]]);
        let trace = traces.find(1).unwrap();
        assert_eq!(find_waiting_ms(&trace, trace.spans.first().unwrap()), Some(1_000.0));
    }
}
