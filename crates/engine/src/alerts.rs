//! Records the alert that an incident begins with, and describes it.
//!
//! `related` finds the incident for an alert, and `first_look` investigates it. From then on,
//! `crate::following` reads its rule and its metric.

mod chart;
mod chat_lines;
mod drift_chart;
mod earlier_changes;
mod ending;
mod excerpt;
mod figure;
mod first_look;
mod lanes;
mod leads;
mod level;
mod lookback;
mod past;
mod ranking;
pub(crate) mod related;
mod rescan;
mod rule;
mod scans;
mod scope;
mod shared_drawing;
mod windows;

pub(crate) use figure::FigureKey;
pub(crate) use first_look::FirstLooks;
pub(crate) use leads::Leads;

use crate::queries::targets::SourceFacts;
use crate::requests::actors::signed_in;
use crate::requests::refusal::refuse;
use crate::tasks::spawn_blocking;
use crate::{Engine, failed};
use api::alerts::{
    AlertChart, AlertDrawing, AlertReport, Alerts, DrawAlert, KnownFix, PastAlerts, Present,
};
use api::caller::Session;
use api::error::ApiError;
use async_trait::async_trait;
use evidence::import::paste::{Context, read_alert};
use first_look::FirstLook;
use ledger::id::Slug;
use ledger::model::command::{CommandResult, NewStream};
use ledger::model::state::State;
use ledger::model::webhook::is_notification;
use ledger::rules::alert::{Alert, FirstLookStatus, MAX_FIRST_LOOK_SECS, ScanPeriod};
use ledger::rules::episodes::LevelChoice;
use ledger::rules::{leading_hypothesis, passed_tests, root_cause};
use ledger::view::timeline;

#[async_trait]
impl Alerts for Engine {
    async fn list_past_alerts(
        &self,
        session: &Session,
        filter: &str,
    ) -> Result<PastAlerts, ApiError> {
        self.read_past_alerts(session, filter).await
    }

    async fn open_past_alert(
        &self,
        session: &Session,
        choice: &str,
        streams: Vec<NewStream>,
    ) -> Result<Slug, ApiError> {
        self.open_chosen_alert(session, choice, streams).await
    }

