//! Divides the time of one trace: into calls, and along its critical path.

use evidence::traces::{Span, SpanKind, Trace};

/// From a start to an end, in microseconds.
pub(super) type Interval = (i64, i64);

/// A request to a service, or to something that records no spans.
#[derive(Clone, Copy)]
pub(super) struct Call<'t, 'a> {
    /// The calling service.
    pub caller: Option<&'a str>,
    pub client: Option<&'t Span<'a>>,
    pub server: Option<&'t Span<'a>>,
    /// The server's time outside its own calls.
    pub own_micros: Option<i64>,
    pub waiting_micros: Option<i64>,
}

pub(super) fn to_ms(micros: i64) -> f64 {
    micros as f64 / 1000.0
}

/// Whether the span starts the work of a service.
pub(super) fn is_entry(trace: &Trace<'_>, span: &Span<'_>) -> bool {
    let is_inner = |parent: &Span<'_>| {
        parent.service == span.service
            && span.kind != SpanKind::Consumer
            && (span.kind != SpanKind::Server || parent.kind != SpanKind::Client)
    };
    !trace.find_parent(span).is_some_and(is_inner)
}

/// The spans that answered a client span.
pub(super) fn list_answers<'t, 'a>(
    trace: &'t Trace<'a>,
    span: &'t Span<'a>,
) -> impl Iterator<Item = &'t Span<'a>> {
    let children = trace.list_children(span).filter(move |_| span.kind == SpanKind::Client);
    children.filter(move |child| !child.is_async && is_entry(trace, child))
}

/// The duration of a client span minus that of its answers. Clock skew does not affect it.
pub(super) fn measure_waiting(trace: &Trace<'_>, span: &Span<'_>) -> Option<i64> {
    let answered = list_answers(trace, span).map(Span::micros).reduce(i64::saturating_add)?;
    Some((span.micros() - answered).max(0))
}

pub(super) fn list_calls<'t, 'a>(trace: &'t Trace<'a>) -> Vec<Call<'t, 'a>> {
    let waiting: Vec<_> = trace.spans.iter().map(|span| measure_waiting(trace, span)).collect();
    let to_call = |span: &'t Span<'a>| {
        let parent = trace.find_parent(span);
        // An inner span whose parent is lost is not a request.
        let is_fragment = span.is_orphan && span.kind < SpanKind::Server;
        if span.kind == SpanKind::Client {
            let is_passed_on = |child: &Span<'_>| child.kind == span.kind || is_entry(trace, child);
            return (!trace.list_children(span).any(is_passed_on)).then_some(Call {
                caller: Some(span.service),
                client: Some(span),
                server: None,
                own_micros: None,
                waiting_micros: None,
            });
        }
        let client = parent.filter(|parent| parent.kind == SpanKind::Client && !span.is_async);
        (is_entry(trace, span) && !is_fragment).then(|| Call {
            caller: parent.map(|parent| parent.service),
            client,
            server: Some(span),
            own_micros: Some(measure_own_time(trace, span)),
            waiting_micros: client.and_then(|_| *waiting.get(span.parent?)?),
        })
    };
    trace.spans.iter().filter_map(to_call).collect()
}

pub(super) fn measure_own_time(trace: &Trace<'_>, entry: &Span<'_>) -> i64 {
    let mut calls: Vec<Interval> = Vec::new();
    let mut inner = vec![entry];
    while let Some(span) = inner.pop() {
        for child in trace.list_children(span).filter(|child| !child.is_async) {
            if matches!(child.kind, SpanKind::Client | SpanKind::Producer) || is_entry(trace, child)
            {
                calls.push(place(child));
            } else {
                inner.push(child);
            }
        }
    }
    calls.sort_unstable();
    let (mut own, mut reached) = (entry.micros(), entry.start.0);
    for (start, end) in calls {
        let end = end.min(entry.end.0);
        own -= (end - start.max(reached)).max(0);
        reached = reached.max(end);
    }
    own
}

/// Where a span lies on its parent's clock.
fn place(span: &Span<'_>) -> Interval {
    let skew = span.skew_micros.unwrap_or(0);
    (span.start.0 - skew, span.end.0 - skew)
}

