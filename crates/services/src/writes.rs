//! Writes to incidents.

use crate::batch::Batch;
use crate::caller::Session;
use async_trait::async_trait;
use ledger::id::{CommandId, Slug};
use ledger::model::command::{Command, CommandResult};
use ledger::model::refusal::Refusal;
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

    /// Decides each command alone without saving it, and returns what is wrong with its input, if
    /// anything. Any other refusal, such as a missing permission, is the error.
    async fn find_input_faults(
        &self,
        session: &Session,
        slug: &Slug,
        commands: &[Command],
    ) -> Result<Vec<Option<Refusal>>, ApiError>;
}
