//! What the latest comparison of each source adds to "What changed".

#[cfg(test)]
mod tests;

use super::calls::Target;
use super::compare::Row;
use super::dataset::Dataset;
use super::find_windows;
use super::headline::describe_change;
use super::overview::Selection;
use super::scope::{Boundary, NOT_NARROWED};
use super::signals::list_signals;
use analysis::framework::registry::{Builder, Context, Shared};
use ledger::model::state::{Evidence, Progress, Run, State};
use service_types::changes::{Comparison, Instance, ScanStatus, Signal, Windows};
use service_types::error::ApiError;
use service_types::traces::{Change, NAME};
use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

/// Comparisons with conditions of their own are not scans.
const SCAN_TEXT: &str = "*";

#[derive(Default)]
pub(crate) struct TraceScans {
    pub comparisons: Vec<Comparison>,
    pub signals: Vec<Signal>,
    pub instances: Vec<Instance>,
    /// By source, why its scan says nothing about the scope.
    pub gaps: BTreeMap<String, String>,
    calls_outside: BTreeMap<String, String>,
}

/// What one scan found.
#[derive(Clone)]
struct Outcome {
    status: ScanStatus,
    coverage: String,
    signals: Vec<Signal>,
    instances: Vec<Instance>,
    boundary: Boundary,
}

/// By the name or address of each callee outside the scope of the latest scans of traces, its caller.
///
/// # Errors
/// If a stored scan cannot be read.
pub async fn list_traced_calls(
    context: &dyn Context,
) -> Result<BTreeMap<String, String>, ApiError> {
    Ok(list_scans(context).await?.calls_outside)
}

/// One for each source, the newest first.
pub(crate) fn list_latest_scans(state: &State) -> Vec<(&Evidence, &Run)> {
    let mut scans: Vec<(&Evidence, &Run)> = Vec::new();
    for record in state.evidence.values().rev() {
        let Some(run) = record.run() else { continue };
        let is_scan =
            run.query.ask.text() == SCAN_TEXT && !matches!(find_windows(&run.query), Ok(None));
        let is_replaced = scans.iter().any(|(_, newer)| newer.source == run.source);
        if is_scan && !is_replaced && !state.is_retracted(record.id) {
            scans.push((record.as_ref(), run));
        }
    }
    scans
}

pub(crate) async fn list_scans(context: &dyn Context) -> Result<TraceScans, ApiError> {
    let state = context.evidence().state();
    let mut scans = TraceScans::default();
    for (record, run) in list_latest_scans(state) {
        let (windows, outcome) = match find_windows(&run.query) {
            Ok(Some(windows)) => (windows, read_outcome(context, record, run).await?),
            _ => {
                // The scan is listed with an empty baseline, and the other scans are unaffected.
                let incident = run.query.window;
                let mut baseline = incident;
                baseline.end = incident.start;
                (Windows { baseline, incident }, Outcome::stopped("its baseline cannot be read"))
            }
        };
        scans.signals.extend(outcome.signals);
        scans.instances.extend(outcome.instances);
        scans.calls_outside.extend(outcome.boundary.calls);
        if outcome.boundary.is_unknown {
            scans.gaps.insert(run.source.clone(), NOT_NARROWED.to_owned());
        }
        scans.comparisons.push(Comparison {
            evidence: record.id,
            stream: record.stream.clone(),
            source: run.source.clone(),
            windows,
            status: outcome.status,
            coverage: outcome.coverage,
        });
    }
    Ok(scans)
}

async fn read_outcome(
    context: &dyn Context,
    record: &Evidence,
    run: &Run,
) -> Result<Outcome, ApiError> {
    let failure = record.summary().and_then(|summary| summary.reason.as_ref());
    match (&run.progress, failure) {
        (Progress::Pending, _) => Ok(Outcome::empty(ScanStatus::Running { done: 0, total: 0 })),
        (Progress::Ended { why, .. }, _) => Ok(Outcome::stopped(why)),
        (_, Some(reason)) => Ok(Outcome::stopped(&reason.what)),
        (_, None) => match compare_once(context, record).await {
            Err(ApiError::Missing) => Ok(Outcome::stopped("its result is redacted")),
            outcome => outcome,
        },
    }
}

/// Parsing the stored traces takes far longer than the rest of a page, and their outcome never
/// changes. It is therefore cached with the state in which the search was submitted, which later
/// events leave alone. That state has no traces yet, so the cache holds a cell that is filled here.
async fn compare_once(context: &dyn Context, record: &Evidence) -> Result<Outcome, ApiError> {
    let create_cell: Builder =
        Box::new(|_| Box::pin(async { Ok(Arc::new(OnceLock::<Outcome>::new()) as Shared) }));
    let key = format!("{NAME} scan {}", record.id);
    let cached = context.recall(key, record.recorded.seq, create_cell).await?;
    let cell: Arc<OnceLock<Outcome>> = cached.downcast().map_err(|_| ApiError::Missing)?;
    let store = context.evidence();
    store.state().find_blob(record.id).ok_or(ApiError::Missing)?;
    if let Some(outcome) = cell.get() {
        return Ok(outcome.clone());
    }
    let dataset = Dataset::load(store, record.id).await?;
    let outcome = store.compute(move || Outcome::compare(&dataset)).await?;
    Ok(cell.get_or_init(|| outcome).clone())
}

impl Outcome {
    fn empty(status: ScanStatus) -> Self {
        Self {
            status,
            coverage: String::new(),
            signals: Vec::new(),
            instances: Vec::new(),
            boundary: Boundary::default(),
        }
    }

    fn stopped(why: &str) -> Self {
        Self::empty(ScanStatus::Stopped(why.to_owned()))
    }

    /// A search that stopped early keeps the signals of the traces that it has.
    fn compare(dataset: &Dataset) -> Self {
        let comparison = Selection::of(dataset).compare(dataset, None);
        let is_inside = |service: &String| !dataset.boundary.outsiders.contains(service);
        // A database has no spans of its own, so it belongs to whoever calls it.
        let concerns_scope = |row: &&Row| {
            let is_peer = matches!(row.target, Target::External | Target::Database);
            row.callers.iter().any(|caller| is_inside(&caller.service))
                || is_inside(&row.service) && (!is_peer || row.callers.is_empty())
        };
        let rows: Vec<_> = comparison.ranking.rows.iter().filter(concerns_scope).collect();
        let has_enough_data = comparison.ranking.has_enough_data;
        let mut outcome = match &dataset.traces.report.stopped {
            Some(why) => Self::stopped(why),
            None if has_enough_data => Self::empty(ScanStatus::Complete),
            None => Self::stopped("it found too few traces to compare"),
        };
        // An unconfirmed slowdown may get no row on the page, so the coverage names it.
        let unconfirmed =
            rows.first().copied().filter(|row| row.operation.change == Some(Change::Unconfirmed));
        let mut sentences = vec![comparison.coverage];
        sentences.extend(comparison.warnings);
        sentences.extend(unconfirmed.and_then(describe_change));
        outcome.coverage = sentences.join(" ");
        if has_enough_data {
            outcome.signals = rows.iter().flat_map(|row| list_signals(dataset.id, row)).collect();
            outcome.instances = comparison.ranking.instances;
            outcome.signals.retain(|signal| is_inside(&signal.service));
            outcome.instances.retain(|instance| is_inside(&instance.service));
        }
        outcome.boundary = dataset.boundary.clone();
        outcome
    }
}
