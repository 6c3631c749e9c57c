//! Reduces one trace to the few spans that a document shows.
//!
//! The cited spans, the root, the span of the longest step and the deepest failure are always shown.
//! The remaining rows go to the critical path: first to the callee that the longest step waited for,
//! then to the requests to services, then to the spans with the most time.
//!
//! For example, a gateway calls `orders`, which waits 5 s for `prices` and runs 40 short queries. The
//! rows are the gateway, `orders`, its call with the mark "Waiting 5.0 s", and `prices`.

use super::explanation::{Explanation, format_micros, name_span};
use super::path::{Part, Step};
use evidence::display::{format_count, format_grouped, shorten};
use evidence::traces::{Span, Trace};
use file_readers::files::spans::timeline::{self, is_unfinished};
use file_readers::files::spans::timing::{is_answer, is_entry};
use ledger::id::EvidenceId;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use views::proof::{Interval, Proof, ProofContent, SpanMark, SpanRow};

const MAX_ROWS: usize = 6;
/// A span within a service is shown if one part in this many of the trace's time was spent in it,
/// or below it.
const LONG_SPAN_PARTS: i64 = 20;
/// A span may be named after a whole SQL statement.
const MAX_NAME_CHARS: usize = 60;

struct Outline<'t, 'a> {
    explanation: Explanation<'t, 'a>,
    /// For each span, the time on the critical path of it and all below it.
    critical_micros: Vec<i64>,
    /// An index of the trace's spans.
    deepest_failure: Option<usize>,
}

/// `cited` are positions of spans. Those of other traces are ignored.
pub(super) fn outline_trace(evidence: EvidenceId, trace: &Trace<'_>, cited: &[u32]) -> Proof {
    let outline = Outline::new(trace);
    let shown = outline.choose_spans(cited);
    let rows = shown.iter().filter_map(|index| outline.draw_row(*index, &shown)).collect();
    let title = format!("Trace of {}", shorten(trace.root().name, MAX_NAME_CHARS));
    Proof::new(evidence, title, outline.describe(&shown), ProofContent::Trace(rows))
}

impl<'t, 'a> Outline<'t, 'a> {
    fn new(trace: &'t Trace<'a>) -> Self {
        let explanation = Explanation::new(trace);
        let critical_micros = super::waterfall::sum_critical_time(&explanation);
        let failed = trace.spans.iter().enumerate().filter(|(_, span)| span.is_failed);
        let deepest = failed.min_by_key(|(index, span)| {
            (Reverse(span.depth), Reverse(critical_micros.get(*index).copied()))
        });
        let deepest_failure = deepest.map(|(index, _)| index);
        Self { explanation, critical_micros, deepest_failure }
    }

    fn measure_critical(&self, index: usize) -> i64 {
        self.critical_micros.get(index).copied().unwrap_or(0)
    }

