//! Removes secrets and personal data from an incident.

use crate::backend::Session;
use crate::error::ApiError;
use crate::records::{RedactForm, RedactionScope};
use async_trait::async_trait;
use ledger::id::{CommandId, Slug};

#[async_trait]
pub trait Redactions {
    /// Previews a redaction.
    async fn preview_redaction(
        &self,
        session: &Session,
        slug: &Slug,
        form: RedactForm,
    ) -> Result<RedactionScope, ApiError>;
    async fn apply_redaction(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: RedactForm,
    ) -> Result<RedactionScope, ApiError>;
}
