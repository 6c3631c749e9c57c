//! Says in words how long one trace lasted, and where the time went.
//!
//! The headline names the largest part of the critical path. A client span's *answer* is its child in
//! the service that it called. With an answer, the time outside that child is [`Step::Waiting`].
//! Without one, as with a database, all of its time is a [`Step::Call`].
//!
//! For example, a request to `api` lasts 1,000 ms, and has one client span of 800 ms with the peer
//! `db`. That gives "The longest step, 800 ms of 1.0 s, is a call from api to db."

use super::path::{Part, Segment, Step, find_critical_path, list_parts};
use super::peers::{PeerKind, name_database};
use evidence::display::{format_count, format_latency};
use evidence::traces::{Span, SpanKind, Trace};
use file_readers::files::spans::timeline::{Timeline, is_unfinished};
use file_readers::files::spans::timing::{gave_up_before, list_answers, to_ms};
use ledger::id::EvidenceId;

/// A trace and its critical path.
pub(super) struct Explanation<'t, 'a> {
    pub trace: &'t Trace<'a>,
    pub timeline: Timeline,
    pub path: Vec<Segment>,
    /// The largest first.
    pub parts: Vec<Part<'t, 'a>>,
}

impl<'t, 'a> Explanation<'t, 'a> {
    pub fn new(trace: &'t Trace<'a>) -> Self {
        let timeline = Timeline::new(trace);
        let path = find_critical_path(trace, &timeline);
        Self { trace, timeline, parts: list_parts(trace, &path), path }
    }

    pub(crate) fn write_headline(&self) -> String {
        let Some(&Part { span, step, micros, .. }) = self.parts.first() else {
            let root = self.trace.root();
            return match root.duration_micros().map(format_micros) {
                Some(time) => format!("{} {} took {time}.", root.service, root.name),
                None => format!("{} {} has no recorded end.", root.service, root.name),
            };
        };
        if step != Step::Unknown
            && let Some(Span { service, name, .. }) = self.find_open_ended()
        {
            return format!(
                "{service} {name} has no recorded end, so the longest step is unknown."
            );
        }
        let Span { service, name, .. } = span;
        let time = format_micros(micros);
        let total = format_micros(self.timeline.extent.micros());
        let place = match step {
            Step::Waiting => return self.describe_waiting(span, &time),
            Step::Unknown => {
                let subject = match find_callee(self.trace, span) {
                    Some(callee) => format!("The call from {service} to {callee}"),
                    None => format!("{service} {name}"),
                };
                return format!(
                    "{subject} has no recorded end, so it is uncertain where {time} of {total} went."
                );
            }
            Step::Call => match find_callee(self.trace, span) {
                Some(callee) => format!("a call from {service} to {callee}"),
                None => format!("a client span of {service}: {name}"),
            },
            Step::Connection => format!("a wait for a connection from the pool of {service}"),
            Step::Queue => format!("in the queue before {service}: {name}"),
            Step::Gap => format!("a gap without spans, before {service}: {name}"),
            Step::Own => format!("in {service}: {name}"),
        };
        format!("The longest step, {time} of {total}, is {place}.")
    }

    /// A span without an end that no caller waited for, so that nothing limits its length.
    fn find_open_ended(&self) -> Option<&'t Span<'a>> {
        let mut spans = self.trace.spans.iter();
        spans.find(|span| is_unfinished(span) && (span.is_async || span.parent.is_none()))
    }

    fn describe_waiting(&self, client: &Span<'a>, time: &str) -> String {
        let caller = client.service;
        let Some(answer) = list_answers(self.trace, client).next() else {
            return format!("{caller} waited {time}.");
        };
        let callee = answer.service;
        if gave_up_before(client, answer) {
            return format!(
                "{caller} waited {} for {callee}, which started {} after {caller} gave up.",
                format_micros(client.micros()),
                format_micros(answer.start.0 - client.end.0)
            );
        }
        match answer.duration_micros().map(format_micros) {
            Some(measured) => {
                format!("{caller} waited {time} for {callee}, which measured {measured}.")
            }
            None => format!("{caller} waited {time} for {callee}, whose span has no recorded end."),
        }
    }

