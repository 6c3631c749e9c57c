//! Deletes a whole incident at an administrator's request.

use super::Redactor;
use core_services::commands::execute::{MAX_ATTEMPTS, write_conflict};
use core_services::failed;
use core_services::requests::actors::signed_in;
use core_services::requests::refusal::refuse;
use ledger::access::authorization::Audience;
use ledger::id::Slug;
use service_types::error::ApiError;
use service_types::storage::StoredIncident;
use services::caller::Session;
use store::deletion::Deletion;

impl Redactor {
    pub(crate) async fn measure_incidents(
        &self,
        session: &Session,
    ) -> Result<Vec<StoredIncident>, ApiError> {
        let events = self.store.measure_events().await.map_err(failed)?;
        let blobs = self.bodies.measure().await.map_err(failed)?;
        let summaries = self.access.list_summaries(session).await?;
        let incidents = summaries.iter().map(|summary| {
            let bytes = events.get(&summary.ledger).into_iter().chain(blobs.get(&summary.ledger));
            let is_private = summary.audience != Audience::Everyone;
            StoredIncident::new(summary.row.clone(), is_private, bytes.sum())
        });
        Ok(incidents.collect())
    }

    /// The caller has checked that the session is an administrator's.
    pub(crate) async fn delete_confirmed(
        &self,
        session: &Session,
        slug: &Slug,
        confirmation: &str,
    ) -> Result<(), ApiError> {
        if confirmation.trim() != slug.0 {
            return Err(refuse(
                "could not delete the incident",
                "the confirmation differs from its URL name",
                "Type the name that follows /i/ in the incident's URL.",
            ));
        }
        let (service, session, slug) = (self.clone(), session.clone(), slug.clone());
        // In a task, so that a client that disconnects does not leave the evidence behind.
        let task = self.tasks.spawn("removal", async move {
            let deletion = service.delete_rows(&session, &slug).await?;
            let is_removed = service.incidents.finish_deletion(deletion).await;
            service.purger.purge_after_deletion(is_removed).await
        });
        task.await.map_err(failed)?
    }

    async fn delete_rows(&self, session: &Session, slug: &Slug) -> Result<Deletion, ApiError> {
        // A later event could have made the incident private, so it is authorized again.
        for _ in 0..MAX_ATTEMPTS {
            let (ledger, state) = self.access.authorize_incident(session, slug).await?;
            let actor = &signed_in(session)?.actor.id;
            if let Some(deletion) = self.incidents.delete_rows_at(&ledger, &state, actor).await? {
                return Ok(deletion);
            }
        }
        Err(write_conflict().into())
    }
}
