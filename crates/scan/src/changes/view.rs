//! Combines the latest scan of each source with the timeline.

mod commits;
mod drafts;
pub(super) mod health;
mod origin;
mod timeline;

pub use commits::write_commit_search;

use super::fetch::report::Report;
use super::fetch::request::{ScanRequest, suggest_matchers};
use super::find::events::sort_events;
use super::find::{cluster, logs};
use super::relate::services::{Findings, Hosts, Times};
use super::relate::{self, Origin, Viewpoint};
use super::word::log_sentence::name_pattern;
use super::{EarlierSearch, Specialist};
use analysis::framework::registry::Context;
use analysis::framework::scan_scope::choose_default;
use evidence::query::code::quote;
use evidence::secrets::mask_in_place;
use ledger::model::state::{Evidence, Progress, State};
use log_explorer::kubernetes::load_cluster_lines;
use serde::Serialize;
use service_types::changes::{
    ChangesView, Event, Instance, InterpretationSummary, MetricLead, PatternLead, Scan, ScanKind,
    ScanStatus, ServicesView, Signal, Target, Windows,
};
use service_types::error::ApiError;
use std::collections::{BTreeMap, BTreeSet};

/// The JSON of this struct can be deserialized as either of its two views.
#[derive(Serialize)]
pub(super) struct Details {
    #[serde(flatten)]
    pub leads: ChangesView,
    #[serde(flatten)]
    pub services: ServicesView,
}

/// What the scans contribute to the rows of services.
#[derive(Default)]
struct Collected {
    signals: Vec<Signal>,
    events: Vec<Event>,
    instances: Vec<Instance>,
    interpretations: Vec<InterpretationSummary>,
    origin: Option<Origin>,
    gaps: BTreeMap<String, String>,
}

pub(super) async fn build(
    context: &dyn Context,
    specialist: &dyn Specialist,
) -> Result<Details, ApiError> {
    let state = context.evidence().state();
    let (default_matchers, narrower_matchers) = suggest_matchers(state);
    let default_windows = Some(choose_default(state, context.now()));
    let mut view = ChangesView {
        default_windows,
        default_matchers,
        narrower_matchers,
        ..ChangesView::default()
    };
    let mut scans = list_latest_scans(state);
    let mut found = Collected::default();
    let mut abnormal = Vec::new();
    // The metrics come first, since they say which service a host belongs to.
    for scan in scans.iter_mut().filter(|scan| scan.kind == ScanKind::Metrics) {
        add_metric_leads(context, scan, &mut view, &mut found, &mut abnormal).await?;
    }
    view.metrics.sort_by(|left, right| right.shift.score.total_cmp(&left.shift.score));
    let mut messages = logs::Messages::default();
    let hosts = Hosts::new(&found.instances, &found.signals);
    for scan in scans.iter_mut().filter(|scan| scan.kind == ScanKind::Logs) {
        let lines = load_cluster_lines(context.evidence(), scan.evidence).await;
        let settings =
            logs::add_leads(context, scan, &lines, &mut view, &mut messages, &found.instances)
                .await?;
        found.events.extend(settings);
        cluster::add_changes(&lines, scan, &found.instances, &mut found.events);
        if !matches!(scan.status, ScanStatus::Stopped(_)) {
            found.gaps.extend(lines.scope.describe_gap().map(|gap| (scan.source.clone(), gap)));
        }
    }
    logs::add_gaps(state, &scans, &mut found.gaps);
    let traces = crate::traces::list_scans(context).await?;
    found.gaps.extend(traces.gaps);
    found.signals.extend(traces.signals);
    found.instances.extend(traces.instances);
    // A sentence can quote a span's error message, or a label that holds a URL.
    found.signals.iter_mut().for_each(|signal| mask_in_place(&mut signal.text));
    found.signals.iter_mut().for_each(|signal| hosts.resolve_signal(signal));
    found.origin = origin::load(context, &scans).await?;
    view.scans = scans;
    let earlier = found.origin.iter_mut().flat_map(|origin| &mut origin.events);
    found.events.iter_mut().chain(earlier).for_each(|event| hosts.resolve_event(event));
    found.instances.iter_mut().for_each(|instance| hosts.resolve_instance(instance));

    let of_traces = traces.comparisons.first().map(|comparison| comparison.windows);
    let mut services = match view.scans.first().map(|scan| scan.windows).or(of_traces) {
        Some(windows) => {
            let commits = commits::load(context.evidence(), windows.incident).await?;
            let unreleased = commits::list_unreleased(&commits, &found.events);
            found.events.extend(unreleased);
            let mut services = build_rows(state, windows, found, &messages, &mut view);
            let patterns = [messages.listed.clone(), messages.list_unlisted()].concat();
            specialist
                .add_answers(context, &mut services, &abnormal, &patterns, windows.incident)
                .await;
            let is_dismissed = |key: &str| state.is_lead_dismissed(key);
            relate::finish_list(&mut services, &patterns, windows.incident, &is_dismissed);
            let sentences = services.order.list_answers().flat_map(|answer| &answer.sentences);
            let quoted: BTreeSet<_> = sentences.map(|sentence| &sentence.key).collect();
            view.patterns.extend(quoted.into_iter().filter_map(|key| messages.find_unlisted(key)));
            for answer in &mut services.order.changed {
                // A change before the origin may be from another scan than the latest.
                let linked = (answer.change.as_ref())
                    .filter(|change| change.is_quoted() || !answer.precedes_origin());
                answer.target = linked.and_then(|change| {
                    find_diff(context, change).or_else(|| Target::of_change(&view, change))
                });
                answer.setting =
                    answer.change.as_ref().and_then(|change| messages.find_setting(change));
                commits::annotate(&commits, answer);
            }
            services
        }
        None => ServicesView::default(),
    };
    let quote_line = |lead: &PatternLead| (lead.key.clone(), name_pattern(&lead.pattern));
    view.quotations = view.patterns.iter().map(quote_line).collect();
    services.comparisons = traces.comparisons;
    Ok(Details { leads: view, services })
}