    /// A short label, such as "Waiting for pricing".
    pub(crate) fn label_part(&self, part: &Part<'t, 'a>) -> String {
        let Span { service, name, .. } = part.span;
        match (part.step, find_callee(self.trace, part.span)) {
            (Step::Waiting, callee) => format!("Waiting for {}", callee.as_deref().unwrap_or(name)),
            (Step::Call, Some(callee)) => format!("Call to {callee}"),
            (Step::Call, None) => format!("Client span of {service}"),
            (Step::Connection, _) => format!("Connection pool of {service}"),
            (Step::Queue, _) => format!("Queue before {service}"),
            (Step::Gap, _) => format!("Gap before {service}"),
            (Step::Unknown, _) => "Uncertain: no recorded end".to_owned(),
            (Step::Own, _) => format!("Own time of {service}"),
        }
    }

    pub fn describe(&self, evidence: EvidenceId) -> String {
        let trace = self.trace;
        let bound = if self.may_be_longer() { "at least " } else { "" };
        // Either one completes "The trace has 3 spans and".
        let duration = match self.timeline.duration_micros().map(format_micros) {
            Some(time) => format!("took {bound}{time}"),
            None => "has no recorded end".to_owned(),
        };
        let after_root = self.timeline.measure_after_root().map(format_micros);
        format!(
            "Trace {:032x} has {} and {duration}{}. Cite it as {evidence}:{}, and a span by its own row.",
            trace.id,
            format_count(trace.spans.len(), "span"),
            after_root
                .map(|time| format!(", {time} of it after its root ended"))
                .unwrap_or_default(),
            trace.root().position
        )
    }

    pub(crate) fn may_be_longer(&self) -> bool {
        self.trace.spans.iter().any(is_unfinished)
    }

    pub fn list_warnings(&self) -> Vec<String> {
        let spans = &self.trace.spans;
        let mut warnings = Vec::new();
        let orphans = spans.iter().filter(|span| span.is_orphan).count();
        if self.trace.has_cycle {
            warnings.push("Partial trace: some spans are their own ancestors.".to_owned());
        } else if orphans > 0 {
            let spans = format_count(orphans, "span");
            warnings.push(format!("Partial trace: no parent was found for {spans}."));
        }
        // An orphan has no `parent` either, but is no root.
        let roots = spans.iter().filter(|span| span.parent.is_none()).count() - orphans;
        if roots > 1 {
            warnings.push(format!("The trace has {roots} roots. Its duration covers them all."));
        }
        warnings.extend(self.describe_unfinished());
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

    /// Counts all spans without an end. To stay short, it names only the service that the first one
    /// makes uncertain: the one that waited for it, or else its own.
    fn describe_unfinished(&self) -> Option<String> {
        let mut unfinished = self.trace.spans.iter().filter(|span| is_unfinished(span));
        let spans = format_count(unfinished.clone().count(), "span");
        let first = unfinished.next()?;
        let waiter =
            if first.is_async { first } else { self.trace.find_parent(first).unwrap_or(first) };
        Some(format!(
            "No end was recorded for {spans}, so the own time of {} is uncertain.",
            waiter.service
        ))
    }
}

/// The service or host that a client span called. A connection pool is neither.
fn find_callee<'a>(trace: &Trace<'a>, span: &Span<'a>) -> Option<String> {
    if let Some(answer) = list_answers(trace, span).next() {
        return Some(answer.service.to_owned());
    }
    if span.kind != SpanKind::Client || span.is_connection() {
        return None;
    }
    let peer = span.find_peer()?;
    Some(match PeerKind::of(span) {
        PeerKind::DatabaseName => name_database(peer),
        PeerKind::DatabaseServer if peer == span.service => name_database(peer),
        _ => peer.to_owned(),
    })
}

/// Many client spans have only a verb in capitals as their name, such as `GET` or `SELECT`, so the
/// callee is added to it.
pub(super) fn name_span<'a>(trace: &Trace<'a>, span: &Span<'a>) -> String {
    let is_bare_verb = span.name.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b' ');
    if is_bare_verb && let Some(callee) = find_callee(trace, span) {
        return format!("{} to {callee}", span.name);
    }
    span.name.to_owned()
}

pub(super) fn describe_skew(micros: i64) -> String {
    let direction = if micros > 0 { "ahead of" } else { "behind" };
    format!("at least {} {direction} its caller", format_micros(micros.abs()))
}

pub(super) fn format_micros(micros: i64) -> String {
    format_latency(to_ms(micros))
}
