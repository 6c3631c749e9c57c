//! Selects the traces of a window and of a baseline, and describes their comparison.

use super::calls::{Collector, Side, Sides};
use super::compare::{Ranking, compare};
use super::dataset::Dataset;
use super::explanation::Explanation;
use super::headline::write_headline;
use super::scatter::{TraceSummary, draw_scatter};
use analysis::framework::selection::invalid_parameter;
use evidence::display::{format_count, format_grouped};
use evidence::time::{Micros, TimeContext, Window};
use evidence::traces::{Search, Trace, Traces};
use file_readers::files::spans::timeline::is_unfinished;
use file_readers::files::spans::timing::{is_entry, to_ms};
use service_types::analyses::Params;
use service_types::changes::Windows;
use service_types::error::ApiError;
use service_types::traces::{NAME, Overview, TraceRow};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// These limit the size of a page: the slowest traces, and the names that the filter suggests.
const MAX_TRACE_ROWS: usize = 50;
const MAX_SERVICE_NAMES: usize = 100;
const MAX_OPERATION_NAMES: usize = 2_000;
/// A time without a date may lie this long after the last trace, instead of on the day before.
const LATE_TIME_SECS: i64 = 3_600;

pub(super) struct Selection {
    windows: Windows,
    /// Applies to both sides.
    filter: Search,
    /// Whether the windows are just the two halves of the traces, because nothing gave an onset.
    is_halved: bool,
}

pub(super) struct Comparison {
    pub overview: Overview,
    pub ranking: Ranking,
    pub headline: String,
    pub coverage: String,
    pub warnings: Vec<String>,
}

/// What is kept of the traces, which are read one at a time.
#[derive(Default)]
struct Survey<'a> {
    calls: Collector<'a>,
    /// The operations of each service, whether or not they pass the filter.
    names: BTreeMap<&'a str, BTreeSet<&'a str>>,
    /// All that pass the filter, on either side or neither.
    summaries: Vec<TraceSummary>,
    partial_traces: usize,
    unfinished_spans: usize,
    /// The health checks and scrapes that were left out of either side.
    probes: usize,
}

impl Selection {
    pub fn of(dataset: &Dataset) -> Self {
        let windows = dataset.windows.unwrap_or_else(|| dataset.halve());
        Self { windows, filter: Search::default(), is_halved: dataset.windows.is_none() }
    }

    /// Applies the page's parameters. `healthy` is other evidence that serves as the baseline.
    pub fn resolve(
        dataset: &Dataset,
        healthy: Option<&Dataset>,
        params: &Params,
        times: &TimeContext,
    ) -> Result<Self, ApiError> {
        let Self { mut windows, mut filter, mut is_halved } = Self::of(dataset);
        if let Some(healthy) = healthy {
            windows = Windows { baseline: healthy.extent, incident: dataset.extent };
            is_halved = false;
        }
        let parse = |names: [&str; 2], extent: Window| -> Result<Option<Window>, ApiError> {
            let [from, to] = names.map(|name| params.get(name));
            let or_default = |text: &str, at: Micros| {
                if text.trim().is_empty() { at.rfc3339() } else { text.to_owned() }
            };
            if from.trim().is_empty() && to.trim().is_empty() {
                return Ok(None);
            }
            let times = times.clone().with_latest(extent.end.plus_secs(LATE_TIME_SECS));
            Ok(Some(
                times
                    .parse_window(&or_default(&from, extent.start), &or_default(&to, extent.end))?,
            ))
        };
        if let Some(incident) = parse(["window_from", "window_to"], dataset.extent)? {
            if is_halved {
                // The baseline is then all that precedes the window, or else all that follows it.
                is_halved = false;
                let is_first = incident.start <= dataset.extent.start;
                windows.baseline.end = if is_first { dataset.extent.end } else { incident.start };
            }
            windows.incident = incident;
        }
        let baseline = parse(["healthy_from", "healthy_to"], healthy.unwrap_or(dataset).extent)?;
        windows.baseline = baseline.unwrap_or(windows.baseline);
        for name in ["service", "operation", "min", "error"] {
            let value = params.get(name);
            if !value.trim().is_empty() {
                let set = filter.set(name, value.trim());
                set.map_err(|why| invalid_parameter("the filter", NAME, &why))?;
            }
        }
        Ok(Self { windows, filter, is_halved: is_halved && baseline.is_none() })
    }

    /// A trace belongs to the window in which its root starts, and never to both sides.
    pub fn compare(&self, dataset: &Dataset, healthy: Option<&Dataset>) -> Comparison {
        let survey = self.survey(dataset, healthy);
        let coverage = self.describe_coverage(&survey, dataset, healthy);
        let Survey { calls, names, mut summaries, unfinished_spans, .. } = survey;
        let counts = [calls.traces.baseline, calls.traces.window];
        let evidence = Sides { baseline: healthy.unwrap_or(dataset).id, window: dataset.id };
        let ranking = compare(calls, evidence);
        let mut warnings: Vec<String> =
            healthy.into_iter().chain([dataset]).flat_map(Dataset::list_warnings).collect();
        if self.is_halved && ranking.has_enough_data {
            let text = "The onset is not within these traces, so their second half is compared with the first.";
            warnings.push(text.to_owned());
        }
        if unfinished_spans > 0 {
            warnings.push(format!(
                "No end was recorded for {}. The times leave out what depends on one.",
                format_count(format_grouped(unfinished_spans as u64), "span")
            ));
        }
        warnings.extend(ranking.warnings.iter().cloned());
        let scatter = draw_scatter(&summaries, dataset.extent);
        summaries.retain(|trace| contains(self.windows.incident, trace.start));
        let overview = Overview {
            windows: self.windows,
            counts,
            failed: summaries.iter().filter(|trace| trace.is_failed).count(),
            names: limit_names(names),
            scatter,
            operations: ranking.rows.iter().map(|row| row.operation.clone()).collect(),
            traces: list_slowest(&dataset.traces, summaries),
        };
        Comparison { overview, headline: write_headline(&ranking), ranking, coverage, warnings }
    }

