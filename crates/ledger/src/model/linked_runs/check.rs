//! Ties a query to the check of a playbook that it was sent for.

use crate::id::EvidenceId;
use crate::model::event::{Event, EvidenceEvent};
use crate::model::state::{Evidence, State};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlaybookCheck {
    /// The ID of the playbook.
    pub playbook: String,
    /// The ID of the check within it.
    pub check: String,
    /// The label matchers that were added to every selector.
    pub matchers: String,
}

impl PlaybookCheck {
    pub fn new(playbook: &str, check: &str, matchers: &str) -> Self {
        Self { playbook: playbook.into(), check: check.into(), matchers: matchers.into() }
    }

    /// The event that follows the `query.asked` of `query` in the same write.
    pub fn to_event(&self, query: EvidenceId) -> Event {
        EvidenceEvent::QueuedByCheck { evidence: query, check: Some(self.clone()) }.into()
    }
}

impl State {
    /// The check that a query was sent for, and the query's PromQL.
    pub fn find_playbook_check(&self, query: EvidenceId) -> Option<(PlaybookCheck, &str)> {
        let text = self.find_run(query)?.query.ask.text();
        match self.find_details(query).and_then(|details| details.check.clone()) {
            Some(check) => Some((check, text)),
            None => PlaybookCheck::read_old(text),
        }
    }

    pub fn is_playbook_check(&self, query: EvidenceId) -> bool {
        self.find_details(query).is_some_and(|details| details.is_check)
            || self.find_run(query).is_some_and(|run| PlaybookCheck::is_old(run.query.ask.text()))
    }

    /// A check returns a derived value, which an analysis of the same metrics would misread.
    pub fn primary_evidence_except_checks(
        &self,
    ) -> impl DoubleEndedIterator<Item = &Arc<Evidence>> + Clone {
        self.primary_evidence().filter(|record| !self.is_playbook_check(record.id))
    }
}
