//! Builds the tree of one trace, and marks the spans that are asynchronous or on a skewed clock.
//!
//! Each span goes under the parent that it names, or becomes a root if the trace lacks that. Then it
//! is compared with its parent. A consumer, or work that long outlasts its parent, was not waited for.
//! A server span that lies outside its client span shows that their clocks differ.
//!
//! For example, a client span lasts from 0 to 30 ms, and its server span from 45 to 65 ms. The answer
//! would fit into the call but ends 35 ms after it, so the server's clock is at least 35 ms ahead.

use super::{Record, SpanAttributes, SpanKind, Traces};
use crate::telemetry::is_connection_span;
use crate::time::Micros;

/// Some SDKs round a start to the millisecond, so smaller disagreements mean nothing.
const TOLERANCE_MICROS: i64 = 2_000;

#[derive(Debug)]
pub struct Trace<'a> {
    pub id: u128,
    /// Never empty. Depth first, with siblings by their start. The first is the main root.
    pub spans: Vec<Span<'a>>,
    /// Whether some spans were their own ancestors. Each cycle is cut by removing one parent.
    pub has_cycle: bool,
}

#[derive(Clone, Debug)]
pub struct Span<'a> {
    /// Its place among the spans of the input, from 1. Citations use it, so it must never change.
    pub position: u32,
    pub id: u64,
    pub service: &'a str,
    pub name: &'a str,
    pub kind: SpanKind,
    pub start: Micros,
    /// Equal to `start` unless `has_end`.
    pub end: Micros,
    /// Whether its end was recorded. A span without one may have hung, or its process died.
    pub has_end: bool,
    pub is_failed: bool,
    /// An index of [`Trace::spans`], like `children`.
    pub parent: Option<usize>,
    pub children: Vec<usize>,
    pub depth: usize,
    /// Whether it names a parent that the trace lacks.
    pub is_orphan: bool,
    /// Whether its parent did not wait for it.
    pub is_async: bool,
    /// Set if the span lies outside the call that it answered: the least amount by which its clock
    /// is ahead of the caller's.
    pub skew_micros: Option<i64>,
    attributes: SpanAttributes<'a>,
}

/// A record that is still to be added to the tree.
struct Pending {
    /// An index of the records.
    record: usize,
    /// An index of [`Trace::spans`].
    parent: Option<usize>,
}

impl<'a> Trace<'a> {
    /// `records` are the spans of one trace, ordered by ID and kind.
    pub(super) fn build(traces: &'a Traces, records: &[Record]) -> Self {
        let mut by_start: Vec<usize> = (0..records.len()).collect();
        by_start.sort_by_key(|index| records.get(*index).map(|record| record.start));
        let mut roots = Vec::new();
        let mut children = vec![Vec::new(); records.len()];
        for &index in &by_start {
            match find_parent(records, index).and_then(|parent| children.get_mut(parent)) {
                Some(siblings) => siblings.push(index),
                None => roots.push(index),
            }
        }
        // A true root precedes the spans whose parent is lost.
        roots.sort_by_key(|index| records.get(*index).map(|record| record.parent != 0));
        let id = records.first().map_or(0, |record| record.trace);
        let mut trace = Self { id, spans: Vec::with_capacity(records.len()), has_cycle: false };
        let mut unplaced: Vec<Option<&Record>> = records.iter().map(Some).collect();
        let mut stack = Vec::new();
        // A span that no root leads to is in a cycle, or below one.
        for (order, &top) in roots.iter().chain(&by_start).enumerate() {
            stack.push(Pending { record: top, parent: None });
            while let Some(Pending { record: index, parent }) = stack.pop() {
                let Some(record) = unplaced.get_mut(index).and_then(Option::take) else { continue };
                trace.has_cycle |= order >= roots.len();
                let own = Some(trace.spans.len());
                trace.add(Span::new(traces, record), record, parent);
                let below = children.get(index).into_iter().flatten().rev();
                stack.extend(below.map(|&record| Pending { record, parent: own }));
            }
        }
        trace
    }

    fn add(&mut self, mut span: Span<'a>, record: &Record, parent: Option<usize>) {
        let index = self.spans.len();
        span.is_orphan = parent.is_none() && record.parent != 0;
        if let Some(above) = parent.and_then(|parent| self.spans.get_mut(parent)) {
            above.children.push(index);
            span.parent = parent;
            span.depth = above.depth + 1;
            span.is_async = record.follows || span.is_detached_from(above);
            span.skew_micros = span.measure_skew(above);
        }
        self.spans.push(span);
    }

