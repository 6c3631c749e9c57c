//! Implements [`RedactionService`].

use super::Redactor;
use async_trait::async_trait;
use core_services::failed;
use ledger::id::{CommandId, Slug};
use service_types::error::ApiError;
use service_types::records::{RedactForm, RedactionScope};
use service_types::storage::StoredIncident;
use services::RedactionService;
use services::caller::Session;

#[async_trait]
impl RedactionService for Redactor {
    async fn list_stored_incidents(
        &self,
        session: &Session,
    ) -> Result<Vec<StoredIncident>, ApiError> {
        self.access.require_admin(session)?;
        self.measure_incidents(session).await
    }

    async fn delete_incident(
        &self,
        session: &Session,
        slug: &Slug,
        confirmation: &str,
    ) -> Result<(), ApiError> {
        self.access.require_admin(session)?;
        self.delete_confirmed(session, slug, confirmation).await
    }

    async fn preview_redaction(
        &self,
        session: &Session,
        slug: &Slug,
        form: RedactForm,
    ) -> Result<RedactionScope, ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        Ok(self.plan_redaction(session, &ledger, &form).await?.scope)
    }

    async fn apply_redaction(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: RedactForm,
        listed: String,
    ) -> Result<RedactionScope, ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        let (service, session) = (self.clone(), session.clone());
        // Pages reload during a redaction, which cancels the request. The redaction must still run
        // to its end.
        let redacting =
            async move { service.redact(&session, &ledger, &command_id, &form, &listed).await };
        self.tasks.spawn("removal", redacting).await.map_err(failed)?
    }
}