    /// Indexes of the trace's spans.
    fn choose_spans(&self, cited: &[u32]) -> BTreeSet<usize> {
        let Explanation { trace, timeline, parts, .. } = &self.explanation;
        let spans = || trace.spans.iter().enumerate();
        let cited = spans().filter(|(_, span)| cited.contains(&span.position));
        let mut shown: BTreeSet<usize> = cited.map(|(index, _)| index).collect();
        let longest = parts.first().map(|part| part.index);
        shown.insert(0);
        shown.extend(longest);
        shown.extend(self.deepest_failure);

        let min_micros = timeline.extent.micros() / LONG_SPAN_PARTS;
        let is_awaited = |span: &Span<'a>| span.parent == longest && is_answer(trace, span);
        let mut others: Vec<(usize, &Span<'a>)> = spans()
            .filter(|(index, span)| is_awaited(span) || self.measure_critical(*index) > min_micros)
            .collect();
        others.sort_by_key(|(index, span)| {
            (!is_awaited(span), !is_entry(trace, span), Reverse(self.measure_critical(*index)))
        });
        for (index, span) in others {
            // A call that only passes its time on to the callee says nothing that the callee does not.
            let is_passing_on = !is_entry(trace, span)
                && !parts.iter().any(|part| part.index == index && part.micros > min_micros);
            if shown.len() < MAX_ROWS && !is_passing_on {
                shown.insert(index);
            }
        }
        shown
    }

    fn draw_row(&self, index: usize, shown: &BTreeSet<usize>) -> Option<SpanRow> {
        let Explanation { trace, timeline, .. } = &self.explanation;
        let span = trace.spans.get(index)?;
        let ancestors = std::iter::successors(span.parent, |above| trace.spans.get(*above)?.parent);
        let interval = self.convert(timeline.place(index).interval);
        Some(SpanRow::new(
            ancestors.filter(|above| shown.contains(above)).count(),
            span.service.to_owned(),
            shorten(&name_span(trace, span), MAX_NAME_CHARS),
            interval,
            span.has_end,
            self.list_marks(index, interval),
        ))
    }

    /// Two marks would overlap, so a span that failed and has the longest step gets one for both.
    fn list_marks(&self, index: usize, whole: Interval) -> Vec<SpanMark> {
        let longest = self.explanation.parts.first().filter(|part| part.index == index);
        let is_failure = self.deepest_failure == Some(index);
        let (interval, label) = match longest {
            Some(part) if is_failure => (whole, format!("Failed here. {}", label_step(part))),
            Some(part) => (self.locate(part).unwrap_or(whole), label_step(part)),
            None if is_failure => (whole, "Failed here".to_owned()),
            None => return Vec::new(),
        };
        vec![SpanMark::new(interval, label, is_failure)]
    }

    /// The longest interval of a part.
    fn locate(&self, part: &Part<'_, '_>) -> Option<Interval> {
        let segments = self.explanation.path.iter();
        let own =
            segments.filter(|segment| segment.index == part.index && segment.step == part.step);
        Some(self.convert(own.max_by_key(|segment| segment.interval.micros())?.interval))
    }

    fn convert(&self, interval: timeline::Interval) -> Interval {
        let origin = self.explanation.timeline.extent.start;
        Interval { start: interval.start - origin, end: interval.end - origin }
    }

    /// Such as `Failed. Critical path, 5 of 8 spans`.
    fn describe(&self, shown: &BTreeSet<usize>) -> String {
        let trace = self.explanation.trace;
        let mut sentences = Vec::new();
        if trace.root().is_failed {
            sentences.push("Failed".to_owned());
        }
        let total = format_count(format_grouped(trace.spans.len() as u64), "span");
        let is_critical = |index: &usize| self.measure_critical(*index) > 0;
        sentences.push(if shown.len() == trace.spans.len() {
            total
        } else if shown.iter().all(is_critical) {
            format!("Critical path, {} of {total}", shown.len())
        } else {
            format!("{} of {total}", shown.len())
        });
        if trace.has_cycle || trace.spans.iter().any(|span| span.is_orphan) {
            sentences.push("Partial trace".to_owned());
        }
        if trace.spans.iter().any(is_unfinished) {
            sentences.push("Not every span has a recorded end".to_owned());
        }
        let is_shifted = |index: &usize| self.explanation.timeline.place(*index).shift != 0;
        if shown.iter().any(is_shifted) {
            sentences.push("Corrected for clock skew".to_owned());
        }
        sentences.join(". ")
    }
}

fn label_step(part: &Part<'_, '_>) -> String {
    let time = format_micros(part.micros);
    let overrun = part.span.duration_micros().map_or(0, |own| part.micros - own);
    match part.step {
        // The path counts the time until a late callee starts, which is more than the span lasted.
        Step::Waiting if overrun > 0 => {
            format!("Ended {} before the callee started", format_micros(overrun))
        }
        Step::Own => format!("Own time {time}"),
        Step::Waiting => format!("Waiting {time}"),
        Step::Call => format!("Call {time}"),
        Step::Connection => format!("Waiting {time} for a connection"),
        Step::Queue => format!("Queued {time}"),
        Step::Gap => format!("Gap of {time}"),
        Step::Unknown => "No recorded end".to_owned(),
    }
}
