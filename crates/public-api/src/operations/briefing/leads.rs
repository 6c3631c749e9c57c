//! The list of leads, and the first ranked services with their facts in the order in which they began.
//!
//! For example, `web` is the second lead and `db` the first. If `web` sent more calls from 10:00 and
//! `db` slowed down at 10:02, the services are `db, web` and the signals `web, db`.

use super::alert::FirstLookProgress;
use crate::context::{Context, non_empty, to_strings};
use crate::operations::analyses::changes::{EventOrder, LatestScans};
use evidence::time::Micros;
use ledger::model::state::State;
use serde::Serialize;
use service_types::changes::{Sentence, Service, ServiceState};
use service_types::explore::Change;
use utoipa::ToSchema;

const NOT_CAUSES: &str =
    "Leads to check, not causes. Metrics can show a start a minute later than logs.";
const WITHIN_NOISE: &str = "These came nearest, but are within noise. They are not leads.";
const WAIT_HINT: &str = "More may follow. Call analyze_changes until it is not `pending`.";
const SCAN_HINT: &str = "Whoever may query starts one with run_analysis_queries: `analysis` is `changes`, and `scope` is `incident`.";
const MORE_HINT: &str = "analyze_changes has the rest, and with `service` all signals of one.";

#[derive(Serialize, ToSchema)]
pub(super) struct Leads {
    first_pass: FirstLookProgress,
    /// The end of the scanned time. The leads say nothing about any later time.
    as_of: Option<String>,
    summary: String,
    /// Such as a callee that was deployed just before the impact.
    second_line: Option<String>,
    caution: Option<&'static str>,
    /// Latest changes, new logs and moved metrics. Start here.
    pub order: Option<EventOrder>,
    /// In the order in which to check them.
    services: Vec<LeadService>,
    /// What moved in those services, the earliest first. Those without a known start come last.
    signals: Vec<LeadSignal>,
    /// Further services that stand out.
    other_services: Option<Vec<String>>,
    /// What the scans checked.
    coverage: Option<String>,
    /// What was skipped or failed, and the streams that no scan covers.
    not_checked: Vec<String>,
    hint: &'static str,
}

#[derive(Serialize, ToSchema)]
struct LeadService {
    name: String,
    /// As in analyze_changes.
    #[schema(value_type = String)]
    state: ServiceState,
    /// Such as `1 of 2 instances differs`.
    remark: Option<String>,
}

#[derive(Serialize, ToSchema)]
struct LeadSignal {
    #[serde(skip)]
    start: Option<Micros>,
    began: Option<String>,
    service: String,
    text: String,
    /// Such as `35 lines`.
    detail: Option<String>,
    /// Set if the meaning of its metric was guessed.
    is_guess: Option<bool>,
    cite: Option<String>,
}

impl Leads {
    /// For scans that could not be read.
    pub fn unreadable(first_look: FirstLookProgress, skipped: &[String]) -> Self {
        let summary = "The scans could not be read just now.";
        Self::without_scan(first_look, summary, "Call analyze_changes.", skipped)
    }

    fn without_scan(
        first_look: FirstLookProgress,
        summary: &str,
        hint: &'static str,
        skipped: &[String],
    ) -> Self {
        Self {
            first_pass: first_look,
            as_of: None,
            summary: summary.to_owned(),
            second_line: None,
            caution: None,
            order: None,
            services: Vec::new(),
            signals: Vec::new(),
            other_services: None,
            coverage: None,
            not_checked: skipped.to_vec(),
            hint,
        }
    }

