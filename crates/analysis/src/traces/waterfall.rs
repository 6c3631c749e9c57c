//! Lays out one trace, and describes its critical path.

use super::timing::{
    Interval, Part, find_critical_path, is_entry, list_answers, list_parts, measure_waiting, to_ms,
};
use api::traces::{SpanRow, Waterfall};
use evidence::display::{format_count, format_grouped, format_latency, shorten};
use evidence::time::Window;
use evidence::traces::{Span, SpanKind, Trace};
use ledger::id::EvidenceId;
use std::collections::{BTreeMap, BTreeSet};

const MAX_ROWS: usize = 1_000;
/// With more rows, only the selected span has its attributes.
const MAX_DETAILED_ROWS: usize = 150;
const MAX_VALUE_CHARS: usize = 4_000;
const MAX_INTERVALS: usize = 100;
/// This many siblings of one name are folded.
const MIN_FOLDED: usize = 4;

/// A trace and its critical path.
pub(super) struct Layout<'t, 'a> {
    pub trace: &'t Trace<'a>,
    path: Vec<Vec<Interval>>,
    pub parts: Vec<Part<'t, 'a>>,
}

impl<'t, 'a> Layout<'t, 'a> {
    pub fn new(trace: &'t Trace<'a>) -> Self {
        let path = find_critical_path(trace);
        Self { trace, parts: list_parts(trace, &path), path }
    }

    pub fn write_headline(&self) -> String {
        let root = self.trace.root();
        let total = format_latency(to_ms(root.micros()));
        let Some(Part { span, answer, micros }) = self.parts.first() else {
            return format!("{} {} took {total}.", root.service, root.name);
        };
        let (service, time) = (span.service, format_latency(to_ms(*micros)));
        match answer {
            Some(answer) if answer.start > span.end && span.is_failed => format!(
                "{service} waited {time} for {}, which started {} after {service} gave up.",
                answer.service,
                format_latency(to_ms(answer.start.0 - span.end.0))
            ),
            Some(answer) => format!(
                "{service} waited {time} for {}, which measured {}.",
                answer.service,
                format_latency(to_ms(answer.micros()))
            ),
            None if span.kind == SpanKind::Client => {
                let peer = span.find_peer().unwrap_or(span.name);
                format!("The longest step, {time} of {total}, is a call from {service} to {peer}.")
            }
            None => format!("The longest step, {time} of {total}, is in {service}: {}.", span.name),
        }
    }

    pub fn describe(&self, evidence: EvidenceId) -> String {
        let (trace, root) = (self.trace, self.trace.root());
        format!(
            "Trace {:032x} has {} and took {}. Cite it as {evidence}:{}, and a span by its own row.",
            trace.id,
            format_count(trace.spans.len(), "span"),
            format_latency(to_ms(root.micros())),
            root.position
        )
    }

    pub fn list_warnings(&self) -> Vec<String> {
        let spans = &self.trace.spans;
        let mut warnings = Vec::new();
        let orphans = spans.iter().filter(|span| span.is_orphan).count();
        if self.trace.has_cycle {
            warnings.push("Partial trace: some spans are their own ancestors.".to_owned());
        } else if orphans > 0 {
            let spans = format_count(orphans, "span");
            warnings.push(format!("Partial trace: the parent of {spans} is missing."));
        }
        let skewed = spans.iter().filter_map(|span| Some((span, span.skew_micros?)));
        if let Some((span, micros)) = skewed.max_by_key(|(_, micros)| micros.abs()) {
            warnings.push(format!(
                "Clock skew: {} is {}. Spans are drawn as recorded.",
                span.service,
                describe_skew(micros)
            ));
        }
        warnings
    }

