//! Applies the rules for [an absent coordinator](ledger::access::absence) to a write.

use super::Writer;
use crate::failed;
use evidence::time::Micros;
use ledger::access::absence::{plan_attendance, sets_status};
use ledger::access::authorization::{Permit, may_write_at};
use ledger::model::actor::Actor;
use ledger::model::command::{Command, IncidentCommand, TimelineCommand};
use ledger::model::event::Event;
use ledger::model::refusal::RefusalKind;
use ledger::model::state::State;
use service_types::error::ApiError;
use services::caller::Caller;

impl Writer {
    /// Like [`may_write_at`]. Whoever may not set the status also learns the coordinator's name.
    pub(super) async fn permit_command<'a>(
        &self,
        state: &State,
        actor: &'a Actor,
        command: &'a Command,
        now: Micros,
    ) -> Result<Permit<'a>, ApiError> {
        let mut refusal = match may_write_at(state, actor, command, now) {
            Ok(permit) => return Ok(permit),
            Err(refusal) => refusal,
        };
        if refusal.kind == RefusalKind::Forbidden
            && sets_status(command)
            && let Some(incident) = &state.incident
        {
            let names = self.auth.names().await.map_err(failed)?;
            if let Some(coordinator) = names.0.get(&incident.coordinator) {
                refusal.todo = format!("The coordinator is {}. {}", coordinator.name, refusal.todo);
            }
        }
        Err(refusal.into())
    }

    /// Like [`plan_attendance`]. A webhook raises the severity and ends alerts with its owner's token,
    /// which says nothing about where that person is.
    pub(super) fn plan_attendance_for(
        &self,
        state: &State,
        caller: &Caller,
        command: &Command,
        now: Micros,
    ) -> Option<Event> {
        let may_be_from_webhook = matches!(
            command,
            Command::Incident(IncidentCommand::ChangeSeverity { .. })
                | Command::Timeline(TimelineCommand::Correct { .. } | TimelineCommand::Name { .. })
        );
        if may_be_from_webhook && caller.limits.token().is_some() {
            return None;
        }
        plan_attendance(state, &caller.actor, command, now)
    }
}