    async fn start_from_alert(
        &self,
        session: &Session,
        slug: &Slug,
        json: String,
        runs_first_pass: bool,
    ) -> Result<(), ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let opener = signed_in(session)?.actor.id.clone();
        let incident = state.incident.as_ref().ok_or(ApiError::Missing)?;
        if incident.opened.by != opener && incident.coordinator != opener {
            return Err(ApiError::Missing);
        }
        let sources = self.sources.known();
        let now = self.clock.now();
        let read = move || read_alert(&json, &Context::new(&sources, now));
        let firing = spawn_blocking(read).await.map_err(failed)?.ok_or_else(|| {
            refuse("could not read the alert", "it is not Alertmanager's JSON", "Paste it again.")
        })?;
        let mut alert = Alert::new(&firing.name, firing.started, &firing.runbook);
        alert.set_further_labels(&state, &firing.labels);
        if !state.evidence.keys().any(|id| is_notification(&state, *id)) {
            alert.set_pasted_rule(firing.expression.clone(), firing.source.clone());
        }
        if !runs_first_pass {
            return self.record_alert(&ledger, &alert).await.map(drop);
        }
        alert.deadline = Some(now.plus_secs(MAX_FIRST_LOOK_SECS));
        // Drop the caller's token, because its limits do not apply to Inquest's own queries.
        let first_look = FirstLook::new(self.clone(), ledger, opener, firing);
        // Spawn a task, so that a recorded first look starts even if the client disconnects.
        self.tasks().spawn("first_look", first_look.start(alert)).await.map_err(failed)?
    }

    async fn report_alert(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
    ) -> Result<Option<AlertReport>, ApiError> {
        let Some(alert) = state.alert() else { return Ok(None) };
        let (ledger, current) = self.authorize_incident(session, slug).await?;
        let mut report = AlertReport::default();
        report.view.runbook = alert.find_runbook().map(str::to_owned);
        let onset = timeline::onset(state);
        report.view.onset = (onset.zip(state.qualify_onset())).map(|(at, origin)| {
            format!("Impact began {} UTC ({origin})", at.clock_on(alert.started))
        });
        let now = self.clock.now();
        let Some(status) = state.find_first_look_status(now) else { return Ok(Some(report)) };
        // A page of an earlier time must not wait for a first look that ended long ago.
        let is_overdue = !alert.is_finished && !alert.is_running(now);
        let has_ended_since = is_overdue && current.find_first_look_status(now) != Some(status);
        report.view.is_running = status == FirstLookStatus::Running && !has_ended_since;
        report.drift = Box::pin(self.load_drift_chart(&ledger, state)).await;
        // A recorded incident keeps its fix back until the cause is found, so as not to give it away.
        let is_concluded = root_cause(state).is_some();
        let is_tested = leading_hypothesis(state).is_some_and(|best| passed_tests(state, best) > 0);
        if is_concluded || is_tested {
            let fix = state
                .find_alert_metric()
                .and_then(|effect| self.sources.find_recorded_fix(&effect));
            report.fix = fix.map(|fix| KnownFix { text: fix.text, done_at: fix.done_at });
        }
        if is_concluded {
            return Ok(Some(report));
        }
        let leads = self.find_leads(&ledger, state, status).await?;
        if !has_ended_since {
            report.skipped =
                ending::explain_stop(status).into_iter().chain(alert.skipped).collect();
            // The chat and other clients get the leads only until somebody has a hypothesis.
            if state.hypotheses.is_empty() {
                report.view.skipped.clone_from(&report.skipped);
                if let Some(leads) = leads.clone() {
                    leads.describe(state, &mut report.view);
                }
            }
        }
        report.leads = leads.and_then(|leads| leads.bring_up_to_date(state));
        if let Some(leads) = &mut report.leads {
            Box::pin(self.explain_changes(session, state, &mut leads.view.order)).await?;
        }
        Ok(Some(report))
    }

    async fn read_present(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Option<Present>, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let viewer = signed_in(session)?.actor.id.clone();
        self.follower().read_alert_present(ledger, state, viewer).await
    }

    async fn share_alert_drawing(
        &self,
        session: &Session,
        slug: &Slug,
        draw: DrawAlert,
    ) -> Result<Option<AlertDrawing>, ApiError> {
        self.draw_alert_once(session, slug, draw).await
    }

    async fn set_level(
        &self,
        session: &Session,
        slug: &Slug,
        choice: LevelChoice,
    ) -> Result<CommandResult, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        let (engine, actor) = (self.clone(), signed_in(session)?.actor.clone());
        // Spawn a task, so that a recorded level is followed even if the client disconnects.
        let record = async move { Box::pin(engine.record_level(&actor, &ledger, choice)).await };
        self.tasks().spawn("level", record).await.map_err(failed)?
    }

    async fn scan_again(&self, session: &Session, slug: &Slug) -> Result<(), ApiError> {
        self.rescan(session, slug, ScanPeriod::Latest).await
    }

    async fn list_shareable_sources(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Vec<String>, ApiError> {
        let (_, state) = self.authorize_incident(session, slug).await?;
        if state.is_first_look_running() || state.find_first_look_interruption().is_some() {
            return Ok(Vec::new());
        }
        self.list_withheld_sources(&state, &signed_in(session)?.actor.id).await
    }

    async fn scan_origin(&self, session: &Session, slug: &Slug) -> Result<(), ApiError> {
        self.rescan(session, slug, ScanPeriod::Origin).await
    }

    async fn load_alert_chart(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
    ) -> Result<Option<AlertChart>, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        self.summarize_alert_chart(&ledger, state).await
    }
}
