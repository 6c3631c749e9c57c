//! Selects the incidents that a caller may see.

use super::Access;
use crate::failed;
use crate::incidents::listing::Summary;
use ledger::id::LedgerId;
use service_types::error::ApiError;
use services::caller::Session;
use std::cmp::Reverse;
use std::sync::Arc;
use store::LedgerKind;

impl Access {
    /// Lists the incidents that the session may see, newest first.
    pub async fn list_summaries(&self, session: &Session) -> Result<Vec<Arc<Summary>>, ApiError> {
        Ok(self.partition_incidents(session).await?.0)
    }

    /// Like [`list_summaries`](Self::list_summaries), and also returns all other ledgers.
    pub(crate) async fn partition_incidents(
        &self,
        session: &Session,
    ) -> Result<(Vec<Arc<Summary>>, Vec<LedgerId>), ApiError> {
        self.incidents.load_saved_summaries().await.map_err(failed)?;
        let (mut visible, mut hidden) = (Vec::new(), Vec::new());
        for stored in self.store.list_ledgers().await.map_err(failed)? {
            if stored.kind == LedgerKind::Incident
                && session.only.as_ref().is_none_or(|only| *only == stored.slug)
                && let Some(summary) = self.incidents.summarize(&stored).await?
                && self.is_visible(session, &stored.slug, &summary.audience)
                && session
                    .limits
                    .credential()
                    .is_none_or(|own| !summary.barred_owners.contains(&own.owner))
            {
                visible.push(summary);
            } else {
                hidden.push(stored.ledger);
            }
        }
        visible.sort_by_key(|summary| Reverse(summary.row.opened));
        Ok((visible, hidden))
    }
}
