//! Runs playbook checks, reports their results and files their hypotheses.
//!
//! Results are computed from the incident's evidence, so viewing them sends no query.

mod file;
mod run;

use super::Analyses;
use ledger::id::Slug;
use playbooks::{CheckQuery, alerting_rules};
use service_types::error::ApiError;
use service_types::playbooks::RunSelection;
use services::caller::Session;

impl Analyses {
    /// Exports the checks as Prometheus alerting rules, with the metric names of the selected run.
    pub async fn export_alerting_rules(
        &self,
        session: &Session,
        slug: &Slug,
        selection: RunSelection,
    ) -> Result<String, ApiError> {
        let (_, state, _) = self.access.authorize_read(session, slug).await?;
        let runs = core_services::analyzer::playbook_history::list_runs(&state);
        let queries = core_services::analyzer::playbook_history::select(&runs, selection)
            .into_iter()
            .flat_map(|run| &run.queries);
        let executed: Vec<_> =
            queries.map(|recorded| CheckQuery::new(&recorded.check, recorded.expression)).collect();
        self.audit.record_export(session, slug, "Alerting rules").await?;
        Ok(alerting_rules(self.analyzer.playbooks(), &executed))
    }
}
