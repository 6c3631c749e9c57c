//! Records a person's change of the scope, and scans again with their access.
//!
//! A running first look has somebody else's access, so it does not scan the new scope. It gives up its
//! scans and finishes its chart and history. The next first look starts after that.

use crate::alerts::Alerts;
use crate::alerts::first_look::FirstLook;
use crate::analyses::declared_scope::require_open;
use core_services::access::source_access::authorize_contributor;
use core_services::requests::actors::signed_in;
use core_services::requests::ids;
use core_services::requests::refusal::refuse;
use core_services::results::redacted::reject_redacted_text;
use ledger::id::{ActorId, EvidenceId, LedgerId, Slug};
use ledger::model::actor::Actor;
use ledger::model::event::{Event, EvidenceEvent, QueryEnd};
use ledger::model::refusal::RefusalKind;
use ledger::model::state::State;
use ledger::rules::alert::ScanPeriod;
use ledger::rules::scope::{Extent, RuleChoice, ScopeChange};
use scan::changes::{check_label_filter, check_log_filter, measure_coverage};
use service_types::changes::NAME;
use service_types::error::ApiError;
use service_types::scope::NextScan;
use services::caller::Session;
use std::future::pending;
use std::sync::{Mutex, PoisonError};

const OPERATION: &str = "could not change the scope";

impl Alerts {
    pub(crate) async fn record_scope_change(
        &self,
        session: &Session,
        slug: &Slug,
        mut change: ScopeChange,
    ) -> Result<NextScan, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let actor = &signed_in(session)?.actor;
        self.authorize_scope(actor, &ledger, &state).await?;
        if !self.analyses.has_live_scan_target(&state) {
            let hint = "Add a stream with metrics or logs.";
            return Err(refuse(OPERATION, "the incident has no live source to scan", hint));
        }
        if let ScopeChange::Edit(edit) = &mut change {
            edit.label_filter.wanted = check_label_filter(&edit.label_filter.wanted)?;
            edit.log_filter.wanted = check_log_filter(&edit.log_filter.wanted)?;
        }
        let decide = |state: &State| self.decide_scope_change(session, state, &change);
        self.record_unless_refused(&ledger, &actor.id, decide).await?;

        let state = self.incidents.state(&ledger).await?;
        let windows = measure_coverage(&state).windows;
        if state.scope().extent == Extent::Undecided {
            return Ok(NextScan::Nobody);
        }
        if state.alert().is_none() || state.find_first_look_interruption().is_some() {
            return Ok(NextScan::Caller(windows));
        }
        if state.is_first_look_superseded() {
            self.tasks.spawn(
                "scope_change",
                self.clone().scan_after_first_look(
                    actor.clone(),
                    ledger,
                    state.scope().changed_after,
                ),
            );
        } else {
            self.restart_first_look(actor, ledger, &state, ScanPeriod::Scanned).await?;
        }
        Ok(NextScan::FirstLook)
    }

    fn decide_scope_change(
        &self,
        session: &Session,
        state: &State,
        change: &ScopeChange,
    ) -> Result<Vec<Event>, ApiError> {
        let actor = &signed_in(session)?.actor;
        authorize_contributor(state, actor)?;
        require_open(state)?;
        let scope = change.apply(state).map_err(|refusal| match refusal.kind {
            // The dialog answers this error by showing the current scope with the person's input.
            RefusalKind::Conflict => ApiError::outdated_save(&refusal.why),
            _ => refusal.into(),
        })?;
        if let ScopeChange::Edit(_) = change
            && reject_redacted_text(state, &(scope.write_matchers() + &scope.log_filter)).is_some()
        {
            let hint = "Replace or remove the part that reads [redacted].";
            return Err(refuse(OPERATION, "a part of a filter or a name was redacted", hint));
        }
        let mut events = Vec::new();
        if scope != state.scope() {
            events.push(scope.to_event());
            events.extend(cancel_scans(state, &actor.id));
        }
        if matches!(change, ScopeChange::Edit(edit) if edit.is_remembered) {
            self.analyses.authorize_remembering(session, state)?;
            if !scope.is_narrow() {
                let why = "a search of everything is never remembered";
                return Err(refuse(OPERATION, why, "Select a namespace or a service."));
            }
            events.push(RuleChoice::build_event(Some(&scope)));
        }
        Ok(events)
    }

    /// Leaves the scan to a later change of the scope, if there is one. If this server stops first, the
    /// pages say that the scope has not been scanned.
    async fn scan_after_first_look(self, actor: Actor, ledger: LedgerId, change: u64) {
        let scan = async {
            let has_ended = |state: &State| !state.is_first_look_superseded();
            let state = self.incidents.wait_until(&ledger, &has_ended, pending()).await?;
            if state.scope().changed_after != change {
                return Ok(());
            }
            self.restart_first_look(&actor, ledger.clone(), &state, ScanPeriod::Scanned).await
        };
        if let Some(Err(error)) = self.tasks.stopping().run_until_cancelled(scan).await {
            tracing::warn!(%ledger, %error, "could not scan a changed scope");
        }
    }

    /// Like `IncidentStore::record_events`, for a decision that the latest state can refuse.
    pub(crate) async fn record_unless_refused(
        &self,
        ledger: &LedgerId,
        author: &ActorId,
        decide: impl Fn(&State) -> Result<Vec<Event>, ApiError> + Send + Sync,
    ) -> Result<(), ApiError> {
        let last_refusal = Mutex::new(None);
        let derive = |state: &State| {
            let decision = decide(state);
            *last_refusal.lock().unwrap_or_else(PoisonError::into_inner) =
                decision.as_ref().err().cloned();
            decision.unwrap_or_default()
        };
        self.incidents.record_events(ledger, author, derive).await?;
        last_refusal.into_inner().unwrap_or_else(PoisonError::into_inner).map_or(Ok(()), Err)
    }
}

impl FirstLook {
    /// Returns `None` as soon as a person has changed the scope.
    pub(in crate::alerts) async fn run_until_superseded<T>(
        &self,
        work: impl Future<Output = T>,
    ) -> Option<T> {
        let Self { service, ledger, .. } = self;
        if service.incidents.state(ledger).await.is_ok_and(|state| state.is_first_look_superseded())
        {
            return None;
        }
        tokio::select! {
            biased;
            Ok(_) = service.incidents.wait_until(ledger, &State::is_first_look_superseded, pending()) => None,
            output = work => Some(output),
        }
    }
}

/// Ends the running scans of Inquest and of this person. A colleague's scan goes on.
fn cancel_scans(state: &State, person: &ActorId) -> Vec<Event> {
    let is_running_scan = |id: &EvidenceId| {
        state.is_pending(*id)
            && state.find_analysis_run(*id).is_some_and(|run| run.analysis == NAME)
    };
    let cancel = |evidence| {
        Event::Evidence(EvidenceEvent::QueryEnded {
            evidence,
            how: QueryEnd::Cancelled,
            why: "the scope was changed".to_owned(),
        })
    };
    let own = (state.evidence.values())
        .filter(|record| record.recorded.by == *person || record.recorded.by.0 == ids::SYSTEM);
    own.map(|record| record.id).filter(is_running_scan).map(cancel).collect()
}
