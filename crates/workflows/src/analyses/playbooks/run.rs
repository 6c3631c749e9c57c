//! Queues the queries of playbook checks.

use crate::analyses::Analyses;
use core_services::queries::runs::source_of;
use core_services::requests::ids;
use ledger::access::authorization::{Act, may};
use ledger::id::{CommandId, EvidenceId, LedgerId, StreamKey};
use ledger::model::command::{Command, ItemCommand};
use playbooks::{LogIndex, PlannedCheck, Playbook, choose_log_scope, plan_log_searches};
use service_types::error::ApiError;
use service_types::records::RunStarted;
use services::caller::Caller;
use std::collections::BTreeSet;

impl Analyses {
    /// Adds searches to the run of `metric_check`. A source that refuses the actor or the search is
    /// left out, and the check then says that it needs a log.
    pub(crate) async fn run_log_checks(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        command_id: &CommandId,
        playbooks: &[&Playbook],
        metric_check: &PlannedCheck,
    ) -> Result<Vec<EvidenceId>, ApiError> {
        // The metric checks may have started solo mode.
        let state = self.incidents.state(ledger).await?;
        let person =
            state.find_agent_owner(&caller.actor.id).unwrap_or_else(|| caller.actor.id.clone());
        let works_alone = state
            .incident
            .as_ref()
            .is_some_and(|incident| incident.solo && incident.coordinator == person);
        let mut searched = BTreeSet::new();
        let mut queued = Vec::new();
        for stream in &state.streams {
            let Some(name) = &stream.source else { continue };
            // A query takes a free stream, which must not happen unasked in a team.
            if !works_alone && may(&state, &caller.actor, Act::GetHelp(&stream.key)).is_err() {
                continue;
            }
            let opened =
                self.queries.open_source(caller, (ledger, &state), command_id, &stream.key).await;
            let Ok(source) = opened else { continue };
            if !searched.insert(name) || !self.has_live_logs(name) {
                continue;
            }
            for PlannedCheck { check, title, query, .. } in
                self.plan_log_checks(caller, ledger, &stream.key, playbooks, metric_check).await?
            {
                let key = format!("search-{}-{}", searched.len(), queued.len());
                if let RunStarted::InLine { evidence, .. } =
                    source.submit_check(&key, query, check).await?
                {
                    let rename =
                        Command::Item(ItemCommand::SetTitle { item: evidence.into(), title });
                    let rename_id = ids::derive_command(command_id, &format!("title-{key}"));
                    self.writer.execute(caller, ledger, &rename_id, &rename).await?;
                    queued.push(evidence);
                }
            }
        }
        Ok(queued)
    }

    pub(crate) fn has_live_logs(&self, source: &str) -> bool {
        self.catalog.find_source(source).is_ok_and(|logs| {
            logs.descriptor().has_documents() && !logs.recording && !logs.index.is_empty()
        })
    }

    /// Plans the searches of a stream with live logs, for the run of `metric_check`. `caller` must be
    /// authorized already.
    pub(crate) async fn plan_log_checks(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        stream: &StreamKey,
        playbooks: &[&Playbook],
        metric_check: &PlannedCheck,
    ) -> Result<Vec<PlannedCheck>, ApiError> {
        let state = self.incidents.state(ledger).await?;
        let source = source_of(&state, stream)?;
        let logs = self.catalog.find_source(&source)?;
        let (window, matchers) = (metric_check.query.window, &metric_check.check.matchers);
        let scope = match choose_log_scope(&state, playbooks, matchers) {
            Some(scope) => {
                self.queries.translate_log_scope(caller, ledger, stream, &scope, window).await?
            }
            None => None,
        };
        let roles = self.sources.roles(&source);
        let index = LogIndex {
            name: &logs.index,
            time_field: &logs.time_field,
            message_field: roles.message.as_deref(),
        };
        Ok(plan_log_searches(playbooks, index, window, matchers, scope.as_ref()))
    }
}
