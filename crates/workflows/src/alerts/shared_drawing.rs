//! Draws an alert once for each event and each reading, however many viewers poll it.
//!
//! Each caller is still authorized, and gets the present that they may see now. The last drawing is
//! reused only if it shows that present. It is kept with the incident's cached state, so a redaction, a
//! deletion or an eviction drops it.

use super::Alerts;
use ledger::id::LedgerId;
use ledger::model::state::State;
use services::caller::Session;
use std::collections::HashMap;

impl Alerts {
    /// Viewers share a drawing only if they may read the same earlier incidents.
    pub(crate) async fn identify_resolved(
        &self,
        session: &Session,
        state: &State,
    ) -> HashMap<LedgerId, u64> {
        let mut readable = HashMap::new();
        for summary in self.analyses.list_resolved_before(session, state) {
            if let Ok((ledger, other)) =
                self.access.authorize_incident(session, &summary.row.slug).await
            {
                readable.insert(ledger, other.seq);
            }
        }
        readable
    }
}