/// The diff of the revision that a log line announces.
fn find_diff(context: &dyn Context, change: &Event) -> Option<Target> {
    let (_, revision) = change.find_revisions().filter(|_| change.is_quoted())?;
    let stream = context.find_code_stream(&change.subject)?;
    Some(Target::Code { stream, text: format!("show {}", quote(&revision)) })
}

/// Also lists the changes in `view`.
fn build_rows(
    state: &State,
    windows: Windows,
    found: Collected,
    messages: &logs::Messages,
    view: &mut ChangesView,
) -> ServicesView {
    let Collected { signals, mut events, instances, interpretations, mut origin, gaps } = found;
    timeline::add_entries(state, windows.incident, &mut events);
    sort_events(&mut events, windows.incident.start);
    if let Some(Origin { events: earlier, .. }) = &mut origin {
        earlier.retain(|one| !events.iter().any(|known| origin::is_same(one, known)));
    }
    view.changes = events.iter().filter_map(Event::to_change).collect();
    let mut patterns = messages.listed.clone();
    patterns.retain(|lead| !state.is_lead_dismissed(&lead.key));
    let has_series = !view.metrics.is_empty();
    let onset = ledger::rules::find_onset_of(state, windows.incident);
    let mut times = Times::new(windows, onset, state.find_fired_alert().map(|alert| alert.started));
    times.is_relapse = onset > ledger::rules::onset(state);
    times.is_estimated = times.is_relapse || state.qualify_onset().is_some();
    let findings = Findings { signals, events, patterns, instances, has_series };
    let labels =
        state.incident.as_ref().map(|incident| incident.labels.clone()).unwrap_or_default();
    let viewpoint = Viewpoint {
        labels: &labels,
        is_dismissed: &|key| state.is_lead_dismissed(key),
        origin: origin.as_ref(),
    };
    let mut services = relate::build(findings, times, viewpoint);
    services.events.extend(origin.into_iter().flat_map(|origin| origin.events));
    services.interpretations = interpretations;
    services.gaps = gaps;
    services
}

