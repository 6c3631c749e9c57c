//! Traces in the JSON of OpenTelemetry, Jaeger, Zipkin or Tempo.

use super::Reader;
use crate::files::report::{Content, Present, Section, row};
use crate::files::spans::read_traces;
use crate::files::spans::timeline::is_unfinished;
use crate::input::{Input, Sample};
use evidence::display::{format_count, format_grouped};
use evidence::time::{Micros, Window};
use evidence::traces::{is_trace_json, resembles_traces};
use serde::Serialize;
use service_types::traces::NAME;
use std::collections::BTreeMap;
use std::io;

/// Limits the size of the file's page.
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

#[derive(Debug, Default, Serialize)]
struct Service {
    name: String,
    spans: usize,
    failed: usize,
}

/// A warning for a file that this reader cannot read, although it seems to list traces.
pub(super) fn describe_other_format(sample: &Sample<'_>) -> Option<String> {
    let text = "This looks like traces in a format that Inquest does not read. It reads whole \
        traces as OTLP JSON, as Zipkin v2 JSON, or as downloaded from Jaeger or Tempo.";
    resembles_traces(sample.text).then(|| text.to_owned())
}

fn read(input: &mut Input<'_>) -> io::Result<Option<Content>> {
    let traces = read_traces(input)?;
    input.warnings.extend(traces.missing.iter().chain(&traces.warnings).cloned());
    let Some(window) = traces.find_window() else { return Ok(None) };
    let (mut count, mut partial_traces, mut unfinished_spans) = (0, 0, 0);
    let mut services: BTreeMap<&str, Service> = BTreeMap::new();
    for trace in traces.iter() {
        count += 1;
        partial_traces += usize::from(trace.spans.iter().any(|span| span.is_orphan));
        for span in &trace.spans {
            let service = services.entry(span.service).or_default();
            service.spans += 1;
            service.failed += usize::from(span.is_failed);
            unfinished_spans += usize::from(is_unfinished(span));
        }
    }
    if partial_traces > 0 {
        let traces = format_count(partial_traces, "partial trace");
        input.warn(&format!("Found {traces}, with a missing parent or a cycle."));
    }
    if unfinished_spans > 0 {
        let spans = format_count(unfinished_spans, "span");
        input.warn(&format!("Found {spans} of unknown duration, without a recorded end."));
    }
    let mut services: Vec<_> = (services.into_iter())
        .map(|(name, service)| Service { name: name.to_owned(), ..service })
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
        let rows =
            self.services.iter().map(|service| row![service.name, service.spans, service.failed]);
        vec![Section::table("Services", ["Service", "Spans", "Failed"], rows)]
    }
}