    #[expect(clippy::indexing_slicing, reason = "a trace is built from at least one span")]
    pub fn root(&self) -> &Span<'a> {
        &self.spans[0]
    }

    pub fn find_parent(&self, span: &Span<'a>) -> Option<&Span<'a>> {
        self.spans.get(span.parent?)
    }

    pub fn list_children<'t>(&'t self, span: &'t Span<'a>) -> impl Iterator<Item = &'t Span<'a>> {
        span.children.iter().filter_map(|child| self.spans.get(*child))
    }
}

/// In Zipkin, a server span may share its client's ID. It then takes the children of that ID.
fn find_parent(records: &[Record], index: usize) -> Option<usize> {
    let record = records.get(index)?;
    if record.kind == SpanKind::Server
        && let Some(previous) = index.checked_sub(1)
        && let Some(other) = records.get(previous)
        && (other.id, other.kind) == (record.id, SpanKind::Client)
    {
        return Some(previous);
    }
    let last = records.partition_point(|other| other.id <= record.parent).checked_sub(1)?;
    if record.parent != 0 && records.get(last)?.id == record.parent { Some(last) } else { None }
}

impl<'a> Span<'a> {
    fn new(traces: &'a Traces, record: &Record) -> Self {
        let service = record.service.map(|name| traces.read(name)).filter(|name| !name.is_empty());
        // Without a service, `resource` is still the ID of a process that was never listed.
        let process = if record.service.is_some() { record.resource } else { Default::default() };
        Self {
            position: record.position,
            id: record.id,
            service: service.unwrap_or("unknown service"),
            name: traces.read(record.name),
            kind: record.kind,
            start: Micros(record.start),
            end: Micros(record.end),
            has_end: record.has_end,
            is_failed: record.is_failed,
            parent: None,
            children: Vec::new(),
            depth: 0,
            is_orphan: false,
            is_async: false,
            skew_micros: None,
            attributes: SpanAttributes { traces, span: record.attributes, process },
        }
    }

    /// Whether its kind or its times show that `parent` did not wait for it.
    fn is_detached_from(&self, parent: &Self) -> bool {
        if self.kind == SpanKind::Consumer || parent.kind == SpanKind::Producer {
            return true;
        }
        // A caller that gave up was waiting, although the work outlasted it.
        if !parent.has_end || parent.is_failed || parent.kind == SpanKind::Client {
            return false;
        }
        if self.kind == SpanKind::Server {
            // A request that starts after its parent follows a redirect, and one that takes twice as
            // long cannot have been awaited. A smaller overlap may be clock skew, so it does not count.
            return self.start.0 - parent.end.0 > TOLERANCE_MICROS
                || self.micros() > 2 * parent.micros() + TOLERANCE_MICROS;
        }
        // A handler may end a little after its response, so over half of the span must lie beyond.
        self.end.0 - parent.end.0 > TOLERANCE_MICROS.max(self.micros() / 2)
    }

    /// Nothing starts before its cause, and an answer ends before the call that received it.
    fn measure_skew(&self, parent: &Self) -> Option<i64> {
        if self.kind != SpanKind::Server && self.service == parent.service {
            return None;
        }
        let early = parent.start.0 - self.start.0;
        let late = self.end.0 - parent.end.0;
        if early > TOLERANCE_MICROS {
            return Some(-early);
        }
        let could_fit = self.duration_micros()? <= parent.duration_micros()?;
        // A failed caller may have given up, unless it recorded the status of this answer.
        let status = self.attributes.find_http_status();
        let was_received = status.is_some() && status == parent.attributes.find_http_status();
        let was_awaited = !self.is_async && (!parent.is_failed || was_received);
        if could_fit && was_awaited && late > TOLERANCE_MICROS { Some(late) } else { None }
    }

    /// Zero if its end was not recorded. [`Self::duration_micros`] tells the two apart.
    pub fn micros(&self) -> i64 {
        self.end.0 - self.start.0
    }

    /// `None` if its end was not recorded.
    pub fn duration_micros(&self) -> Option<i64> {
        if self.has_end { Some(self.micros()) } else { None }
    }

    /// Whether it is a client span that takes a connection from a pool, and calls no service.
    pub fn is_connection(&self) -> bool {
        self.kind == SpanKind::Client && is_connection_span(self.name)
    }

    pub fn attributes(&self) -> SpanAttributes<'a> {
        self.attributes
    }

    /// Its own attributes and those of its events, then those of its process.
    pub fn list_attributes(&self) -> impl Iterator<Item = (&'a str, &'a str)> + use<'a> {
        self.attributes.list_all()
    }

    /// The value of the first of `keys` that the span, one of its events or its process has.
    pub fn find_attribute(&self, keys: &[&str]) -> Option<&'a str> {
        self.attributes.find_in_all(keys)
    }

    /// See [`SpanAttributes::find_peer`].
    pub fn find_peer(&self) -> Option<&'a str> {
        self.attributes.find_peer()
    }
}
