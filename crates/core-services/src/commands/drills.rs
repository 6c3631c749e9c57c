//! Opens drills, and records which of them the simulated sources show. For the server's own use.

use super::Writer;
use crate::access::command_line_session;
use crate::requests::ids;
use ledger::id::{ActionId, LedgerId, Slug};
use ledger::model::command::{Command, IncidentCommand, NewIncident};
use ledger::model::drill::DrillRecord;
use ledger::model::event::Event;
use ledger::model::state::State;
use service_types::error::ApiError;
use services::caller::Caller;
use std::collections::BTreeMap;

impl Writer {
    /// The mark is part of the first write, so that nothing ever takes the drill for a real incident.
    pub async fn open_drill(
        &self,
        caller: &Caller,
        incident: NewIncident,
        record: &DrillRecord,
    ) -> Result<Slug, ApiError> {
        let mark = |events: &mut Vec<Event>| events.push(record.to_event());
        self.open_amended(
            caller,
            &ids::command(),
            &Command::Incident(IncidentCommand::Open(incident)),
            &mark,
        )
        .await
    }

    /// The newest drill, unless it has been replaced.
    pub async fn find_current_drill(&self) -> Result<Option<LedgerId>, ApiError> {
        let summaries = self.access.list_summaries(&command_line_session()).await?;
        let Some(newest) = summaries.iter().find(|summary| summary.is_drill) else {
            return Ok(None);
        };
        Ok(self
            .incidents
            .state(&newest.ledger)
            .await?
            .find_current_drill()
            .map(|_| newest.ledger.clone()))
    }

    /// Records the actions that the simulation reacts to.
    pub async fn record_remedies(
        &self,
        ledger: &LedgerId,
        remedies: &BTreeMap<ActionId, String>,
    ) -> Result<(), ApiError> {
        self.change_drill(ledger, &|record| record.remedies.clone_from(remedies)).await
    }

    /// Cuts all drills off from their sources, before those get the data of a new one.
    pub async fn retire_drills(&self) -> Result<(), ApiError> {
        let summaries = self.access.list_summaries(&command_line_session()).await?;
        for drill in summaries.iter().filter(|summary| summary.is_drill) {
            self.change_drill(&drill.ledger, &|record| record.is_replaced = true).await?;
        }
        Ok(())
    }

    async fn change_drill(
        &self,
        ledger: &LedgerId,
        change: &(dyn Fn(&mut DrillRecord) + Sync),
    ) -> Result<(), ApiError> {
        let derive = |state: &State| {
            let Some(mut record) = state.find_current_drill() else { return Vec::new() };
            change(&mut record);
            vec![record.to_event()]
        };
        self.incidents.record_events(ledger, &ids::SYSTEM.into(), derive).await
    }
}