/// For each span, the intervals in which the root waited for that span itself.
///
/// From the end of a span, the path enters the child that ends last, and goes on backwards from that
/// child's start. Time that no child covers belongs to the span.
pub(super) fn find_critical_path(trace: &Trace<'_>) -> Vec<Vec<Interval>> {
    let mut path = vec![Vec::new(); trace.spans.len()];
    let mut pending = vec![(0, place(trace.root()))];
    while let Some((index, (start, mut cursor))) = pending.pop() {
        let (Some(span), Some(own)) = (trace.spans.get(index), path.get_mut(index)) else {
            continue;
        };
        let children = span.children.iter().zip(trace.list_children(span));
        let mut children: Vec<_> = children.filter(|(_, child)| !child.is_async).collect();
        children.sort_by_key(|(_, child)| std::cmp::Reverse(place(child).1));
        for (index, child) in children {
            let (from, to) = (place(child).0.max(start), place(child).1.min(cursor));
            if from < to {
                own.push((to, cursor));
                let skew = child.skew_micros.unwrap_or(0);
                pending.push((*index, (from + skew, to + skew)));
                cursor = from;
            }
        }
        own.push((start, cursor));
        own.retain(|(from, to)| from < to);
    }
    path
}

/// A span's share of the critical path.
pub(super) struct Part<'t, 'a> {
    pub span: &'t Span<'a>,
    /// The span that answered it, which makes the time a wait.
    pub answer: Option<&'t Span<'a>>,
    pub micros: i64,
}

/// The largest comes first.
pub(super) fn list_parts<'t, 'a>(
    trace: &'t Trace<'a>,
    path: &[Vec<Interval>],
) -> Vec<Part<'t, 'a>> {
    let on_path = trace.spans.iter().zip(path).filter(|(_, intervals)| !intervals.is_empty());
    let mut parts: Vec<_> = on_path
        .map(|(span, intervals)| Part {
            span,
            answer: list_answers(trace, span).next(),
            micros: intervals.iter().map(|(start, end)| end - start).sum(),
        })
        .collect();
    parts.sort_by_key(|part| std::cmp::Reverse(part.micros));
    parts
}

impl Part<'_, '_> {
    pub fn describe(&self) -> String {
        match self.answer {
            Some(answer) => format!("Waiting for {}", answer.service),
            None if self.span.kind == SpanKind::Client => {
                format!("Call to {}", self.span.find_peer().unwrap_or(self.span.name))
            }
            None => format!("Own time of {}", self.span.service),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::traces::Traces;
    use serde_json::{Value, json};

    /// Each span has its parent, kind, service, start and end in milliseconds. IDs count from 1.
    fn build(spans: &[(u32, &str, &str, i64, i64)]) -> Traces {
        let spans = (1_u32..).zip(spans).map(|(id, (parent, kind, service, start, end))| {
            json!({
                "traceId": "1", "id": id.to_string(), "parentId": parent.to_string(), "kind": kind,
                "localEndpoint": { "serviceName": service },
                "timestamp": (1 + start) * 1000, "duration": (end - start) * 1000,
            })
        });
        Traces::parse(&spans.collect::<Value>().to_string())
    }

    /// The ID and the milliseconds of each span on the critical path.
    fn list_path(spans: &[(u32, &str, &str, i64, i64)]) -> Vec<(u64, i64)> {
        let traces = build(spans);
        let trace = traces.find(1).unwrap();
        let parts = list_parts(&trace, &find_critical_path(&trace));
        parts.iter().map(|part| (part.span.id, part.micros / 1000)).collect()
    }

    #[test]
    fn the_path_skips_covered_and_asynchronous_work() {
        let path = list_path(&[
            (0, "SERVER", "web", 0, 100),
            (1, "CLIENT", "web", 10, 80),
            (1, "CLIENT", "web", 20, 50),
            (1, "", "web", 85, 900),
            (1, "CONSUMER", "mail", 90, 95),
        ]);
        assert_eq!(path, [(2, 70), (1, 30)]);
    }

    #[test]
    fn skew_does_not_turn_work_into_waiting() {
        for skew in [0, 40, 500] {
            let spans = [(0, "CLIENT", "web", 0, 30), (1, "SERVER", "api", 5 + skew, 25 + skew)];
            assert_eq!(list_path(&spans), [(2, 20), (1, 10)], "{skew}");
        }
    }

    #[test]
    fn own_time_counts_parallel_calls_once() {
        let traces = build(&[
            (0, "CLIENT", "web", 0, 130),
            (1, "SERVER", "api", 20, 120),
            (2, "", "api", 25, 115),
            (3, "CLIENT", "api", 30, 70),
            (3, "CLIENT", "api", 50, 90),
        ]);
        let trace = traces.find(1).unwrap();
        let calls = list_calls(&trace);
        let times: Vec<_> = calls.iter().map(|it| (it.own_micros, it.waiting_micros)).collect();
        assert_eq!(times, [(Some(40_000), Some(30_000)), (None, None), (None, None)]);
    }
}