    /// `skipped` is what the first look left out.
    pub fn new(
        context: &Context,
        scans: &LatestScans,
        skipped: &[String],
        max_services: usize,
    ) -> Self {
        let state = &context.state;
        let first_look = FirstLookProgress::of(context);
        let Some(mut summary) = scans.summarize(state) else {
            let (summary, hint) = match first_look {
                FirstLookProgress::Running => {
                    ("The first look is still running, and has no leads yet.", WAIT_HINT)
                }
                FirstLookProgress::NotRun => {
                    ("No first look ran, and there is no scan.", SCAN_HINT)
                }
                _ => ("There is no scan to take leads from.", SCAN_HINT),
            };
            return Self::without_scan(first_look, summary, hint, skipped);
        };
        let scan = scans.view.scans.first();
        let doubt = scan.and_then(|scan| state.doubt_baseline(scan.windows.baseline.end));
        summary.extend(doubt.map(|doubt| format!(" {doubt}")));
        let mut view = scans.by_service.clone();
        view.services.retain(|service| !state.is_lead_dismissed(&service.key));
        let mut shown = view.choose_first_rows();
        shown.truncate(max_services);
        let is_other = |service: &&Service| {
            service.state == ServiceState::StandsOut
                && shown.iter().all(|row| row.key != service.key)
        };
        let others = to_strings(view.services.iter().filter(is_other).map(|service| &service.name));
        let is_running = first_look == FirstLookProgress::Running || scans.result.is_pending;
        let is_noise = shown.first().is_some_and(|row| row.state == ServiceState::WithinNoise);
        Self {
            first_pass: first_look,
            as_of: scan.map(|scan| scan.windows.incident.end.rfc3339()),
            summary,
            second_line: scans.find_second_line(state),
            caution: Some(if is_noise { WITHIN_NOISE } else { NOT_CAUSES }),
            order: EventOrder::new(state, scans),
            services: shown.iter().copied().map(LeadService::from).collect(),
            signals: list_signals(state, scans, &shown),
            other_services: (!others.is_empty()).then_some(others),
            coverage: non_empty(&scans.result.coverage),
            not_checked: list_unchecked(state, scans, skipped),
            hint: if is_running { WAIT_HINT } else { MORE_HINT },
        }
    }
}

impl From<&Service> for LeadService {
    fn from(service: &Service) -> Self {
        Self {
            name: service.name.clone(),
            state: service.state,
            remark: non_empty(&service.remark),
        }
    }
}

fn list_signals(state: &State, scans: &LatestScans, services: &[&Service]) -> Vec<LeadSignal> {
    let mut signals = Vec::new();
    for service in services {
        // A sentence without a key is about a change, and those have their own list.
        let is_shown = |sentence: &&Sentence| {
            !sentence.key.is_empty() && !state.is_lead_dismissed(&sentence.key)
        };
        for sentence in service.sentences.iter().filter(is_shown) {
            let start = service.find_start(sentence).or_else(|| find_first_line(scans, sentence));
            signals.push(LeadSignal {
                start,
                began: start.map(Micros::rfc3339),
                service: service.name.clone(),
                text: sentence.text.clone(),
                detail: non_empty(&sentence.detail),
                is_guess: sentence.is_guess.then_some(true),
                cite: scans.rows.cite_sentence(&scans.view, sentence),
            });
        }
    }
    signals.sort_by_key(|signal| (signal.start.is_none(), signal.start));
    signals
}

/// When a new log pattern first appeared. `None` for an existing pattern, and for a sampled one,
/// whose first line may have been missed.
fn find_first_line(scans: &LatestScans, sentence: &Sentence) -> Option<Micros> {
    let pattern = &scans.view.patterns.iter().find(|lead| lead.key == sentence.key)?.pattern;
    if pattern.change != Some(Change::New) || pattern.current.is_estimate {
        return None;
    }
    pattern.current.first
}

fn list_unchecked(state: &State, scans: &LatestScans, skipped: &[String]) -> Vec<String> {
    let mut sentences = scans.result.warnings.clone();
    for sentence in skipped {
        if !sentences.contains(sentence) {
            sentences.push(format!("First look: {sentence}"));
        }
    }
    let mut scanned: Vec<&String> = scans.view.scans.iter().map(|scan| &scan.source).collect();
    scanned.extend(scans.by_service.comparisons.iter().map(|comparison| &comparison.source));
    let unscanned = (state.streams.iter())
        .filter(|stream| stream.source.as_ref().is_some_and(|source| !scanned.contains(&source)));
    let keys = to_strings(unscanned.map(|stream| &stream.key));
    if !keys.is_empty() {
        sentences.push(format!("No scan covers these streams: {}.", keys.join(", ")));
    }
    sentences
}
