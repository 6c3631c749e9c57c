//! Merges an incident into another, and moves one alert into an incident of its own.
//!
//! The departure is recorded first, and decides the move. Every later step can be repeated, so whoever
//! finds a departure incomplete finishes it: a retry, the next notification, or the server's own loop.

use crate::alerts::Alerts;
use core_services::failed;
use core_services::files::upload::UploadError;
use core_services::incidents::alert_facts::is_environment_label;
use core_services::parsing::alert_payload::Payload;
use core_services::parsing::parse_evidence;
use core_services::requests::ids;
use core_services::requests::refusal::refuse;
use evidence::import::paste::{parse_severity, title_alerts};
use ledger::id::{EvidenceId, LedgerId, TimelineEntryId};
use ledger::model::actor::Actor;
use ledger::model::command::{Command, IncidentCommand, NewIncident, NewStream, TeamCommand};
use ledger::model::event::{Event, Role};
use ledger::model::refusal::Refusal;
use ledger::model::state::State;
use ledger::model::transfers::Departure;
use ledger::model::webhook::{MOVED_NOTIFICATION_TITLE, WEBHOOK_STREAM};
use ledger::rules::alert::plan_gap_start;
use ledger::subjects::alert::transfers::{
    check_merge, list_last_reports, plan_arrival, plan_completion, plan_merge, plan_move,
    plan_return,
};
use service_types::error::ApiError;
use services::AlertService;
use services::caller::{Caller, Limits, Session};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};
use store::coordination::Lease;

impl Alerts {
    pub(crate) async fn merge(
        &self,
        actor: &Actor,
        source: &LedgerId,
        target: &LedgerId,
    ) -> Result<(), ApiError> {
        if source == target {
            let why = "an incident cannot be merged into itself";
            return Err(refuse("could not merge the incidents", why, "Choose another one."));
        }
        let _leases = self.stop_notifications(self.list_groups_of(source)).await?;
        let (receiving, command_id) = (self.incidents.state(target).await?, ids::command());
        let plan = |state: &State| {
            if state.transfers().find_merge() == Some(target) {
                return Ok(Vec::new());
            }
            check_merge(state, &receiving, actor)?;
            Ok(plan_merge(state, target, &actor.id, &command_id))
        };
        self.record_planned(source, actor, plan).await?;
        drop(receiving);
        self.complete_departures(source).await
    }

    /// Returns the alert's new incident.
    pub(crate) async fn move_out(
        &self,
        actor: &Actor,
        source: &LedgerId,
        entry: TimelineEntryId,
    ) -> Result<LedgerId, ApiError> {
        let _leases = self.stop_notifications(self.list_groups_of(source)).await?;
        let opening = ids::command();
        let (new, now) = (ids::ledger_of(&actor.id, &opening), self.clock.now());
        let plan = |state: &State| plan_move(state, actor, entry, &new, &opening, now);
        self.record_planned(source, actor, plan).await?;
        self.complete_departures(source).await?;
        let state = self.incidents.state(source).await?;
        let transfers = state.transfers();
        let departure = state.moments.get(&entry).and_then(|entry| transfers.find_departure(entry));
        departure.map(|departure| departure.to.clone()).ok_or(ApiError::Missing)
    }

    /// While these are held, no notification of the groups is on its way, and no other move begins. The
    /// latter keeps two incidents from being merged into each other.
    pub(crate) async fn stop_notifications(
        &self,
        groups: impl Future<Output = Result<Vec<String>, ApiError>>,
    ) -> Result<Vec<Lease>, ApiError> {
        let mut leases = vec![self.coordination.lock("moving-alerts").await.map_err(failed)?];
        // A move adds groups, so they are listed only now.
        for group in groups.await? {
            leases.push(self.lock_alert_group(&group).await?);
        }
        Ok(leases)
    }

    async fn list_groups_of(&self, ledger: &LedgerId) -> Result<Vec<String>, ApiError> {
        Ok(self.incidents.state(ledger).await?.list_alert_groups())
    }

    /// Appends the events that `plan` returns for the current state, unless it refuses.
    async fn record_planned(
        &self,
        ledger: &LedgerId,
        actor: &Actor,
        plan: impl Fn(&State) -> Result<Vec<Event>, Refusal> + Send + Sync,
    ) -> Result<(), ApiError> {
        let refusal = Mutex::new(None);
        let derive = |state: &State| {
            let planned = plan(state);
            *refusal.lock().unwrap_or_else(PoisonError::into_inner) = planned.clone().err();
            planned.unwrap_or_default()
        };
        self.incidents.record_events(ledger, &actor.id, derive).await?;
        let refusal = refusal.into_inner().unwrap_or_else(PoisonError::into_inner);
        refusal.map_or(Ok(()), |refusal| Err(refusal.into()))
    }

    /// Completes each unfinished merge or move out of `source`, by writing to the destination
    /// incident.
    pub(super) async fn complete_departures(&self, source: &LedgerId) -> Result<(), ApiError> {
        let _lease =
            self.coordination.lock(&format!("departing/{source}")).await.map_err(failed)?;
        loop {
            let state = self.incidents.state(source).await?;
            let Some(departure) = state.transfers().find_incomplete().cloned() else {
                return Ok(());
            };
            match self.deliver(source, &state, &departure).await {
                Ok(()) => {}
                // The other incident was closed, hidden or deleted meanwhile, or its author disabled.
                // Trying again would not help, and later notifications find their own way.
                Err(error @ (ApiError::Missing | ApiError::SignIn | ApiError::Refused { .. }))
                    if error != ApiError::unavailable() && error != ApiError::disk_full() =>
                {
                    tracing::warn!(%source, %error, "could not finish moving alerts");
                }
                Err(error) => return Err(error),
            }
            drop(state);
            let derive = |state: &State| plan_completion(state, &departure.to);
            self.incidents.record_events(source, &ids::SYSTEM.into(), derive).await?;
        }
    }

