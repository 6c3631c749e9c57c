//! Post-mortem edits, follow-ups, fixes, watches and pass summaries. See [`write`](super::write)
//! for the form conventions.

use ledger::id::{AnyId, CommandId, EvidenceId, FindingId, FollowUpId, Slug};
use ledger::model::command::CommandResult;
use leptos::prelude::*;
use service_types::error::ApiError;

#[cfg(feature = "ssr")]
use super::request::{execute, now, parse_due_time, parse_id};
#[cfg(feature = "ssr")]
use ledger::model::command::{
    Command, EvidenceCommand, FindingCommand, FixCommand, FollowUpCommand, ItemCommand,
    NoteCommand, PassEnd, ReportCommand, WatchCommand,
};

/// Ends the current pass with a summary. `fell` describes the retracted claims.
#[server(prefix = "/rpc", endpoint = "end-pass")]
pub async fn end_pass(
    slug: Slug,
    command_id: CommandId,
    believed: String,
    #[server(default)] fell: String,
    #[server(default)] next: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Note(NoteCommand::EndPass(PassEnd { believed, fell, next })))
        .await
}

/// Records a fix for a finding.
#[server(prefix = "/rpc", endpoint = "mend-finding")]
pub async fn mend_finding(
    slug: Slug,
    command_id: CommandId,
    finding: FindingId,
    by: String,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::Finding(FindingCommand::Fix(FixCommand::Mend { finding, by })),
    )
    .await
}

/// Records whether a fix addresses its finding.
#[server(prefix = "/rpc", endpoint = "check-mend")]
pub async fn check_mend(
    slug: Slug,
    command_id: CommandId,
    finding: FindingId,
    holds: bool,
    #[server(default)] why: String,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::Finding(FindingCommand::Fix(FixCommand::Check { finding, holds, why })),
    )
    .await
}

/// Repeats a query periodically and shows the result in the war room.
#[server(prefix = "/rpc", endpoint = "pin-watch")]
pub async fn pin_watch(
    slug: Slug,
    command_id: CommandId,
    evidence: EvidenceId,
    every_secs: u32,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::Evidence(EvidenceCommand::Watch(WatchCommand::Pin { evidence, every_secs })),
    )
    .await
}

/// Stops the repeated query.
#[server(prefix = "/rpc", endpoint = "end-watch")]
pub async fn end_watch(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Evidence(EvidenceCommand::Watch(WatchCommand::End { why })))
        .await
}

/// Includes an item in the post-mortem or removes it.
#[server(prefix = "/rpc", endpoint = "pin")]
pub async fn pin(
    slug: Slug,
    command_id: CommandId,
    id: AnyId,
    pinned: bool,
) -> Result<CommandResult, ApiError> {
    // One form pins several items, so each needs its own command ID.
    let command_id = CommandId(format!("{}-{id}", command_id.0));
    execute(slug, command_id, Command::Report(ReportCommand::Pin { id, pinned })).await
}

#[server(prefix = "/rpc", endpoint = "comment")]
pub async fn comment(
    slug: Slug,
    command_id: CommandId,
    on: AnyId,
    text: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Item(ItemCommand::Comment { on, text })).await
}

/// Sets the replacement for a name in external documents; an empty alias removes it.
#[server(prefix = "/rpc", endpoint = "set-alias")]
pub async fn set_alias(
    slug: Slug,
    command_id: CommandId,
    name: String,
    #[server(default)] alias: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Report(ReportCommand::SetAlias { name, alias })).await
}

/// Signs off on a published version.
#[server(prefix = "/rpc", endpoint = "sign")]
pub async fn sign(
    slug: Slug,
    command_id: CommandId,
    version: u32,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Report(ReportCommand::Sign { version })).await
}

/// Records a follow-up task. An empty `due` means no due date.
#[server(prefix = "/rpc", endpoint = "record-follow-up")]
pub async fn record_follow_up(
    slug: Slug,
    command_id: CommandId,
    text: String,
    #[server(default)] answers: String,
    #[server(default)] owner: String,
    #[server(default)] due: String,
    #[server(default)] ticket: String,
) -> Result<CommandResult, ApiError> {
    let (answers, due) = (parse_id(&answers)?, parse_due_time("due", &due, now()?)?);
    execute(
        slug,
        command_id,
        Command::Report(ReportCommand::FollowUp(FollowUpCommand::Record {
            text,
            answers,
            owner,
            due,
            ticket,
        })),
    )
    .await
}

/// Closes a follow-up as done or dropped.
#[server(prefix = "/rpc", endpoint = "close-follow-up")]
pub async fn close_follow_up(
    slug: Slug,
    command_id: CommandId,
    follow_up: FollowUpId,
    done: bool,
    #[server(default)] why: String,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::Report(ReportCommand::FollowUp(FollowUpCommand::Close { follow_up, done, why })),
    )
    .await
}
