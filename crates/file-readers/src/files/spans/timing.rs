//! Divides the time of a request into own time, waiting and calls. Each is `None` if it depends on
//! an end that was not recorded.
//!
//! For example, a client span lasts 130 ms and its server span 100 ms, so the caller waited 30 ms.
//! The server makes two calls of 40 ms that overlap by 20 ms. They cover 60 ms, so its own time is
//! 40 ms.

use super::timeline::{Interval, is_unfinished};
use evidence::traces::{Span, SpanKind, Trace};

pub fn to_ms(micros: i64) -> f64 {
    micros as f64 / 1000.0
}

/// Whether the span starts the work of a service.
pub fn is_entry(trace: &Trace<'_>, span: &Span<'_>) -> bool {
    let is_inner = |parent: &Span<'_>| {
        parent.service == span.service
            && span.kind != SpanKind::Consumer
            && (span.kind != SpanKind::Server || parent.kind != SpanKind::Client)
    };
    !trace.find_parent(span).is_some_and(is_inner)
}

/// Whether the span is a request to a service, or a job that a request left running there.
pub fn is_operation(trace: &Trace<'_>, span: &Span<'_>) -> bool {
    is_entry(trace, span) || (span.is_async && !is_outgoing(span))
}

pub fn is_outgoing(span: &Span<'_>) -> bool {
    matches!(span.kind, SpanKind::Client | SpanKind::Producer)
}

/// Whether a message queue lies between the span and its parent.
pub fn is_queued(trace: &Trace<'_>, span: &Span<'_>) -> bool {
    let is_producer = |parent: &Span<'_>| parent.kind == SpanKind::Producer;
    is_entry(trace, span) && trace.find_parent(span).is_some_and(is_producer)
}

/// Whether the span's parent is a client span that waited for it in another service.
pub fn is_answer(trace: &Trace<'_>, span: &Span<'_>) -> bool {
    let is_client = |parent: &Span<'_>| parent.kind == SpanKind::Client;
    !span.is_async && trace.find_parent(span).is_some_and(is_client) && is_entry(trace, span)
}

/// The spans that answered a client span.
pub fn list_answers<'t, 'a>(
    trace: &'t Trace<'a>,
    span: &'t Span<'a>,
) -> impl Iterator<Item = &'t Span<'a>> {
    trace.list_children(span).filter(move |child| is_answer(trace, child))
}

/// Whether the client had already failed when its answer started.
pub fn gave_up_before(client: &Span<'_>, answer: &Span<'_>) -> bool {
    client.is_failed && client.has_end && answer.start > client.end
}

/// The duration of a client span minus that of its answers. Clock skew does not affect it.
pub fn measure_waiting(trace: &Trace<'_>, span: &Span<'_>) -> Option<i64> {
    measure_time_outside(trace, span, |_| true)
}

/// The duration of a client span minus that of the chosen answers, if it has any answer at all.
pub fn measure_time_outside(
    trace: &Trace<'_>,
    span: &Span<'_>,
    is_chosen: impl Fn(&Span<'_>) -> bool,
) -> Option<i64> {
    let mut answers = list_answers(trace, span).peekable();
    answers.peek()?;
    answers.filter(|answer| is_chosen(answer)).try_fold(span.duration_micros()?, |left, answer| {
        Some((left - answer.duration_micros()?).max(0))
    })
}

/// From the sending of a message to the start of its consumer, by their two clocks.
pub fn measure_queueing(trace: &Trace<'_>, consumer: &Span<'_>) -> Option<i64> {
    let producer = trace.find_parent(consumer)?;
    if is_queued(trace, consumer) { Some((consumer.start.0 - producer.end.0).max(0)) } else { None }
}

/// The time that a [connection span](Span::is_connection) took to get its connection. Micrometer's
/// also covers the use of the connection, which begins with the first query at the latest.
pub fn measure_connection_wait(trace: &Trace<'_>, span: &Span<'_>) -> Option<i64> {
    match trace.list_children(span).next() {
        Some(first) => Some((first.start.0 - span.start.0).max(0)),
        None if span.attributes().has_event("acquired") => None,
        None => span.duration_micros(),
    }
}

/// The time of an [operation](is_operation) outside its calls.
pub fn measure_own_time(trace: &Trace<'_>, entry: &Span<'_>) -> Option<i64> {
    let mut own = entry.duration_micros()?;
    let mut calls: Vec<Interval> = Vec::new();
    let mut inner = vec![entry];
    while let Some(span) = inner.pop() {
        for child in trace.list_children(span).filter(|child| !child.is_async) {
            let interval = Interval::of(child, child.skew_micros.unwrap_or(0));
            if child.is_connection() && !child.children.is_empty() && !is_entry(trace, child) {
                // The service itself works between its queries.
                let end = interval.start + measure_connection_wait(trace, child)?;
                calls.push(Interval { end, ..interval });
                inner.push(child);
            } else if !is_outgoing(child) && !is_entry(trace, child) {
                inner.push(child);
            } else if is_unfinished(child) {
                return None;
            } else {
                calls.push(interval);
            }
        }
    }
    calls.sort_unstable();
    let mut rest = Interval::of(entry, 0);
    for call in calls {
        let covered = call.clip(rest);
        if !covered.is_empty() {
            own -= covered.micros();
            rest.start = covered.end;
        }
    }
    Some(own)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::spans::testing::{read, span};

    #[test]
    fn own_time_counts_parallel_calls_once() {
        let traces = read([vec![
            span(0, "CLIENT web", 0..130),
            span(1, "SERVER api", 20..120),
            span(2, "INTERNAL api", 25..115),
            span(3, "CLIENT api", 30..70),
            span(3, "CLIENT api", 50..90),
        ]]);
        let trace = traces.find(1).unwrap();
        assert_eq!(measure_own_time(&trace, &trace.spans[1]), Some(40_000));
        assert_eq!(measure_waiting(&trace, trace.root()), Some(30_000));
    }

    #[test]
    fn work_between_the_queries_of_a_connection_is_own_time() {
        let traces = read([vec![
            span(0, "SERVER api", 0..100),
            span(1, "CLIENT api connection", 0..100),
            span(2, "CLIENT api query", 30..40),
        ]]);
        let trace = traces.find(1).unwrap();
        assert_eq!(measure_connection_wait(&trace, &trace.spans[1]), Some(30_000));
        assert_eq!(measure_own_time(&trace, trace.root()), Some(60_000));
    }

    #[test]
    fn an_answer_without_an_end_leaves_the_waiting_unknown() {
        let traces =
            read([vec![span(0, "CLIENT web", 0..130), span(1, "SERVER api", 20..20).unfinished()]]);
        let trace = traces.find(1).unwrap();
        assert_eq!(measure_waiting(&trace, trace.root()), None);
    }
}
