//! Writes to incidents.

use crate::batch::Batch;
use crate::caller::Session;
use async_trait::async_trait;
use ledger::id::{CommandId, Slug};
use ledger::model::command::{Command, CommandResult};
use service_types::error::ApiError;

#[async_trait]
pub trait WriteService: Send + Sync {
    /// Opens a new incident.
    async fn create_incident(
        &self,
        session: &Session,
        command_id: CommandId,
        command: Command,
    ) -> Result<Slug, ApiError>;

    /// Authorizes and executes a command, retrying on a write conflict.
    async fn execute_command(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        command: Command,
    ) -> Result<CommandResult, ApiError>;

    /// Executes all commands of `batch` in one write, or none of them.
    async fn execute_batch(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        batch: Batch,
    ) -> Result<CommandResult, ApiError>;
}
