//! Implements [`AlertService`].

use super::first_look::FirstLook;
use super::past::filter::Filter;
use super::past::opening::{Choice, OPERATION, plan_incident};
use super::past::{describe_source, rows};
use super::related::{NEARBY_SECS, list_links, measure_offset, scope};
use super::{Alerts, ending};
use async_trait::async_trait;
use core_services::failed;
use core_services::incidents::listing::Summary;
use core_services::incidents::shared_drawing::{Inputs, SharedDrawing};
use core_services::parsing::track_reads;
use core_services::queries::targets::SourceFacts;
use core_services::requests::actors::signed_in;
use core_services::requests::ids;
use core_services::requests::refusal::refuse;
use core_services::tasks::spawn_blocking;
use evidence::import::paste::{Context, read_alert};
use ledger::id::{Slug, TimelineEntryId};
use ledger::model::command::{Command, CommandResult, IncidentCommand, NewStream};
use ledger::model::state::State;
use ledger::model::transfers::Transfers;
use ledger::model::webhook::is_notification;
use ledger::rules::alert::{Alert, FirstLookStatus, MAX_FIRST_LOOK_SECS, ScanPeriod};
use ledger::rules::episodes::LevelChoice;
use ledger::rules::scope::{Extent, RuleChoice, ScopeChange};
use ledger::rules::{leading_hypothesis, passed_tests, root_cause};
use ledger::subjects::alert::transfers::check_merge;
use scan::changes::measure_coverage;
use serde_json::json;
use service_types::alerts::{AlertChart, AlertReport, KnownFix, PastAlerts, Present};
use service_types::error::ApiError;
use service_types::related::{Nearby, Relatives};
use service_types::scope::{Elsewhere, NextScan, ScopeChoices, ScopeReport};
use services::caller::Session;
use services::shared_drawing::{Drawing, PendingDrawing, Readings};
use services::{AlertService, WriteService};
use std::sync::Arc;
use std::time::Duration;

/// However many people open the page, a source is asked for what is new only this often.
const REUSE_TIME: Duration = Duration::from_secs(30);

/// An alert's notification, and so its incident, can come this long after it.
const MAX_NOTIFICATION_DELAY_SECS: i64 = 600;

/// About what the overview has room for. More appear as these are merged.
const MAX_NEARBY: usize = 5;

#[async_trait]
impl AlertService for Alerts {
    async fn list_past_alerts(
        &self,
        session: &Session,
        filter: &str,
    ) -> Result<PastAlerts, ApiError> {
        let me = &self.access.require_account(session, "could not list the alerts")?.actor.id;
        let mut histories = Vec::new();
        for name in &self.access.list_default_sources() {
            if self.may_query(me, name).await?
                && let Some(history) = self.sources.read_alert_history(name, REUSE_TIME)
            {
                histories.push((name.clone(), history));
            }
        }
        let mut list = PastAlerts { now: self.clock.now(), ..PastAlerts::default() };
        let (sources, filter) = (self.sources.clone(), Filter::parse(filter));
        let arrange = move || {
            for (source, history) in &histories {
                list.sources.push(describe_source(source, history));
                rows::add_rows(&mut list, source, history, &sources.roles(source), &filter);
            }
            list.omitted_rows = rows::keep_first_rows(&mut list.rows, list.now);
            list
        };
        spawn_blocking(arrange).await.map_err(failed)
    }

