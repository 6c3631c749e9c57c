//! Turns the timestamped entries of evidence into timeline entries.

use crate::caller::Session;
use crate::error::ApiError;
use crate::records::{TimelineImportForm, TimestampedEntries};
use async_trait::async_trait;
use ledger::id::{CommandId, EvidenceId, Slug};
use ledger::model::command::CommandResult;

#[async_trait]
pub trait TimelineImports {
    /// Lists the timestamped entries in a piece of evidence that contain `filter`.
    async fn list_timestamped_entries(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
        filter: &str,
    ) -> Result<TimestampedEntries, ApiError>;
    /// Imports entries from evidence into the timeline.
    async fn import_into_timeline(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: TimelineImportForm,
    ) -> Result<CommandResult, ApiError>;
    /// Reruns a timeline feed's query up to now and waits until its new entries are imported.
    async fn refresh_timeline_feed(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        first: EvidenceId,
    ) -> Result<CommandResult, ApiError>;
}
