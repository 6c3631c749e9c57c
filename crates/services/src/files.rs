//! Stores and reads files, and turns their timestamped entries into timeline entries.

use crate::caller::Session;
use async_trait::async_trait;
use ledger::id::{CommandId, EvidenceId, Slug, StreamKey};
use ledger::model::command::{Command, CommandResult};
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::files::{FileReport, FileSettings};
use service_types::records::{
    TextFilter, TextPage, TimelineImportForm, TimestampedEntries, UploadToken,
};
use service_types::thread_dumps::DumpComparison;

#[async_trait]
pub trait FileService: Send + Sync {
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

    /// Stores an attachment, such as pasted text or an image, and executes the command that adds
    /// it.
    async fn add_attachment(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        command: Command,
        media_type: &str,
        bytes: &[u8],
    ) -> Result<CommandResult, ApiError>;

    /// Creates an upload token that expires after `hours`.
    async fn create_upload_token(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        hours: u32,
    ) -> Result<UploadToken, ApiError>;

    /// Revokes a stream's upload tokens and returns how many were still valid.
    async fn revoke_upload_tokens(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
    ) -> Result<u64, ApiError>;

    async fn describe_file(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        evidence: EvidenceId,
    ) -> Result<FileReport, ApiError>;

    async fn read_text(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        evidence: EvidenceId,
        filter: &TextFilter,
    ) -> Result<TextPage, ApiError>;

    /// Compares the dump with the key `selected` to those taken with it. The default is the latest
    /// upload. Returns `None` if the incident has no dumps.
    async fn compare_dumps(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        selected: &str,
    ) -> Result<Option<DumpComparison>, ApiError>;

    /// Changes how a file is read. `base` is as in [`based_on`](crate::batch::Batch::based_on).
    async fn correct_file(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        evidence: EvidenceId,
        settings: FileSettings,
        base: Option<u64>,
    ) -> Result<CommandResult, ApiError>;
}
