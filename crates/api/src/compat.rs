//! Names from release 0.1.0 that have changed. Inquest itself does not use them.

#[cfg(feature = "backend")]
mod facade;
mod source_card;

#[cfg(feature = "backend")]
pub mod backend {
    pub use super::facade::Backend;
}

/// Executes a batch through an implementation that knows only single commands.
#[cfg(feature = "backend")]
pub(crate) async fn execute_separately(
    service: &(impl crate::services::Commands + Sync + ?Sized),
    session: &crate::backend::Session,
    slug: &ledger::id::Slug,
    command_id: ledger::id::CommandId,
    batch: crate::batch::Batch,
) -> Result<ledger::model::command::CommandResult, crate::error::ApiError> {
    let mut all = ledger::model::command::CommandResult::default();
    let (mut commands, mut index) = (batch.commands().to_vec(), 0);
    while let Some(command) = commands.get(index).cloned() {
        let id = match index {
            0 => command_id.clone(),
            _ => ledger::id::CommandId(format!("{:.70}-{index}", command_id.0)),
        };
        let result = service.execute_command(session, slug, id, command).await?;
        (all.seq, all.hint) = (result.seq, all.hint.or(result.hint));
        all.ids.extend(result.ids);
        all.cites.extend(result.cites);
        index += 1;
        if index == batch.commands().len() {
            commands.extend(batch.build_dependent(&all.ids));
        }
    }
    Ok(all)
}

pub mod records {
    pub use super::source_card::{ACTIVITY, NOTES, UNSUPPORTED};
}
