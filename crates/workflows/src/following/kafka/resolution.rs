//! Stores the leadership of a followed incident when it is resolved, because its live readings end then.

use super::{MetricStream, Topic, find_onset};
use crate::following::{AlertFollower, MAX_DELAY_SECS};
use core_services::requests::actors::system_caller;
use core_services::requests::ids;
use core_services::requests::refusal::refuse;
use kafka_analysis::leadership;
use ledger::id::{CommandId, EvidenceId, LedgerId};
use ledger::model::event::IncidentState;
use ledger::model::state::{LifecycleChange, Stamp, State};
use service_types::error::ApiError;
use service_types::records::{LeadershipQueryForm, RunStarted};

pub(in crate::following) struct LeadershipWork<'a> {
    pub resolution: &'a Stamp,
    stream: MetricStream,
}

impl AlertFollower {
    pub(in crate::following) fn find_leadership_work<'a>(
        &self,
        state: &'a State,
    ) -> Option<LeadershipWork<'a>> {
        let resolution = find_resolution(state)?;
        let is_due = self.clock.now() < resolution.at.plus_secs(MAX_DELAY_SECS)
            && state.incident.as_ref()?.closed.is_none()
            && find_final_leadership(state).is_none();
        // The labels of a new result could bring redacted text back.
        if !is_due || !state.redactions.is_empty() {
            return None;
        }
        let stream = self.choose_stream(state, leadership::NAME)?;
        self.may_store_unasked(state, &stream.source)
            .then_some(LeadershipWork { resolution, stream })
    }

    /// The caller holds the incident's lease.
    pub(in crate::following) async fn store_final_leadership(
        &self,
        ledger: &LedgerId,
    ) -> Result<(), ApiError> {
        let state = self.incidents.state(ledger).await?;
        let Some(LeadershipWork { resolution, stream }) = self.find_leadership_work(&state) else {
            return Ok(());
        };
        if !self.may_query_unasked(&stream.source).await {
            return Ok(());
        }
        let delegation = self.find_delegation(&state, &stream.source);
        let sponsor = delegation.and(state.find_rule_sponsor()).unwrap_or(&resolution.by);
        self.access.authorize_source(sponsor, &stream.source).await?;
        let start = Topic::Leaders.find_start(find_onset(&state), resolution.at);
        let [from, to] = [start, resolution.at].map(|at| {
            delegation.map_or(at, |delegated| at.clamp(delegated.start, delegated.end)).rfc3339()
        });
        let form =
            LeadershipQueryForm::new(stream.key, Topic::Leaders.choose_filter(&state), from, to);
        // With the same ID, a second attempt on a busy source does not repeat the queued queries.
        let command_id = CommandId(format!("leadership-{ledger}-{}", resolution.seq));
        self.query_leadership((ledger, &state), &command_id, &form).await
    }
}

/// The event that resolved the incident. `None` while it has another status.
pub(crate) fn find_resolution(state: &State) -> Option<&Stamp> {
    let last =
        state.lifecycle.iter().rfind(|entry| matches!(entry.change, LifecycleChange::Status(_)))?;
    matches!(last.change, LifecycleChange::Status(IncidentState::Resolved)).then_some(&last.stamp)
}

/// The query for the leader counts that Inquest recorded after the resolution.
pub(crate) fn find_final_leadership(state: &State) -> Option<EvidenceId> {
    let resolution = find_resolution(state)?;
    let later =
        state.evidence.values().rev().take_while(|record| record.recorded.seq > resolution.seq);
    later.filter(|record| record.recorded.by.0 == ids::SYSTEM).map(|record| record.id).find(|id| {
        let run = state.find_analysis_run(*id);
        run.is_some_and(|run| run.analysis == leadership::NAME && run.part.is_empty())
    })
}

impl AlertFollower {
    /// Records and queues the queries of the Leadership page in Inquest's own name.
    async fn query_leadership(
        &self,
        incident: (&LedgerId, &State),
        command_id: &CommandId,
        form: &LeadershipQueryForm,
    ) -> Result<(), ApiError> {
        let caller = system_caller();
        let source = self.queries.open_source(&caller, incident, command_id, &form.stream).await?;
        match leadership::run_first_queries(&source.for_analysis(leadership::NAME), form).await? {
            RunStarted::InLine { .. } => Ok(()),
            RunStarted::NotSent { reason, .. } => {
                Err(refuse("could not store leadership", reason.what, &reason.todo))
            }
        }
    }
}
