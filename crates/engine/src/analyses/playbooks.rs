//! Runs playbook checks, reports their results and files their hypotheses.
//!
//! Results are computed from the incident's evidence, so viewing them sends no query.

mod file;
mod run;

use super::Analyses;
use api::caller::Session;
use api::error::ApiError;
use api::playbooks::RunSelection;
use ledger::id::Slug;
use playbooks::{CheckQuery, alerting_rules};

impl Analyses {
    /// Exports the checks as Prometheus alerting rules, with the metric names of the selected run.
    pub async fn export_alerting_rules(
        &self,
        session: &Session,
        slug: &Slug,
        selection: RunSelection,
    ) -> Result<String, ApiError> {
        let (_, state, _) = self.access.authorize_read(session, slug).await?;
        let runs = crate::analyzer::playbook_history::list_runs(&state);
        let queries = crate::analyzer::playbook_history::select(&runs, selection)
            .into_iter()
            .flat_map(|run| &run.queries);
        let executed: Vec<_> =
            queries.map(|recorded| CheckQuery::new(&recorded.check, recorded.expression)).collect();
        self.audit.record_export(session, slug, "Alerting rules").await?;
        Ok(alerting_rules(self.analyzer.playbooks(), &executed))
    }
}
