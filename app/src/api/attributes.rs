//! Saves the optional fields that accompany a form's main command.

use super::request::execute;
use api::error::ApiError;
use ledger::command::{Command, CommandResult};
use ledger::event::Attribute;
use ledger::id::{AnyId, CommandId, Slug};

/// Runs `command`, then sets `values` on the `existing` item or on the one it created.
///
/// A failure after creating an item becomes a hint, because resubmitting would duplicate the item.
pub(crate) async fn execute_with_attributes(
    slug: Slug,
    command_id: CommandId,
    command: Command,
    existing: Option<AnyId>,
    values: Vec<(Attribute, String)>,
) -> Result<CommandResult, ApiError> {
    let next_id = next_command_id(&command_id);
    let result = execute(slug.clone(), command_id, command).await?;
    let item = existing.or(result.ids.first().copied());
    match execute(slug, next_id, Command::SetAttributes { item, values }).await {
        Ok(last) => Ok(CommandResult { seq: last.seq, ..result }),
        Err(error) if existing.is_some() => Err(error),
        Err(error) => Ok(CommandResult {
            hint: Some(format!("Saved without its optional fields: {error}")),
            ..result
        }),
    }
}

/// The ID of a form's second command, which is the same on a retry.
pub(super) fn next_command_id(first: &CommandId) -> CommandId {
    CommandId(format!("{:.75}-next", first.0))
}