    fn survey<'a>(&self, dataset: &'a Dataset, healthy: Option<&'a Dataset>) -> Survey<'a> {
        let Windows { baseline, incident } = self.windows;
        let mut survey = Survey::default();
        // Someone who names an operation or an attribute may be asking for a health check.
        let is_specific =
            |search: &Search| search.operation.is_some() || !search.attributes.is_empty();
        let keeps_probes = is_specific(&dataset.search) || is_specific(&self.filter);
        let is_left_out = |trace: &Trace<'_>| !keeps_probes && trace.root().is_probe();
        for trace in dataset.traces.iter() {
            for span in trace.spans.iter().filter(|span| is_entry(&trace, span)) {
                survey.names.entry(span.service).or_default().insert(span.name);
            }
            if !self.filter.matches(&trace) {
                continue;
            }
            let is_in_window = contains(incident, trace.root().start);
            let is_in_baseline = healthy.is_none() && contains(baseline, trace.root().start);
            if is_left_out(&trace) {
                survey.probes += usize::from(is_in_window || is_in_baseline);
                continue;
            }
            survey.summaries.push(TraceSummary::new(&trace));
            if is_in_window {
                survey.add(Side::Window, &trace);
            } else if is_in_baseline {
                survey.add(Side::Baseline, &trace);
            }
        }
        for trace in healthy.into_iter().flat_map(|healthy| healthy.traces.iter()) {
            if !self.filter.matches(&trace) || !contains(baseline, trace.root().start) {
                continue;
            }
            if is_left_out(&trace) {
                survey.probes += 1;
            } else {
                survey.add(Side::Baseline, &trace);
            }
        }
        survey
    }

    fn describe_coverage(
        &self,
        survey: &Survey<'_>,
        dataset: &Dataset,
        healthy: Option<&Dataset>,
    ) -> String {
        let counts = survey.calls.traces.map(|count| format_grouped(*count as u64));
        let mut sentences = vec![format!(
            "{} of {} against {} of {}.",
            format_count(counts.window, "trace"),
            self.windows.incident.text(),
            counts.baseline,
            self.windows.baseline.text()
        )];
        let mut datasets = healthy.into_iter().chain([dataset]);
        sentences.extend(datasets.find_map(|dataset| dataset.traces.describe_sample()));
        for search in [&dataset.search, &self.filter] {
            if *search != Search::default() {
                sentences.push(format!("Only traces with {search}."));
            }
        }
        if survey.probes > 0 {
            let traces = format_count(format_grouped(survey.probes as u64), "trace");
            sentences.push(format!("Left out {traces} of health checks and scrapes."));
        }
        if survey.partial_traces > 0 {
            let traces = format_count(survey.partial_traces, "trace");
            sentences.push(format!("Spans are missing from {traces}."));
        }
        sentences.join(" ")
    }
}

impl<'a> Survey<'a> {
    fn add(&mut self, side: Side, trace: &Trace<'a>) {
        self.calls.add_trace(side, trace);
        self.partial_traces += usize::from(trace.spans.iter().any(|span| span.is_orphan));
        self.unfinished_spans += trace.spans.iter().filter(|span| is_unfinished(span)).count();
    }
}

fn contains(window: Window, at: Micros) -> bool {
    (window.start..window.end).contains(&at)
}

fn limit_names(names: BTreeMap<&str, BTreeSet<&str>>) -> Vec<(String, Vec<String>)> {
    let per_service = MAX_OPERATION_NAMES / names.len().clamp(1, MAX_SERVICE_NAMES);
    let to_owned = |(service, operations): (&str, BTreeSet<&str>)| {
        (service.to_owned(), operations.into_iter().take(per_service).map(str::to_owned).collect())
    };
    names.into_iter().take(MAX_SERVICE_NAMES).map(to_owned).collect()
}

fn list_slowest(traces: &Traces, mut summaries: Vec<TraceSummary>) -> Vec<TraceRow> {
    summaries.sort_by_key(|summary| Reverse(summary.micros));
    let to_row = |summary: TraceSummary| {
        let trace = traces.find(summary.id)?;
        let root = trace.root();
        let explanation = Explanation::new(&trace);
        let main_part = explanation.parts.first().map(|part| explanation.label_part(part));
        Some(TraceRow {
            row: root.position,
            at: root.start,
            service: root.service.to_owned(),
            name: root.name.to_owned(),
            duration_ms: to_ms(summary.micros?),
            is_failed: summary.is_failed,
            main_part: main_part.unwrap_or_default(),
            spans: trace.spans.len(),
        })
    };
    summaries.into_iter().take(MAX_TRACE_ROWS).filter_map(to_row).collect()
}
