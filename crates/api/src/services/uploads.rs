//! Stores attachments, and manages the tokens with which scripts upload files.

use crate::caller::Session;
use crate::error::ApiError;
use crate::records::UploadToken;
use async_trait::async_trait;
use ledger::id::{CommandId, Slug, StreamKey};
use ledger::model::command::{Command, CommandResult};

#[async_trait]
pub trait Uploads {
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
}