    /// Acts as the person who decided the move, with the rights that they have now.
    async fn deliver(
        &self,
        from: &LedgerId,
        source: &State,
        departure: &Departure,
    ) -> Result<(), ApiError> {
        let me = self.access.identify_account(&departure.by).await?;
        let caller = Caller::without_token(me.actor.clone());
        let session = Session { me: Some(me), only: None, zone: None, limits: Limits::None };
        let notifications = self.copy_notifications(from, source, departure).await?;
        let own_alert = departure.alert.as_ref().map(|_| notifications.concat());
        if let Some(notification) = &own_alert {
            self.open_for_alert(&caller, source, departure, notification).await?;
        }
        let slug = self.incidents.find_slug(&departure.to).await?;
        let (ledger, state) = self.access.authorize_incident(&session, &slug).await?;
        let (has_stream, has_alert) =
            (state.stream(&WEBHOOK_STREAM.into()).is_some(), state.alert().is_some());
        drop(state);
        if !has_stream && !source.list_alert_groups().is_empty() {
            let command = Command::Team(TeamCommand::OpenStream(Self::plan_alert_stream()));
            self.writer.execute(&caller, &ledger, &ids::command(), &command).await?;
        }
        if departure.alert.is_none() {
            for group in source.list_incomplete_groups() {
                let derive = |state: &State| plan_gap_start(state, &group);
                self.incidents.record_events(&ledger, &ids::SYSTEM.into(), derive).await?;
            }
            let derive = |state: &State| plan_return(state, source, departure);
            self.incidents.record_events(&ledger, &caller.actor.id, derive).await?;
        }
        for notification in notifications {
            let stored = self
                .store_notification(
                    &caller,
                    &ledger,
                    MOVED_NOTIFICATION_TITLE,
                    notification,
                    &BTreeSet::new(),
                )
                .await;
            stored.map_err(|error| match error {
                UploadError::Api(error) => error,
                other => refuse("could not copy a notification", other.to_string(), ""),
            })?;
        }
        let now = self.clock.now();
        let derive =
            |state: &State| plan_arrival(state, from, source, departure, &caller.actor, now);
        self.incidents.record_events(&ledger, &caller.actor.id, derive).await?;
        match own_alert.filter(|notification| !has_alert && !notification.is_empty()) {
            Some(notification) => self.start_from_alert(&session, &slug, notification, true).await,
            None => Ok(()),
        }
    }

    /// Copies the latest notification of each departing alert, without the alerts that stay. Oldest
    /// first.
    async fn copy_notifications(
        &self,
        ledger: &LedgerId,
        state: &State,
        departure: &Departure,
    ) -> Result<Vec<String>, ApiError> {
        let mut wanted: BTreeMap<EvidenceId, Vec<u32>> = BTreeMap::new();
        for report in list_last_reports(state, departure) {
            wanted.entry(report.notification).or_default().push(report.position);
        }
        let mut copies = Vec::new();
        for (id, mut positions) in wanted {
            positions.sort_unstable();
            let copy = move |_: &_, bytes: &[u8]| {
                Payload::parse(std::str::from_utf8(bytes).ok()?)?.keep(&positions)
            };
            match parse_evidence(self.bodies.as_ref(), ledger, state, id, copy).await {
                Ok(copy) => copies.push(copy),
                // It was redacted, and must not come back.
                Err(ApiError::Missing) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(copies)
    }

    /// The new incident is in the same environment, and is seen by the same accounts.
    async fn open_for_alert(
        &self,
        caller: &Caller,
        source: &State,
        departure: &Departure,
        notification: &str,
    ) -> Result<(), ApiError> {
        let incident = source.incident.as_ref().ok_or(ApiError::Missing)?;
        let to_stream =
            |name: String| NewStream { name: name.clone(), source: Some(name), owner: None };
        let sources = self.access.list_default_sources().into_iter().map(to_stream);
        let mut labels = incident.labels.clone();
        let (scope, roles) = (source.scope(), self.sources.merge_roles());
        labels.retain(|name, _| is_environment_label(name, &scope) || roles.names_place(name));
        let now = self.clock.now();
        let first = Payload::parse(notification).and_then(|payload| payload.list_alerts().next());
        let alert = first.map(|(_, alert)| alert).unwrap_or_default();
        let severity = alert.parse_labels().get("severity").and_then(|label| parse_severity(label));
        let new = NewIncident {
            title: title_alerts(notification).unwrap_or_else(|| "Moved alert".to_owned()),
            severity: severity.unwrap_or(incident.severity),
            onset: alert.find_start().map(|start| start.min(now)),
            description: String::new(),
            labels,
            streams: sources.chain([Self::plan_alert_stream()]).collect(),
            solo: false,
            private: source.is_private(),
        };
        self.writer
            .open_incident(
                caller,
                &departure.command,
                &Command::Incident(IncidentCommand::Open(new)),
            )
            .await?;
        let members = source.members.iter().filter(|_| source.is_private());
        for (id, member) in
            members.filter(|(id, member)| **id != caller.actor.id && !member.by_link)
        {
            let role =
                if member.role == Role::Coordinator { Role::Investigator } else { member.role };
            let command =
                Command::Team(TeamCommand::SetMember { member: id.clone(), role: Some(role) });
            self.writer.execute(caller, &departure.to, &ids::command(), &command).await?;
        }
        Ok(())
    }
}