    async fn open_past_alert(
        &self,
        session: &Session,
        choice: &str,
        streams: Vec<NewStream>,
    ) -> Result<Slug, ApiError> {
        let me = &self.access.require_account(session, OPERATION)?.actor.id;
        let choice: Choice = serde_json::from_str(choice).map_err(|_| {
            refuse(OPERATION, "it is not an alert from the list", "Reload the page.")
        })?;
        self.access.authorize_source(me, &choice.source).await?;
        let mut alerts = self.refine(&choice.source, self.wait_for_alerts(&choice).await?).await?;
        self.reopen_cut_alerts(&choice.source, &mut alerts).await?;
        let json = json!(self.write_alerts(&choice.source, &alerts).await).to_string();
        let mut permitted = Vec::new();
        for stream in streams {
            if self.may_query(me, stream.source.as_deref().unwrap_or_default()).await? {
                permitted.push(stream);
            }
        }
        let command =
            Command::Incident(IncidentCommand::Open(plan_incident(&alerts, &json, permitted)));
        let lock_name = format!("past-alert/{}/{}", choice.rule, choice.start.0);
        let (service, session) = (self.clone(), session.clone());
        // Spawn a task, so that no incident is left without its alert if the client disconnects.
        let open = async move {
            let _lock = service.coordination.lock(&lock_name).await.map_err(failed)?;
            if let Some(slug) = service.find_incident_of(&session, &alerts).await? {
                return Ok(slug);
            }
            let slug = service.writer.create_incident(&session, ids::command(), command).await?;
            service.start_from_alert(&session, &slug, json, true).await?;
            Ok(slug)
        };
        self.tasks.spawn("past_alert", open).await.map_err(failed)?
    }

