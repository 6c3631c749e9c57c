//! Writes that shape the post-mortem and what comes after it, and the end of a pass. Forms as in [`write`](super::write).

use api::error::ApiError;
use ledger::command::CommandResult;
use ledger::event::{Part, Profile};
use ledger::id::{AnyId, CommandId, EvidenceId, FindingId, FollowUpId, Slug};
use leptos::prelude::*;

#[cfg(feature = "ssr")]
use super::door::{act, due_at, id, now};
#[cfg(feature = "ssr")]
use ledger::command::{Command, DocumentCommand, FixCommand, FollowUpCommand, PassEnd, WatchCommand};

/// Ends the current pass with what the room takes from it.
#[server(prefix = "/rpc", endpoint = "end-pass")]
pub async fn end_pass(
    slug: Slug,
    command_id: CommandId,
    believed: String,
    #[server(default)] fell: String,
    #[server(default)] next: String,
) -> Result<CommandResult, ApiError> {
    act(slug, command_id, Command::EndPass(PassEnd { believed, fell, next })).await
}

/// Records a fix for a finding.
#[server(prefix = "/rpc", endpoint = "mend-finding")]
pub async fn mend_finding(slug: Slug, command_id: CommandId, finding: FindingId, by: String) -> Result<CommandResult, ApiError> {
    act(slug, command_id, Command::Mend(FixCommand::Mend { finding, by })).await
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
    act(slug, command_id, Command::Mend(FixCommand::Check { finding, holds, why })).await
}

/// Lets a run be repeated for everybody to see.
#[server(prefix = "/rpc", endpoint = "pin-watch")]
pub async fn pin_watch(slug: Slug, command_id: CommandId, evidence: EvidenceId, every_secs: u32) -> Result<CommandResult, ApiError> {
    act(slug, command_id, Command::Watch(WatchCommand::Pin { evidence, every_secs })).await
}

/// Repeats nothing any more.
#[server(prefix = "/rpc", endpoint = "end-watch")]
pub async fn end_watch(slug: Slug, command_id: CommandId, #[server(default)] why: String) -> Result<CommandResult, ApiError> {
    act(slug, command_id, Command::Watch(WatchCommand::End { why })).await
}

/// Writes the prose of a part; an empty text leaves it to the record.
#[server(prefix = "/rpc", endpoint = "write-part")]
pub async fn write_part(slug: Slug, command_id: CommandId, part: Part, #[server(default)] text: String) -> Result<CommandResult, ApiError> {
    act(slug, command_id, Command::Document(DocumentCommand::Write { part, text })).await
}

/// Takes something into the post-mortem, or leaves it out again.
#[server(prefix = "/rpc", endpoint = "pin")]
pub async fn pin(slug: Slug, command_id: CommandId, id: AnyId, pinned: bool) -> Result<CommandResult, ApiError> {
    // One form pins many things.
    let command_id = CommandId(format!("{}-{id}", command_id.0));
    act(slug, command_id, Command::Document(DocumentCommand::Pin { id, pinned })).await
}

/// Remarks on something.
#[server(prefix = "/rpc", endpoint = "comment")]
pub async fn comment(slug: Slug, command_id: CommandId, on: AnyId, text: String) -> Result<CommandResult, ApiError> {
    act(slug, command_id, Command::Document(DocumentCommand::Comment { on, text })).await
}

/// Says what a name reads as outside the house; an empty alias leaves the name.
#[server(prefix = "/rpc", endpoint = "set-alias")]
pub async fn set_alias(
    slug: Slug,
    command_id: CommandId,
    name: String,
    #[server(default)] alias: String,
) -> Result<CommandResult, ApiError> {
    act(slug, command_id, Command::Document(DocumentCommand::SetAlias { name, alias })).await
}

/// Puts a version out.
#[server(prefix = "/rpc", endpoint = "publish")]
pub async fn publish(
    slug: Slug,
    command_id: CommandId,
    profile: Profile,
    #[server(default)] why: String,
) -> Result<CommandResult, ApiError> {
    act(slug, command_id, Command::Document(DocumentCommand::Publish { profile, why })).await
}

/// Stands by a version.
#[server(prefix = "/rpc", endpoint = "sign")]
pub async fn sign(slug: Slug, command_id: CommandId, version: u32) -> Result<CommandResult, ApiError> {
    act(slug, command_id, Command::Document(DocumentCommand::Sign { version })).await
}

/// Records what is to be done. A day that is empty is none.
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
    let (answers, due) = (id(&answers)?, due_at(&due, now()?)?);
    act(slug, command_id, Command::FollowUp(FollowUpCommand::Record { text, answers, owner, due, ticket })).await
}

/// Says who does a follow-up until when.
#[server(prefix = "/rpc", endpoint = "assign-follow-up")]
pub async fn assign_follow_up(
    slug: Slug,
    command_id: CommandId,
    follow_up: FollowUpId,
    #[server(default)] owner: String,
    #[server(default)] due: String,
    #[server(default)] ticket: String,
) -> Result<CommandResult, ApiError> {
    let due = due_at(&due, now()?)?;
    act(slug, command_id, Command::FollowUp(FollowUpCommand::Assign { follow_up, owner, due, ticket })).await
}

/// Is done with a follow-up.
#[server(prefix = "/rpc", endpoint = "close-follow-up")]
pub async fn close_follow_up(
    slug: Slug,
    command_id: CommandId,
    follow_up: FollowUpId,
    done: bool,
    #[server(default)] why: String,
) -> Result<CommandResult, ApiError> {
    act(slug, command_id, Command::FollowUp(FollowUpCommand::Close { follow_up, done, why })).await
}
