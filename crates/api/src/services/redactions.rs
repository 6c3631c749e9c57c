//! Removes secrets and personal data from an incident.

use crate::backend::Session;
use crate::error::ApiError;
use crate::records::{LinkedRedactions, RedactForm, RedactionScope};
use async_trait::async_trait;
use ledger::id::{CommandId, EvidenceId, Slug};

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
    /// Previews what the redaction removes from other incidents.
    async fn list_linked_redactions(
        &self,
        session: &Session,
        slug: &Slug,
        form: &RedactForm,
    ) -> Result<LinkedRedactions, ApiError>;
    /// Lists the files in which a redaction could miss a text, such as archives, images and PDFs.
    async fn list_unsearchable_files(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Vec<EvidenceId>, ApiError>;
}
