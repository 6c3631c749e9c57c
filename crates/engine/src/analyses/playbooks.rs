//! Runs playbook checks, reports their results and files their hypotheses.
//!
//! Results are computed from the incident's evidence, so viewing them sends no query.

mod file;
mod history;
mod report;
mod run;

use crate::Engine;
use crate::requests::refusal::refuse;
use api::caller::Session;
use api::error::ApiError;
use api::playbooks::{PlaybookReport, RunChecksRequest, RunSelection};
use api::services::Playbooks;
use async_trait::async_trait;
use ledger::id::{CommandId, EvidenceId, Slug};
use ledger::model::command::CommandResult;
use ledger::model::state::State;
use playbooks::{CheckQuery, Playbook, alerting_rules, built_in};

#[async_trait]
impl Playbooks for Engine {
    async fn load_playbook_report(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        selection: RunSelection,
    ) -> Result<PlaybookReport, ApiError> {
        self.evaluate_playbooks(session, slug, Some(state), selection).await
    }

    async fn run_checks(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        request: &RunChecksRequest,
    ) -> Result<Vec<EvidenceId>, ApiError> {
        self.run_playbook_checks(session, slug, command_id, request).await
    }

    async fn file_playbook(
        &self,
        session: &Session,
        slug: &Slug,
        playbook: &str,
        selection: RunSelection,
    ) -> Result<CommandResult, ApiError> {
        Engine::file_playbook(self, session, slug, playbook, selection).await
    }
}

impl Engine {
    /// Replaces the built-in playbooks. Has no effect once a playbook has been used.
    pub fn set_playbooks(&self, playbooks: Vec<Playbook>) {
        self.0.playbooks.get_or_init(|| playbooks);
    }

    /// Exports the checks as Prometheus alerting rules, with the metric names of the selected run.
    pub async fn export_alerting_rules(
        &self,
        session: &Session,
        slug: &Slug,
        selection: RunSelection,
    ) -> Result<String, ApiError> {
        let (_, state, _) = self.authorize_read(session, slug).await?;
        let runs = history::list_runs(&state);
        let queries = history::select(&runs, selection).into_iter().flat_map(|run| &run.queries);
        let executed: Vec<_> =
            queries.map(|recorded| CheckQuery::new(&recorded.check, recorded.expression)).collect();
        self.audit_export(session, slug, "Alerting rules").await?;
        Ok(alerting_rules(self.playbooks(), &executed))
    }

    pub(crate) fn playbooks(&self) -> &[Playbook] {
        self.0.playbooks.get_or_init(built_in)
    }

    fn find_playbook(&self, id: &str) -> Result<&Playbook, ApiError> {
        self.playbooks().iter().find(|playbook| playbook.id == id).ok_or_else(|| {
            let ids: Vec<&str> =
                self.playbooks().iter().map(|playbook| playbook.id.as_str()).collect();
            let hint = format!("Choose one of: {}.", ids.join(", "));
            refuse("could not use the playbook", format!("there is no playbook \"{id}\""), &hint)
        })
    }
}
