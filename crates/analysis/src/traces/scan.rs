//! What the latest comparison of each source adds to the services of "What changed".

use super::dataset::Dataset;
use super::find_windows;
use super::overview::Selection;
use crate::registry::EvidenceStore;
use api::changes::{Comparison, MetricShift, STANDS_OUT, ScanStatus, Signal, SignalKind};
use api::error::ApiError;
use api::traces::{Change, NAME, Operation, Timing};
use evidence::display::{format_latency, shorten};
use evidence::telemetry::normalize_service;
use ledger::id::EvidenceId;
use ledger::state::Progress;

/// Comparisons with conditions of their own are not scans.
const SCAN_TEXT: &str = "*";

pub(crate) async fn list_scans(
    store: &dyn EvidenceStore,
) -> Result<(Vec<Comparison>, Vec<Signal>), ApiError> {
    let state = store.state();
    let (mut scans, mut signals) = (Vec::<Comparison>::new(), Vec::new());
    for record in state.evidence.values().rev() {
        let Some(run) = record.run() else { continue };
        let Some(windows) = find_windows(&run.query) else { continue };
        let is_replaced = scans.iter().any(|newer| newer.source == run.source);
        if is_replaced
            || run.query.ask.text() != SCAN_TEXT
            || state.retraction_of(record.id).is_some()
        {
            continue;
        }
        let (evidence, mut coverage) = (record.id, String::new());
        let status = match (&run.progress, record.summary().and_then(|it| it.reason.as_ref())) {
            (Progress::Pending, _) => ScanStatus::Running { done: 0, total: 0 },
            (Progress::Ended { why, .. }, _) => ScanStatus::Stopped(why.clone()),
            (_, Some(reason)) => ScanStatus::Stopped(reason.what.clone()),
            (_, None) => match Dataset::load(store, evidence).await {
                Err(ApiError::Missing) => ScanStatus::Stopped("its result is redacted".to_owned()),
                loaded => {
                    let dataset = loaded?;
                    let compare = move || Selection::of(&dataset).compare(&dataset, None);
                    let comparison = store.compute(compare).await?;
                    coverage = [vec![comparison.coverage], comparison.warnings].concat().join(" ");
                    if comparison.has_enough_data {
                        let operations = comparison.overview.operations.iter();
                        signals.extend(operations.flat_map(|it| list_signals(evidence, it)));
                        ScanStatus::Complete
                    } else {
                        ScanStatus::Stopped("it found too few traces to compare".to_owned())
                    }
                }
            },
        };
        let (stream, source) = (record.stream.clone(), run.source.clone());
        scans.push(Comparison { evidence, stream, source, windows, status, coverage });
    }
    Ok((scans, signals))
}

/// The change of the operation, if any, and each call that leads to it.
fn list_signals(evidence: EvidenceId, operation: &Operation) -> Vec<Signal> {
    type Read = fn(&Timing) -> Option<f64>;
    let build = |service: &str, kind: SignalKind, title: &str, read: Read, score: f64| {
        let (before, after) = (read(&operation.baseline), read(&operation.window));
        let format = |value: Option<f64>| match (value, kind) {
            (None, _) => "none".to_owned(),
            (Some(share), SignalKind::Errors) => format!("{:.0}%", share * 100.0),
            (Some(ms), _) => format_latency(ms),
        };
        let scope = shorten(&format!("{} {}", operation.service, operation.name), 100);
        let shift = MetricShift {
            key: format!("spans {title} {} {scope}", shorten(service, 50)),
            name: "spans".to_owned(),
            title: title.to_owned(),
            scope,
            before,
            after,
            before_text: format(before),
            after_text: format(after),
            score,
            ..MetricShift::default()
        };
        let mut signal = Signal::new(&normalize_service(service), kind, shift);
        signal.evidence = Some(evidence);
        signal.link = format!("analyses/{NAME}?evidence={evidence}");
        signal
    };
    let (subject, score) = (operation.name_subject(), operation.ratio.log2().max(STANDS_OUT));
    let own = match operation.change {
        Some(Change::OwnTime) => {
            build(subject, SignalKind::OwnTime, "Own time", |it| it.own_ms, score)
        }
        Some(Change::Waiting) => {
            build(subject, SignalKind::Waiting, "Waiting", |it| it.waiting_ms, score)
        }
        Some(Change::CallTime) => {
            build(subject, SignalKind::Latency, "Call time", |it| it.caller_ms, score)
        }
        Some(Change::Failures) => {
            build(subject, SignalKind::Errors, "Failed calls", Timing::failed_share, STANDS_OUT)
        }
        _ => build(subject, SignalKind::OwnTime, "Own time", |it| it.own_ms, 0.0),
    };
    let callee = normalize_service(&operation.service);
    let callers = operation.callers.iter().filter(|caller| **caller != operation.service);
    let calls = callers.map(|caller| {
        let mut call = build(caller, SignalKind::Latency, "Call time", |it| it.caller_ms, 0.0);
        call.callee = Some(callee.clone());
        call
    });
    calls.chain([own]).collect()
}