    async fn start_from_alert(
        &self,
        session: &Session,
        slug: &Slug,
        json: String,
        runs_first_pass: bool,
    ) -> Result<(), ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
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
        let first_look = FirstLook::new(self.clone(), ledger, opener, firing);
        // Spawn a task, so that a recorded first look starts even if the client disconnects.
        self.tasks.spawn("first_look", first_look.start(alert)).await.map_err(failed)?
    }

    async fn report_alert(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
    ) -> Result<Option<AlertReport>, ApiError> {
        let Some(alert) = state.alert() else { return Ok(None) };
        let (ledger, current) = self.access.authorize_incident(session, slug).await?;
        let mut report = AlertReport::default();
        report.view.runbook = alert.find_runbook().map(str::to_owned);
        let onset = ledger::rules::onset(state);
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
            Box::pin(self.analyses.explain_changes(session, state, &mut leads.view.order)).await?;
        }
        Ok(Some(report))
    }

    async fn read_present(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Option<Present>, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let viewer = signed_in(session)?.actor.id.clone();
        self.follower.read_alert_present(ledger, state, viewer).await
    }

    async fn share_drawing(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        readings: &Readings,
        draw: PendingDrawing<'_>,
    ) -> Result<Drawing, ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        // Without a recorded status of the first look, its report also depends on the time. A watched
        // chart can expire without an event.
        if state.alert().is_some() && state.first_look_status().is_none() || state.watch.is_some() {
            return Ok(draw.await);
        }
        let incident = self.incidents.load_incident_through(&ledger, state.seq).await?;
        let inputs = Inputs {
            slug: slug.clone(),
            seq: state.seq,
            readings: readings.clone(),
            resolved: self.identify_resolved(session, state).await,
        };
        let last = incident.lock().await.drawing.clone();
        if let Some(last) = last.filter(|last| last.inputs == inputs) {
            return Ok(last.drawing.clone());
        }

        let (drawing, failure) = track_reads(draw).await;
        let is_kept = drawing.is_complete
            && failure.is_none()
            && inputs.resolved == self.identify_resolved(session, state).await;
        let mut folded = incident.lock().await;
        if is_kept && folded.state.seq == state.seq {
            folded.drawing = Some(Arc::new(SharedDrawing { inputs, drawing: drawing.clone() }));
        }
        Ok(drawing)
    }

    async fn set_level(
        &self,
        session: &Session,
        slug: &Slug,
        choice: LevelChoice,
    ) -> Result<CommandResult, ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        let (service, actor) = (self.clone(), signed_in(session)?.actor.clone());
        // Spawn a task, so that a recorded level is followed even if the client disconnects.
        let record = async move { Box::pin(service.record_level(&actor, &ledger, choice)).await };
        self.tasks.spawn("level", record).await.map_err(failed)?
    }

    async fn scan_again(&self, session: &Session, slug: &Slug) -> Result<(), ApiError> {
        self.rescan(session, slug, ScanPeriod::Latest).await
    }

    async fn list_shareable_sources(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Vec<String>, ApiError> {
        let (_, state) = self.access.authorize_incident(session, slug).await?;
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
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        self.charts.summarize_alert_chart(&ledger, state).await
    }

    async fn list_related(
        &self,
        session: &Session,
        slug: &Slug,
        is_scoped: bool,
    ) -> Result<Relatives, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let transfers = state.transfers();
        let began =
            state.find_first_firing().or(ledger::rules::onset(&state)).filter(|_| !state.is_over());
        let mut relatives = Relatives::default();
        if began.is_none() && state.alert().is_none() && transfers == Transfers::default() {
            return Ok(relatives);
        }
        let mut summaries = self.access.list_summaries(session).await?;
        // A drill is related to nothing. An earlier drill would give its answer away.
        summaries.retain(|summary| !summary.is_drill);
        relatives.links = list_links(&transfers, &summaries);
        let own = summaries.iter().find(|summary| summary.ledger == ledger);
        let Some(own) = own else { return Ok(relatives) };
        relatives.previous = self.find_previous(own, &summaries).await;
        let Some(began) = began else { return Ok(relatives) };

        let is_linked =
            |other: &Summary| relatives.links.iter().any(|link| link.slug == other.row.slug);
        let others = summaries.iter().filter(|other| other.ledger != ledger && !is_linked(other));
        let mut nearby: Vec<_> = others
            .filter_map(|other| Some((measure_offset(own, other)?, other.as_ref())))
            .collect();
        nearby.sort_by_key(|(offset_secs, _)| offset_secs.abs());
        relatives.may_change = !nearby.is_empty()
            || self.clock.now() < began.plus_secs(NEARBY_SECS + MAX_NOTIFICATION_DELAY_SECS);
        let actor = &signed_in(session)?.actor;
        let roles = self.sources.merge_roles();
        for (offset_secs, other) in nearby {
            let is_inside = !is_scoped
                || scope::shares_scope(&own.alerts.whereabouts, &other.alerts.whereabouts, &roles);
            let rows = if is_inside {
                relatives.unlisted += usize::from(relatives.nearby.len() == MAX_NEARBY);
                &mut relatives.nearby
            } else {
                relatives.outside_count += 1;
                &mut relatives.outside
            };
            if rows.len() == MAX_NEARBY {
                continue;
            }
            let other_incident =
                self.incidents.load_incident_through(&other.ledger, other.seq).await?;
            let other_state = other_incident.lock().await.state.clone();
            let mut row = Nearby::new(other.row.slug.clone(), other.row.title.clone(), offset_secs);
            row.has_alert = other.alerts.first_fired.is_some();
            row.can_merge = check_merge(&other_state, &state, actor).is_ok();
            rows.push(row);
        }
        Ok(relatives)
    }

    async fn merge_incident(
        &self,
        session: &Session,
        slug: &Slug,
        other: &Slug,
    ) -> Result<(), ApiError> {
        let (target, _) = self.access.authorize_incident(session, slug).await?;
        let (source, _) = self.access.authorize_incident(session, other).await?;
        let (service, actor) = (self.clone(), signed_in(session)?.actor.clone());
        // Spawn a task, so that it ends even if the client disconnects.
        self.tasks
            .spawn("alert_move", async move { service.merge(&actor, &source, &target).await })
            .await
            .map_err(failed)?
    }

    async fn move_alert_out(
        &self,
        session: &Session,
        slug: &Slug,
        entry: TimelineEntryId,
    ) -> Result<Slug, ApiError> {
        let (source, _) = self.access.authorize_incident(session, slug).await?;
        let (service, actor) = (self.clone(), signed_in(session)?.actor.clone());
        // Spawn a task, so that it ends even if the client disconnects.
        let moving = async move { service.move_out(&actor, &source, entry).await };
        let destination = self.tasks.spawn("alert_move", moving).await.map_err(failed)??;
        // Somebody else may have moved it earlier, to an incident that is private by now.
        let slug = self.incidents.find_slug(&destination).await?;
        self.access.authorize_incident(session, &slug).await?;
        Ok(slug)
    }

    async fn report_scope(
        &self,
        session: &Session,
        slug: &Slug,
        earlier: Option<&State>,
    ) -> Result<Option<ScopeReport>, ApiError> {
        let (ledger, current) = self.access.authorize_incident(session, slug).await?;
        let state = earlier.unwrap_or(&current);
        if !self.analyses.has_live_scan_target(state) {
            return Ok(None);
        }
        let report = ScopeReport {
            scope: state.scope(),
            coverage: measure_coverage(state),
            is_redacted: state.is_scope_redacted(),
            may_change: earlier.is_none()
                && self
                    .authorize_scope(&signed_in(session)?.actor, &ledger, &current)
                    .await
                    .is_ok(),
        };
        Ok(Some(report))
    }

    async fn count_elsewhere(&self, session: &Session, slug: &Slug) -> Result<Elsewhere, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let (actor, scope) = (&signed_in(session)?.actor, state.scope());
        // The counts wait for the first look, so that they do not delay its leads.
        let is_wanted = scope.extent == Extent::Members
            && scope.is_measured()
            && !state.is_first_look_running()
            && state.redactions.is_empty();
        if is_wanted
            && let Ok(Some(lookup)) = self.authorize_scope(actor, &ledger, &state).await
            && self.may_list_neighbours(&lookup).await
        {
            let listings = &self.memory.listings;
            return Ok(listings.poll(&self.tasks, ledger, &state, lookup, &actor.id).await);
        }
        Ok(Elsewhere::Omitted)
    }

    async fn list_scope_choices(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<ScopeChoices, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let actor = &signed_in(session)?.actor;
        let mut choices = ScopeChoices { scope: state.scope(), ..ScopeChoices::default() };
        match self.authorize_scope(actor, &ledger, &state).await? {
            _ if !state.redactions.is_empty() => {
                choices.problem = Some("their names could contain redacted text".to_owned());
            }
            Some(lookup) if self.may_list_neighbours(&lookup).await => {
                match self.memory.listings.load(ledger, &state, lookup, &actor.id).await {
                    Ok(candidates) => choices.candidates = candidates,
                    Err(problem) => choices.problem = Some(problem),
                }
            }
            Some(lookup) => {
                choices.problem = Some(format!("{} is stressed or paused", lookup.search.source))
            }
            None => choices.problem = Some("the incident has no live source of metrics".to_owned()),
        }
        if let Ok(key) = self.analyses.authorize_remembering(session, &state) {
            choices.may_remember = true;
            choices.remembered = self.analyses.recall_scope(&key).await?;
        }
        Ok(choices)
    }

    async fn change_scope(
        &self,
        session: &Session,
        slug: &Slug,
        change: ScopeChange,
    ) -> Result<NextScan, ApiError> {
        let (service, session, slug) = (self.clone(), session.clone(), slug.clone());
        // Spawn a task, so that a recorded scope is scanned even if the client disconnects.
        let record =
            async move { Box::pin(service.record_scope_change(&session, &slug, change)).await };
        self.tasks.spawn("scope_change", record).await.map_err(failed)?
    }

    async fn forget_scope(&self, session: &Session, slug: &Slug) -> Result<(), ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        let decide = |state: &State| {
            self.analyses.authorize_remembering(session, state)?;
            Ok(vec![RuleChoice::build_event(None)])
        };
        self.record_unless_refused(&ledger, &signed_in(session)?.actor.id, decide).await
    }
}
