//! The tree of one trace.

use super::{Extent, Record, SpanKind, Traces};
use crate::telemetry::{PEER_KEYS, SYSTEM_KEYS};
use crate::time::Micros;
use std::net::IpAddr;

/// Some SDKs round a start to the millisecond, so smaller disagreements mean nothing.
const TOLERANCE_MICROS: i64 = 2_000;

#[derive(Debug)]
#[non_exhaustive]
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
    pub end: Micros,
    pub is_failed: bool,
    /// An index of [`Trace::spans`], like `children`.
    pub parent: Option<usize>,
    pub children: Vec<usize>,
    pub depth: usize,
    /// Whether it names a parent that the trace lacks.
    pub is_orphan: bool,
    /// Whether its parent did not wait for it.
    pub is_async: bool,
    /// If it lies outside a call that it answered: how far, at least, its clock is ahead of the caller's.
    pub skew_micros: Option<i64>,
    traces: &'a Traces,
    attributes: [Extent; 2],
}

impl<'a> Trace<'a> {
    /// `records` are the spans of one trace, ordered by ID and kind.
    pub(super) fn build(traces: &'a Traces, records: &[Record]) -> Self {
        let mut children = vec![Vec::new(); records.len()];
        let mut by_start: Vec<_> = records.iter().enumerate().collect();
        by_start.sort_by_key(|(_, record)| record.start);
        let mut roots = Vec::new();
        for &(index, record) in &by_start {
            match find_parent(records, index, record).and_then(|parent| children.get_mut(parent)) {
                Some(siblings) => siblings.push((index, record)),
                None => roots.push((index, record)),
            }
        }
        roots.sort_by_key(|(_, record)| record.parent != 0);
        let id = records.first().map_or(0, |record| record.trace);
        let mut trace = Self { id, spans: Vec::with_capacity(records.len()), has_cycle: false };
        let mut is_placed = vec![false; records.len()];
        // A span that no root leads to is in a cycle, or below one.
        for (position, root) in roots.iter().chain(&by_start).enumerate() {
            let mut stack = vec![(*root, None)];
            while let Some(((index, record), parent)) = stack.pop() {
                if is_placed.get_mut(index).is_none_or(|it| std::mem::replace(it, true)) {
                    continue;
                }
                trace.has_cycle |= position >= roots.len();
                let own = Some(trace.spans.len());
                trace.add(Span::new(traces, record), record, parent);
                stack.extend(children.get(index).into_iter().flatten().rev().map(|it| (*it, own)));
            }
        }
        trace
    }

    fn add(&mut self, mut span: Span<'a>, record: &Record, parent: Option<usize>) {
        let index = self.spans.len();
        span.is_orphan = parent.is_none() && record.parent != 0;
        if let Some(above) = parent.and_then(|parent| self.spans.get_mut(parent)) {
            above.children.push(index);
            (span.parent, span.depth) = (parent, above.depth + 1);
            let (early, late) = (above.start.0 - span.start.0, span.end.0 - above.end.0);
            let is_call = above.kind == SpanKind::Client;
            // A handler may end a little after its response. A caller that gave up was waiting,
            // although the work outlasted it.
            let outlasts = late > TOLERANCE_MICROS.max(span.micros() / 2);
            span.is_async = record.follows
                || span.kind == SpanKind::Consumer
                || above.kind == SpanKind::Producer
                || (outlasts && !is_call && !above.is_failed && span.kind != SpanKind::Server);
            let is_remote = span.kind == SpanKind::Server || span.service != above.service;
            let should_fit = !span.is_async && !above.is_failed && span.micros() <= above.micros();
            if is_remote && (early > TOLERANCE_MICROS || (should_fit && late > TOLERANCE_MICROS)) {
                span.skew_micros = Some(if early > TOLERANCE_MICROS { -early } else { late });
            }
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
fn find_parent(records: &[Record], index: usize, record: &Record) -> Option<usize> {
    let is_its_client = |other: &Record| other.id == record.id && other.kind == SpanKind::Client;
    let previous = index.checked_sub(1).filter(|it| records.get(*it).is_some_and(is_its_client));
    previous.filter(|_| record.kind == SpanKind::Server).or_else(|| {
        let last = records.partition_point(|other| other.id <= record.parent).checked_sub(1)?;
        (record.parent != 0 && records.get(last)?.id == record.parent).then_some(last)
    })
}

impl<'a> Span<'a> {
    fn new(traces: &'a Traces, record: &Record) -> Self {
        let service = record.service.map(|name| traces.read(name)).filter(|it| !it.is_empty());
        let resource = record.service.map(|_| record.resource).unwrap_or_default();
        Self {
            position: record.position,
            id: record.id,
            service: service.unwrap_or("unknown service"),
            name: traces.read(record.name),
            kind: record.kind,
            start: Micros(record.start),
            end: Micros(record.end),
            is_failed: record.is_failed,
            parent: None,
            children: Vec::new(),
            depth: 0,
            is_orphan: false,
            is_async: false,
            skew_micros: None,
            traces,
            attributes: [record.attributes, resource],
        }
    }

    pub fn micros(&self) -> i64 {
        self.end.0 - self.start.0
    }

    /// Its own attributes and those of its events, then those of its process.
    pub fn list_attributes(&self) -> impl Iterator<Item = (&'a str, &'a str)> + use<'a> {
        let traces = self.traces;
        self.attributes.into_iter().flat_map(move |extent| traces.list_attributes(extent))
    }

    /// The value of the first of `keys` that the span has.
    pub fn find_attribute(&self, keys: &[&str]) -> Option<&'a str> {
        let find = |wanted: &&str| {
            self.list_attributes().find(|(key, value)| key == wanted && !value.is_empty())
        };
        keys.iter().find_map(find).map(|(_, value)| value)
    }

    /// The database, host or service that a client span says it called. A host's name is better
    /// than its product, because metrics use it too and it tells two databases apart.
    pub fn find_peer(&self) -> Option<&'a str> {
        let host = self.find_attribute(&PEER_KEYS);
        let is_name = |host: &&str| {
            *host != "localhost" && !host.starts_with('/') && host.parse::<IpAddr>().is_err()
        };
        host.filter(is_name).or_else(|| self.find_attribute(&SYSTEM_KEYS)).or(host).or_else(|| {
            let (_, rest) = self.find_attribute(&["url.full", "http.url"])?.split_once("://")?;
            rest.split(['/', '?']).next()?.rsplit('@').next()
        })
    }
}