/// One for each source, the newest first.
pub(super) fn list_latest_scans(state: &State) -> Vec<Scan> {
    let records = state.primary_evidence().rev();
    let active = records.filter(|record| !state.fallen.contains_key(&record.id.into()));
    let mut scans: Vec<Scan> = Vec::new();
    for scan in active.filter_map(|record| find_scan(record)) {
        if scans.iter().all(|newer| newer.source != scan.source) {
            scans.push(scan);
        }
    }
    scans
}

fn find_scan(record: &Evidence) -> Option<Scan> {
    let run = record.run().filter(|run| EarlierSearch::from_query(&run.query).is_none())?;
    let (kind, windows, matchers) = match ScanRequest::from_query(&run.query) {
        Some(ScanRequest { windows, matchers }) => (ScanKind::Metrics, windows, matchers),
        None => (ScanKind::Logs, logs::find_windows(&run.query)?, String::new()),
    };
    Some(Scan {
        evidence: record.id,
        stream: record.stream.clone(),
        source: run.source.clone(),
        kind,
        windows,
        matchers,
        status: ScanStatus::Complete,
        coverage: String::new(),
        skipped: Vec::new(),
    })
}

async fn add_metric_leads(
    context: &dyn Context,
    scan: &mut Scan,
    view: &mut ChangesView,
    found: &mut Collected,
    abnormal: &mut Vec<health::HealthLead>,
) -> Result<(), ApiError> {
    let store = context.evidence();
    let evidence = scan.evidence;
    let report = match &store.state().find_run(evidence).ok_or(ApiError::Missing)?.progress {
        Progress::Pending => {
            let progress = context.read_progress(evidence).await.unwrap_or_default();
            let report = Report::from_body(progress.as_bytes()).unwrap_or_default();
            scan.status = ScanStatus::Running { done: report.checked, total: report.total };
            report
        }
        Progress::Ended { why, .. } => {
            scan.status = ScanStatus::Stopped(why.clone());
            return Ok(());
        }
        Progress::Answered(answered) => {
            match store.parse(evidence, |body| Report::from_body(body.bytes)).await {
                Err(ApiError::Missing) => {
                    let reason = answered.summary.reason.as_ref();
                    let why = reason.map_or("its result is redacted or cannot be read", |reason| {
                        reason.what.as_str()
                    });
                    scan.status = ScanStatus::Stopped(why.to_owned());
                    return Ok(());
                }
                report => report?,
            }
        }
    };
    abnormal.extend(health::list_leads(scan, &report));
    let (events, signals) = report.number_rows();
    found
        .events
        .extend(events.into_iter().map(|event| Event { evidence: Some(evidence), ..event }));
    for mut signal in signals {
        signal.evidence = Some(evidence);
        health::name_peers(&mut signal, &report.departures);
        found.signals.push(signal);
    }
    found.instances.extend(report.instances);
    if let Some(interpretation) = &report.interpretation {
        found.interpretations.push(interpretation.summarize(evidence, &scan.source));
    }
    if let Some(reason) = report.stopped {
        let parts = [reason.what.as_str(), reason.todo.trim_end_matches('.')];
        scan.status = ScanStatus::Stopped(parts.join(". ").trim_end_matches(". ").to_owned());
    }
    found.gaps.extend(report.gap.map(|gap| (scan.source.clone(), gap)));
    scan.coverage = report.coverage;
    scan.skipped = report.skipped;
    view.metrics.extend(report.leads.into_iter().map(|(shift, similar)| MetricLead {
        evidence,
        shift,
        similar,
    }));
    view.weaker.extend(report.weaker);
    Ok(())
}

/// Empty until there is a scan.
pub(super) fn summarize(Details { leads, services }: &Details) -> String {
    if leads.scans.is_empty() && services.comparisons.is_empty() {
        return String::new();
    }
    services.summarize(leads, &|_| true)
}
