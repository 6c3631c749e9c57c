//! Removes secrets and personal data from an incident, and deletes whole incidents.

use crate::caller::Session;
use async_trait::async_trait;
use ledger::id::{CommandId, Slug};
use service_types::error::ApiError;
use service_types::records::{RedactForm, RedactionScope};
use service_types::storage::StoredIncident;

#[async_trait]
pub trait RedactionService: Send + Sync {
    /// Says what a redaction would erase, and changes nothing.
    async fn preview_redaction(
        &self,
        session: &Session,
        slug: &Slug,
        form: RedactForm,
    ) -> Result<RedactionScope, ApiError>;

    /// Refuses unless `listed` is the [summary](RedactionScope::summarize) of the preview.
    async fn apply_redaction(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: RedactForm,
        listed: String,
    ) -> Result<RedactionScope, ApiError>;

    /// Lists the incidents that the administrator can see, newest first.
    async fn list_stored_incidents(
        &self,
        session: &Session,
    ) -> Result<Vec<StoredIncident>, ApiError>;

    /// Deletes an incident for good. `confirmation` must repeat its slug.
    async fn delete_incident(
        &self,
        session: &Session,
        slug: &Slug,
        confirmation: &str,
    ) -> Result<(), ApiError>;
}
