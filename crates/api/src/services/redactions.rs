//! Removes secrets and personal data from an incident.

use crate::caller::Session;
use crate::error::ApiError;
use crate::records::{RedactForm, RedactionScope};
use async_trait::async_trait;
use ledger::id::{CommandId, Slug};

#[async_trait]
pub trait Redactions {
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
}
