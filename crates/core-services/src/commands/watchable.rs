//! Decides which queries may be repeated by a watch.

use super::Writer;
use evidence::query::mcp::ToolCall;
use ledger::id::EvidenceId;
use ledger::model::refusal::{Refusal, RefusalKind};
use ledger::model::state::{Run, State};
use service_types::error::ApiError;

impl Writer {
    /// Refuses to watch a query that must not run by itself.
    pub(crate) fn check_watchable(
        &self,
        state: &State,
        evidence: EvidenceId,
    ) -> Result<(), ApiError> {
        let Some(why) = state.find_run(evidence).and_then(|run| self.find_watch_obstacle(run))
        else {
            return Ok(());
        };
        let hint = "Run the query by hand when you need it.";
        Err(Refusal::new(RefusalKind::Conflict, format!("watching {evidence}"), why, hint).into())
    }

    pub fn find_watch_obstacle(&self, run: &Run) -> Option<String> {
        if ToolCall::from_spec(&run.query.ask).is_some() {
            Some("a tool may have effects, so it is never called automatically".to_owned())
        } else if self.sources.is_stressed(&run.source) {
            Some(format!("{} is under stress: automatic queries are disabled", run.source))
        } else {
            None
        }
    }
}
