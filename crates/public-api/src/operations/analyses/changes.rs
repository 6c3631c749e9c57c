//! What changed: the services that stand out, their changes, and leads from metrics and logs.

mod budget;
mod citations;
mod leads;
mod order;
mod scans;
mod services;

pub(in crate::operations) use order::EventOrder;
pub(in crate::operations) use scans::LatestScans;

use crate::context::{Context, non_empty, to_strings};
use crate::operations::results::{LogPattern, TimeRange};
use crate::paging::Pager;
use crate::problem::{Problem, ProblemCode};
use citations::ScanRows;
use leads::{FieldChange, MetricChange, SystemChange, WeakerMetric};
use ledger::model::state::State;
use scan::changes::sort_events;
use serde::{Deserialize, Serialize};
use service_types::changes::{ChangesView, Event, Scan, ScanStatus, ServiceState, ServicesView};
use services::ChangedService;
use utoipa::ToSchema;

const NO_SCAN: &str = "No scan yet. The owner of a metrics or logs stream starts one with \
    run_analysis_queries: `analysis` is `changes`, and `scope` is `incident`.";
const NO_LEADS_YET: &str = "The first look is still running, and has no leads yet.";
/// MCP's default size limit. REST uses the same limit, so that both give the same result.
const DEFAULT_BYTES: usize = 8_000;

#[derive(Deserialize, ToSchema)]
pub(super) struct AnalyzeChanges {
    /// Shows all signals of only this service.
    service: Option<String>,
}

/// Lists are ordered best first, and leave out dismissed leads.
#[derive(Serialize, ToSchema)]
pub(super) struct WhatChanged {
    summary: String,
    /// Such as a callee that was deployed just before the impact.
    second_line: Option<String>,
    /// Latest changes, new logs and moved metrics. Start here.
    order: Option<EventOrder>,
    /// Whether a scan or first look is running. If so, call again.
    pending: bool,
    /// What was checked.
    coverage: String,
    /// What was skipped, and why a scan stopped.
    warnings: Vec<String>,
    /// Cite these in findings.
    evidence: Vec<String>,
    scans: Vec<ChangesScan>,
    /// Those that stand out or had a change near the onset, in the order in which to check them.
    services: Vec<ChangedService>,
    /// Pass it as `cursor` for the other services.
    next_cursor: Option<String>,
    /// If nothing stands out, the services that came nearest. They are not leads.
    within_noise: Vec<ChangedService>,
    changes: Vec<SystemChange>,
    metrics: Vec<MetricChange>,
    /// Series that moved too briefly to be leads.
    weaker: Vec<WeakerMetric>,
    patterns: Vec<LogPattern>,
    fields: Vec<FieldChange>,
    /// How many entries did not fit.
    omitted: Option<usize>,
    /// How to get what did not fit.
    hint: Option<String>,
}

#[derive(Serialize, ToSchema)]
struct ChangesScan {
    evidence: String,
    stream: String,
    window: TimeRange,
    baseline: TimeRange,
    matchers: Option<String>,
    /// Such as `120 of 450`, while it runs.
    progress: Option<String>,
}

pub(super) async fn analyze(
    mut context: Context,
    input: AnalyzeChanges,
) -> Result<WhatChanged, Problem> {
    let scans = if context.holds_credential() {
        LatestScans::wait_for_end(&mut context).await?
    } else {
        LatestScans::load(&context).await?
    };
    let max_bytes = context.pager.requested_bytes.unwrap_or(DEFAULT_BYTES);
    let pager = Pager { max_bytes, ..context.pager };
    let chosen = input.service.map(|name| describe_service(&scans, &name)).transpose()?;
    let simulated = context.warn_of_simulated(&scans.result.evidence);
    let mut changed = describe_all(&context.state, scans);
    changed.warnings.extend(simulated);
    if let Some(service) = chosen {
        changed.keep_only(service);
    } else if pager.is_compact {
        changed.remove_repeats(pager.cursor.is_some());
    }
    changed.fit(pager);
    Ok(changed)
}

