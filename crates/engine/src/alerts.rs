//! Records the alert that an incident begins with, and describes it.

mod first_pass;

use crate::backend::signed_in;
use crate::refusal::refuse;
use crate::{Engine, failed, ids};
use api::alerts::{AlertView, Alerts};
use api::analyses::{Analyses, Params};
use api::backend::Session;
use api::changes::{ChangesView, EventKind, NAME, Service, ServiceState, ServicesView};
use api::error::ApiError;
use async_trait::async_trait;
use evidence::paste::{Context, read_alert};
use evidence::time::Micros;
use ledger::alert::Alert;
use ledger::id::Slug;
use ledger::state::State;
use serde_json::json;
use std::sync::atomic::{AtomicBool, Ordering};

pub(crate) const MAX_CONCURRENT_PASSES: usize = 2;
const MAX_LEADS: usize = 3;
const MAX_LISTED_ALERTS: usize = 50;

#[async_trait]
impl Alerts for Engine {
    async fn list_firing(&self, session: &Session) -> Result<Vec<(String, String)>, ApiError> {
        let me = &self.require_account(session, "could not list the alerts")?.actor.id;
        let mut listed = Vec::new();
        for source in self.sources.known() {
            if self.authorize_source(me, &source.name).await.is_ok() {
                let rules = self.sources.list_alert_rules(&source.name).await;
                listed.extend(rules.iter().filter_map(|rule| {
                    let alerts = Vec::from_iter(rule.list_firing().take(MAX_LISTED_ALERTS));
                    let name = format!("{} ({})", rule.name, source.name);
                    (!alerts.is_empty()).then(|| (name, json!(alerts).to_string()))
                }));
            }
        }
        Ok(listed)
    }

    async fn start_from_alert(
        &self,
        session: &Session,
        slug: &Slug,
        json: String,
        runs_first_pass: bool,
    ) -> Result<(), ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let opener = &signed_in(session)?.actor;
        let incident = state.incident.as_ref();
        incident.filter(|it| it.coordinator == opener.id).ok_or(ApiError::Missing)?;
        let (sources, now) = (self.sources.known(), self.clock.now());
        let read = move || read_alert(&json, &Context::new(&sources, now));
        let firing = tokio::task::spawn_blocking(read).await.map_err(failed)?.ok_or_else(|| {
            refuse("could not read the alert", "it is not Alertmanager's JSON", "Paste it again.")
        })?;
        let mut alert = Alert::new(&firing.name, firing.started, &firing.runbook);
        alert.deadline = runs_first_pass.then(|| now.plus_secs(first_pass::MAX_SECS));
        // Of several servers that get here, only one finds the incident without an alert.
        let is_first = AtomicBool::new(false);
        let derive = |state: &State| {
            is_first.store(state.alert().is_none(), Ordering::Relaxed);
            if state.alert().is_none() { alert.list_first_events(state) } else { Vec::new() }
        };
        self.record_events(&ledger, &ids::SYSTEM.into(), derive).await?;
        if runs_first_pass && is_first.into_inner() {
            // Without the caller's token, whose limits do not apply to Inquest.
            let (engine, opener) = (Self(self.0.clone(), None), opener.id.clone());
            tokio::spawn(first_pass::FirstPass { engine, ledger, opener, firing, alert }.run());
        }
        Ok(())
    }

    async fn describe_alert(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
    ) -> Result<Option<AlertView>, ApiError> {
        let Some(alert) = state.alert() else { return Ok(None) };
        let mut view = AlertView::default();
        view.runbook = alert.find_runbook().map(str::to_owned);
        view.is_running = alert.is_running(self.clock.now());
        let onset = ledger::rules::milestone_times(state)[0].at;
        view.onset = (onset.zip(state.qualify_onset()))
            .map(|(at, origin)| format!("Impact began {} UTC ({origin})", at.clock()));
        if alert.deadline.is_some() && !view.is_running && state.hypotheses.is_empty() {
            let details =
                self.analyze(session, slug, state, NAME, &Params::default()).await?.details;
            let leads: ChangesView = serde_json::from_str(&details).map_err(failed)?;
            let rows: ServicesView = serde_json::from_str(&details).map_err(failed)?;
            let is_shown = |key: &str| !state.is_lead_dismissed(key);
            if !leads.scans.is_empty() || !rows.comparisons.is_empty() {
                view.headline = rows.summarize(&leads, &is_shown);
            }
            let changed = (rows.services.iter())
                .filter(|it| it.state != ServiceState::Unchanged && is_shown(&it.key));
            view.leads = changed.take(MAX_LEADS).map(|it| describe_service(it, onset)).collect();
            view.skipped = alert.skipped;
        }
        Ok(Some(view))
    }
}

/// Its strongest signal and its last deploy or other change before the onset.
fn describe_service(service: &Service, onset: Option<Micros>) -> String {
    let signals = service.signals.iter().chain(service.overall.iter().flatten());
    let signal = signals.max_by(|one, other| one.weigh().total_cmp(&other.weigh()));
    let signal = signal
        .map(|it| format!("{} {} → {}", it.shift.title, it.shift.before_text, it.shift.after_text));
    let earlier =
        service.events.iter().filter(|it| Some(it.at.plus_secs(-it.uncertainty_secs)) <= onset);
    let event = earlier.max_by_key(|it| (it.kind == EventKind::Deploy, it.at)).map(|it| {
        let what = it.title.strip_prefix(service.name.as_str()).unwrap_or(&it.title);
        format!("{} at {}", what.trim_start_matches([':', ' ']), it.at.clock())
    });
    let facts = Vec::from_iter(signal.into_iter().chain(event)).join("; ");
    format!("{}: {facts}", service.name).trim_end_matches(": ").to_owned()
}
