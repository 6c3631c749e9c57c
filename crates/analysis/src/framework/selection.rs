//! Selects and reads evidence for analyses.

use crate::framework::registry::{BlobContent, refuse};
use evidence::query::dsl::bucket_secs;
use evidence::query::promql::context::has_context;
use evidence::query::{Query, QuerySpec, promql, query_title};
use evidence::reading::{Data, Outcome, Reading, Series, reduce};
use evidence::telemetry::spellings::GroupExporter;
use evidence::time::{Micros, Window, capture_time};
use kafka::reduce_to_measurement;
use ledger::id::EvidenceId;
use ledger::model::state::{Evidence, EvidenceKind, State};
use ledger::rules::{Impact, ImpactTime, milestone_times};
use serde_json::Value;
use service_types::error::ApiError;

/// The query and series count of a PromQL run that returned data. To pass over the derived values
/// of playbooks, take records from [`State::primary_evidence_except_checks`].
pub fn query_of(record: &Evidence) -> Option<(&Query, u64)> {
    let run = record.run()?;
    let answered = run.answer()?;
    let has_data = matches!(answered.summary.outcome, Outcome::Value | Outcome::Zero)
        && answered.raw.is_some();
    (run.query.ask.is_promql() && has_data).then_some((&run.query, answered.summary.series))
}

/// Whether the evidence maps brokers to addresses. A snapshot of consumer groups does so only for its
/// own page, since it is large and measures something else.
pub fn is_broker_info(record: &Evidence) -> bool {
    const METRIC: &str = "kafka_broker_info";
    query_of(record).map(|(query, _)| query.ask.text()).is_some_and(|text| {
        text.contains(METRIC)
            && !text.contains(GroupExporter::STANDARD.members)
            && promql::metric_names(text).iter().any(|name| name.ends_with(METRIC))
    })
}

/// Parses all series without a limit: a large cluster has tens of thousands, one per partition.
pub fn series_of(blob: BlobContent<'_>) -> Option<(Query, Vec<Series>)> {
    let (query, reading) = blob.response()?;
    let Data::Series { series } = reading.data else { return None };
    Some((query.clone(), series))
}

/// Removes the series that an analysis adds to its queries as context, such as sample times and
/// baselines.
pub fn drop_context_series((query, mut reading): (&Query, Reading)) -> (&Query, Reading) {
    if has_context(query.ask.text()) {
        reduce_for_chart(&mut reading, query);
    }
    (query, reading)
}

/// Drops context series, and counts partition leaders per broker.
pub fn reduce_for_chart(reading: &mut Reading, query: &Query) {
    reduce_to_measurement(reading, query.ask.text());
}

/// The query's step in seconds, if it is fixed.
pub fn step_of(query: &Query) -> Option<u32> {
    match &query.ask {
        QuerySpec::PromqlRange { step_secs, .. } => Some(*step_secs),
        QuerySpec::QueryDsl { text, .. } => bucket_secs(text),
        _ => None,
    }
}

/// If a search returns documents beside its aggregations, a citation means a document.
pub fn may_have_hits(spec: &QuerySpec) -> bool {
    let QuerySpec::QueryDsl { text, .. } = spec else { return false };
    let body: Option<Value> = serde_json::from_str(text).ok();
    body.and_then(|body| body.get("size")?.as_u64()) != Some(0)
}

/// The capture time that was given with the upload or set later.
pub fn captured_at(state: &State, record: &Evidence) -> Option<Micros> {
    let EvidenceKind::Material { title, .. } = &record.what else { return None };
    state.capture_time(record.id).or_else(|| capture_time::parse(title))
}

/// Clips series to a window.
pub fn within(series: &[Series], window: Window) -> Vec<Series> {
    let part = |one: &Series| Series {
        points: reduce::within(&one.points, window).to_vec(),
        labels: one.labels.clone(),
        ..*one
    };
    series.iter().map(part).collect()
}

/// From the start of the impact to its end, or else until the incident was mitigated or resolved. An
/// unknown end is open; `None` if both are unknown.
pub fn find_impact(state: &State) -> Option<Window> {
    let (impact, [.., mitigated, resolved]) = (Impact::of(state), milestone_times(state));
    let start = impact.start.map(ImpactTime::at);
    let end = impact.end.map(ImpactTime::at).or(mitigated.at).or(resolved.at);
    start.or(end)?;
    Window::new(start.unwrap_or(Micros(0)), end.unwrap_or(Micros(i64::MAX)))
}

/// Keeps the times during the impact and returns `true`, unless there are none.
pub fn keep_within(times: &mut Vec<Micros>, impact: Option<Window>) -> bool {
    let is_within =
        |at: &Micros| impact.is_some_and(|impact| (impact.start..=impact.end).contains(at));
    let has_any = times.iter().any(is_within);
    if has_any {
        times.retain(is_within);
    }
    has_any
}

/// The label of a piece of evidence in a selection list.
pub fn format_label(record: &Evidence) -> String {
    match &record.what {
        EvidenceKind::Material { title, .. } => format!("{}: {title}", record.id),
        EvidenceKind::Run(run) => {
            let query = &run.query;
            let text = query_title(&query.ask);
            let when = if query.ask.is_tool_call() {
                record.executed_at().unwrap_or(record.recorded.at).short()
            } else if query.window.secs() == 0 {
                query.window.end.short()
            } else {
                query.window.text()
            };
            format!("{}, {when}: {text}", record.id)
        }
    }
}

/// Parses a URL parameter; `None` if it is empty.
pub fn parse_evidence_id(text: &str, page: &str) -> Result<Option<EvidenceId>, ApiError> {
    match text.trim() {
        "" => Ok(None),
        text => {
            let why = || format!("\"{text}\" is not an evidence ID (example: E-17)");
            text.parse().map(Some).map_err(|_| invalid_parameter("the evidence", page, &why()))
        }
    }
}

/// The error for an invalid URL parameter of an analysis page.
pub fn invalid_parameter(what: &str, page: &str, why: &str) -> ApiError {
    refuse(format!("read {what} of the {page} page"), why, "Change the selection.")
}