    /// Shows the span at the position `selected`. With `unfold`, also all of its similar siblings.
    /// Adds a warning if rows are left out.
    pub fn draw(
        &self,
        selected: Option<u32>,
        unfold: bool,
        warnings: &mut Vec<String>,
    ) -> Waterfall {
        let (trace, root) = (self.trace, self.trace.root());
        let main = self.parts.first().map_or(root, |part| part.span).position;
        let selected = trace.spans.iter().position(|it| it.position == selected.unwrap_or(main));
        let selected = selected.unwrap_or(0);
        let needed: BTreeSet<usize> =
            std::iter::successors(Some(selected), |it| trace.spans.get(*it)?.parent)
                .take(MAX_ROWS)
                .collect();
        // Children follow their parent, so a reverse pass adds up each subtree.
        let mut critical_micros: Vec<i64> =
            self.path.iter().map(|own| own.iter().map(|(start, end)| end - start).sum()).collect();
        for (index, span) in trace.spans.iter().enumerate().rev() {
            let own = critical_micros.get(index).copied().unwrap_or(0);
            if let Some(above) = span.parent.and_then(|parent| critical_micros.get_mut(parent)) {
                *above += own;
            }
        }
        let weigh = |index: usize| critical_micros.get(index).copied().unwrap_or(0);
        let mut shown = self.fold(&needed, unfold.then_some(selected));
        if shown.len() > MAX_ROWS {
            let left_out = format_grouped((shown.len() - MAX_ROWS) as u64);
            warnings.push(format!(
                "{left_out} rows with the least time on the critical path are left out."
            ));
            shown.sort_by_key(|(index, _)| {
                (*index > 0 && !needed.contains(index), -weigh(*index), *index)
            });
            shown.truncate(MAX_ROWS);
            shown.sort_unstable();
        }
        let start = trace.spans.iter().map(|span| span.start).min().unwrap_or(root.start);
        let end = trace.spans.iter().map(|span| span.end).max().unwrap_or(root.end);
        let to_offsets = |(from, to): Interval| (from - start.0, to - start.0);
        let to_row = |&(index, folded): &(usize, usize)| {
            let span = trace.spans.get(index)?;
            let attributes = span.list_attributes();
            let attributes =
                attributes.map(|(key, it)| (key.to_owned(), shorten(it, MAX_VALUE_CHARS)));
            let is_detailed = shown.len() <= MAX_DETAILED_ROWS || index == selected;
            Some(SpanRow {
                row: span.position,
                depth: span.depth,
                service: span.service.to_owned(),
                name: name_span(trace, span),
                is_entry: is_entry(trace, span),
                extent: to_offsets((span.start.0, span.end.0)),
                critical: self
                    .path
                    .get(index)?
                    .iter()
                    .copied()
                    .take(MAX_INTERVALS)
                    .map(to_offsets)
                    .collect(),
                is_critical: weigh(index) > 0,
                is_failed: span.is_failed,
                waiting_ms: measure_waiting(trace, span).map(to_ms),
                flags: list_flags(span),
                folded,
                attributes: is_detailed.then(|| attributes.collect()),
            })
        };
        let waits = self.parts.iter().filter(|part| part.answer.is_some()).map(|part| part.micros);
        Waterfall {
            id: format!("{:032x}", trace.id),
            window: Window { start, end },
            spans: trace.spans.len(),
            waiting_share: waits.sum::<i64>() as f64 / root.micros().max(1) as f64,
            rows: shown.iter().filter_map(to_row).collect(),
            selected: trace.spans.get(selected).unwrap_or(root).position,
        }
    }

    /// The indexes of the spans to show, each with the number of siblings that it stands for. Of
    /// repeated siblings, the longest, the first that failed and those that are `needed` remain.
    fn fold(&self, needed: &BTreeSet<usize>, unfolded: Option<usize>) -> Vec<(usize, usize)> {
        let spans = &self.trace.spans;
        let mut groups: BTreeMap<_, Vec<(usize, &Span<'_>)>> = BTreeMap::new();
        for (index, span) in spans.iter().enumerate() {
            let callee = list_answers(self.trace, span).next().map(|it| (it.service, it.name));
            let key = (span.parent, index == 0, span.service, span.name, callee);
            groups.entry(key).or_default().push((index, span));
        }
        let mut kept = BTreeMap::new();
        for group in groups.into_values() {
            let is_open = group.len() < MIN_FOLDED || group.iter().any(|it| Some(it.0) == unfolded);
            let longest = group.iter().max_by_key(|(_, span)| span.micros()).map(|it| it.0);
            let failed = group.iter().find(|(_, span)| span.is_failed).map(|it| it.0);
            let stays = |it: &usize| {
                is_open || needed.contains(it) || [longest, failed].contains(&Some(*it))
            };
            let own: Vec<usize> = group.iter().map(|it| it.0).filter(stays).collect();
            let folded = group.len() - own.len();
            kept.extend(
                own.into_iter().map(|it| (it, if Some(it) == longest { folded } else { 0 })),
            );
        }
        for (index, span) in spans.iter().enumerate() {
            if span.parent.is_some_and(|parent| !kept.contains_key(&parent)) {
                kept.remove(&index);
            }
        }
        kept.into_iter().collect()
    }
}

/// Many client spans are named only after their HTTP method.
pub(super) fn name_span(trace: &Trace<'_>, span: &Span<'_>) -> String {
    let is_method = span.kind == SpanKind::Client
        && span.name.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b' ');
    let find_callee =
        || list_answers(trace, span).next().map(|it| it.service).or_else(|| span.find_peer());
    match is_method.then(find_callee).flatten() {
        Some(callee) => format!("{} to {callee}", span.name),
        None => shorten(span.name, 200),
    }
}

fn list_flags(span: &Span<'_>) -> Vec<String> {
    let flags = [
        span.is_orphan.then(|| "Missing parent".to_owned()),
        span.is_async.then(|| "Asynchronous".to_owned()),
        span.skew_micros.map(|micros| format!("Clock {}", describe_skew(micros))),
    ];
    flags.into_iter().flatten().collect()
}

fn describe_skew(micros: i64) -> String {
    let direction = if micros > 0 { "ahead of" } else { "behind" };
    format!("at least {} {direction} its caller", format_latency(to_ms(micros.abs())))
}
