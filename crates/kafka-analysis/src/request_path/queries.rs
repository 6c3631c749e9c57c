//! Queues the queries of the request path.

use super::runs::BASELINE;
use crate::clusters::check_one_cluster;
use crate::list_metric_names;
use analysis::framework::metric_lookup::{QUERY_METRICS, parse_matchers};
use analysis::framework::registry::{Lookup, Source, refuse};
use evidence::reading::Reason;
use evidence::telemetry::kafka_requests::REQUESTS;
use evidence::time::Window;
use kafka::RequestSelection;
use ledger::id::{EvidenceId, StreamKey};
use ledger::model::state::State;
use ledger::rules::kafka_defaults::{KafkaPage, choose_filter, choose_requests};
use service_types::changes::Windows;
use service_types::error::ApiError;
use service_types::records::{QueueMapQueryForm, QueueMapSubmission, RunStarted};

const WINDOW_NAMES: [&str; 2] = ["incident", "healthy"];

/// Compares the windows for the incident's cluster, with the request type that its alert names.
pub fn build_default_form(state: &State, stream: StreamKey, windows: Windows) -> QueueMapQueryForm {
    QueueMapQueryForm {
        stream,
        from: windows.incident.start.rfc3339(),
        to: windows.incident.end.rfc3339(),
        healthy_from: windows.baseline.start.rfc3339(),
        healthy_to: windows.baseline.end.rfc3339(),
        only: choose_filter(state, KafkaPage::RequestPath),
        requests: choose_requests(state),
    }
}

/// Queues a query for each window and returns them, the incident first. Also queues a query that
/// lists the scrapes around the incident.
pub async fn run_queries(
    source: &dyn Source,
    form: &QueueMapQueryForm,
) -> Result<Vec<RunStarted>, ApiError> {
    let (incident, healthy) = parse_windows(source, form)?;
    let lookup = Lookup { matchers: parse_matchers(&form.only)?, window: incident };
    let selection = select_metrics(source, lookup, form).await?;
    let max_points = source.max_points()?;
    let mut runs =
        vec![source.submit("incident", selection.build_query(incident, max_points)).await?];
    if let Some(healthy) = healthy {
        runs.push(source.submit(BASELINE, selection.build_query(healthy, max_points)).await?);
    }
    // The wider window only improves a suggestion, so it is skipped where the source's policy
    // forbids it.
    let scrapes = selection.build_scrapes_query(incident, max_points);
    if runs.first().and_then(find_queued).is_some() && source.permits(&scrapes) {
        source.submit("scrapes", scrapes).await?;
    }
    Ok(runs)
}

fn parse_windows(
    source: &dyn Source,
    form: &QueueMapQueryForm,
) -> Result<(Window, Option<Window>), ApiError> {
    let parse =
        |from: &str, to: &str| source.resolve_promql("up", from, to, "").map(|query| query.window);
    let healthy = match [&form.healthy_from, &form.healthy_to].map(|end| end.trim().is_empty()) {
        [true, true] => None,
        [false, false] => Some(parse(&form.healthy_from, &form.healthy_to)?),
        _ => {
            return Err(refuse(
                QUERY_METRICS,
                "the healthy window has only one end",
                "Enter both its start and its end, or neither.",
            ));
        }
    };
    Ok((parse(&form.from, &form.to)?, healthy))
}

async fn select_metrics(
    source: &dyn Source,
    lookup: Lookup<'_>,
    form: &QueueMapQueryForm,
) -> Result<RequestSelection, ApiError> {
    let names = list_metric_names(source, lookup).await?;
    let requests = if form.requests.is_empty() {
        REQUESTS.to_vec()
    } else {
        form.requests.iter().map(String::as_str).collect()
    };
    let selection = RequestSelection::new(&names, &requests, lookup.matchers).ok_or_else(|| {
        refuse(
            QUERY_METRICS,
            format!("{} has no request timers (such as kafka_network_requestmetrics_localtimems), idle times or queue lengths", source.name()),
            "Export them with the rules on this page, or write the query by hand in the stream.",
        )
    })?;
    check_one_cluster(source, lookup, &[selection.main_metric().to_owned()]).await?;
    Ok(selection)
}

/// The status of each window that [`run_queries`] returned.
pub fn describe_runs(runs: &[RunStarted]) -> QueueMapSubmission {
    let describe = |(name, run): (&str, &RunStarted)| match run {
        RunStarted::InLine { evidence, query } => {
            format!("The {name} window is queued as {evidence}: {}.", query.window.text())
        }
        RunStarted::NotSent { reason, .. } => {
            format!("The {name} window was not queried: {}. {}", reason.what, reason.todo)
        }
    };
    QueueMapSubmission {
        said: WINDOW_NAMES.into_iter().zip(runs).map(describe).collect(),
        of: runs.first().and_then(find_queued),
        healthy: runs.get(1).and_then(find_queued),
    }
}

/// If a window was refused, replaces the runs with one refusal that describes them all.
pub(super) fn merge_refusals(runs: Vec<RunStarted>) -> Vec<RunStarted> {
    let Some(RunStarted::NotSent { reason, .. }) =
        runs.iter().find(|run| find_queued(run).is_none())
    else {
        return runs;
    };
    let (what, hint) = (describe_runs(&runs).said.join(" "), "Shorten the window.".to_owned());
    let reason = Reason { code: reason.code.clone(), what, detail: String::new(), todo: hint };
    vec![RunStarted::NotSent { reason, offers: Vec::new() }]
}

fn find_queued(run: &RunStarted) -> Option<EvidenceId> {
    if let RunStarted::InLine { evidence, .. } = run { Some(*evidence) } else { None }
}