fn describe_service(scans: &LatestScans, name: &str) -> Result<ChangedService, Problem> {
    let services = &scans.by_service.services;
    match services.iter().find(|service| service.name == name) {
        Some(service) => Ok(ChangedService::new(service, &scans.view, &scans.rows)),
        None => Err(Problem::new(
            ProblemCode::NotFound,
            format!("the scans have no service \"{name}\""),
            "Leave out `service`, and take a `name` from `services`.",
        )),
    }
}

impl WhatChanged {
    fn keep_only(&mut self, service: ChangedService) {
        self.clear_lists();
        self.services = vec![service];
    }

    fn clear_lists(&mut self) {
        self.order = None;
        self.within_noise.clear();
        self.changes.clear();
        self.metrics.clear();
        self.weaker.clear();
        self.patterns.clear();
        self.fields.clear();
    }

    /// Leaves out what the result or its first page says in another place.
    fn remove_repeats(&mut self, is_later_page: bool) {
        for service in self.services.iter_mut().chain(&mut self.within_noise) {
            service.remove_repeated_signals();
        }
        if is_later_page {
            self.clear_lists();
        }
    }
}

fn describe_all(state: &State, scans: LatestScans) -> WhatChanged {
    let without_scan = if state.is_first_look_running() { NO_LEADS_YET } else { NO_SCAN };
    let summary = scans.summarize(state).unwrap_or_else(|| without_scan.to_owned());
    let second_line = scans.find_second_line(state);
    let order = EventOrder::new(state, &scans);
    let LatestScans { result, view, by_service, rows } = scans;
    let is_shown = |key: &str| !state.is_lead_dismissed(key);
    let mut services = Vec::new();
    let mut within_noise = Vec::new();
    for service in by_service.services.iter().filter(|service| is_shown(&service.key)) {
        match service.state {
            ServiceState::Unchanged => {}
            ServiceState::WithinNoise => {
                within_noise.push(ChangedService::new(service, &view, &rows))
            }
            _ => services.push(ChangedService::new(service, &view, &rows)),
        }
    }
    let changes = list_changes(&view, &by_service, &rows);
    let metrics = view.metrics.into_iter().map(|lead| {
        let cite = rows.cite_metric(&lead);
        MetricChange::new(lead.shift, lead.similar, cite)
    });
    let weaker =
        view.weaker.into_iter().map(|shift| WeakerMetric { name: shift.name, scope: shift.scope });
    let patterns = view.patterns.into_iter().filter_map(|lead| rows.describe_pattern(lead));
    let fields = view.fields.iter().map(|lead| FieldChange::new(lead, rows.cite_field(lead)));
    WhatChanged {
        summary,
        second_line,
        order,
        pending: result.is_pending,
        coverage: result.coverage,
        warnings: result.warnings,
        evidence: to_strings(result.evidence),
        scans: view.scans.into_iter().map(ChangesScan::from).collect(),
        services,
        next_cursor: None,
        within_noise,
        changes,
        metrics: metrics.collect(),
        weaker: weaker.collect(),
        patterns: patterns.collect(),
        fields: fields.collect(),
        omitted: None,
        hint: None,
    }
}

/// The changes that the scans list and those from the logs, the most relevant first.
fn list_changes(
    view: &ChangesView,
    by_service: &ServicesView,
    rows: &ScanRows,
) -> Vec<SystemChange> {
    let mut events: Vec<Event> = view.changes.iter().cloned().map(Event::from).collect();
    let of_services = by_service.services.iter().flat_map(|service| &service.events);
    let all = of_services.chain(&by_service.events);
    events.extend(all.filter(|event| event.is_logged()).cloned());
    if let Some(scan) = view.scans.first() {
        sort_events(&mut events, scan.windows.incident.start);
    }
    let describe = |event: Event| {
        let cite = rows.cite_event(&event);
        SystemChange::new(event, cite)
    };
    events.into_iter().map(describe).collect()
}

impl From<Scan> for ChangesScan {
    fn from(scan: Scan) -> Self {
        Self {
            evidence: scan.evidence.into(),
            stream: scan.stream.to_string(),
            window: scan.windows.incident.into(),
            baseline: scan.windows.baseline.into(),
            matchers: non_empty(&scan.matchers),
            progress: match scan.status {
                ScanStatus::Running { done, total } => Some(format!("{done} of {total}")),
                _ => None,
            },
        }
    }
}
