//! Traces in the JSON of OpenTelemetry, Jaeger, Zipkin or Tempo.

use super::Reader;
use crate::input::Input;
use crate::report::{Content, Present, Section, row};
use crate::traces::read_traces;
use api::traces::NAME;
use evidence::display::{format_count, format_grouped};
use evidence::time::{Micros, Window};
use evidence::traces::is_trace_json;
use serde::Serialize;
use std::collections::BTreeMap;
use std::io;

const MAX_SERVICES: usize = 200;

pub(crate) const READER: Reader = Reader {
    page: Some(("Traces", "analyses/traces?evidence=")),
    ..Reader::new(NAME, "Traces", |sample| is_trace_json(sample.text), read)
};

#[derive(Debug, Serialize)]
struct TraceFile {
    traces: usize,
    spans: usize,
    /// Those with a span whose parent is missing, or with a cycle.
    partial_traces: usize,
    window: Window,
    /// Those with the most spans.
    services: Vec<Service>,
}

#[derive(Debug, Serialize)]
struct Service {
    name: String,
    spans: usize,
    failed: usize,
}

fn read(input: &mut Input<'_>) -> io::Result<Option<Content>> {
    let traces = read_traces(input)?;
    input.warnings.extend(traces.missing.iter().cloned());
    let Some(window) = traces.find_window() else { return Ok(None) };
    let (mut count, mut partial_traces) = (0, 0);
    let mut services: BTreeMap<&str, (usize, usize)> = BTreeMap::new();
    for trace in traces.iter() {
        count += 1;
        partial_traces += usize::from(trace.spans.iter().any(|span| span.is_orphan));
        for span in &trace.spans {
            let (spans, failed) = services.entry(span.service).or_default();
            *spans += 1;
            *failed += usize::from(span.is_failed);
        }
    }
    if partial_traces > 0 {
        let traces = format_count(partial_traces, "partial trace");
        input.warn(&format!("Found {traces}, with a missing parent or a cycle."));
    }
    let mut services: Vec<_> = (services.into_iter())
        .map(|(name, (spans, failed))| Service { name: name.to_owned(), spans, failed })
        .collect();
    services.sort_by_key(|service| std::cmp::Reverse(service.spans));
    services.truncate(MAX_SERVICES);
    let spans = traces.count_spans();
    Ok(Some(Content::new(TraceFile { traces: count, spans, partial_traces, window, services })))
}

impl Present for TraceFile {
    fn summarize(&self) -> String {
        let count = |count: usize, noun| format_count(format_grouped(count as u64), noun);
        let (traces, spans) = (count(self.traces, "trace"), count(self.spans, "span"));
        format!("{traces} with {spans}, {}.", self.window.text())
    }

    fn last_time(&self) -> Option<Micros> {
        Some(self.window.end)
    }

    fn build_sections(&self) -> Vec<Section<'_>> {
        let rows = self.services.iter().map(|it| row![it.name, it.spans, it.failed]);
        vec![Section::table("Services", ["Service", "Spans", "Failed"], rows)]
    }
}
