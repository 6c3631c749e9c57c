//! The status, the running note and timeline entries.

use ledger::id::{CommandId, ParagraphId, Slug};
use ledger::model::command::CommandResult;
use ledger::model::event::{Milestone, Precision, TimelineEntryKind};
use leptos::prelude::*;
use service_types::error::ApiError;

#[cfg(feature = "ssr")]
use crate::api::request::{
    execute, incident_times, non_blank, now, parse_due_time, parse_timeline_entry,
};
#[cfg(feature = "ssr")]
use ledger::id::StreamKey;
#[cfg(feature = "ssr")]
use ledger::model::command::{
    Command, IncidentCommand, NewTimelineEntry, NoteCommand, TimelineCommand,
};
#[cfg(feature = "ssr")]
use ledger::model::event::Provenance;

#[server(prefix = "/rpc", endpoint = "start-pass")]
pub async fn start_pass(
    slug: Slug,
    command_id: CommandId,
    title: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Note(NoteCommand::StartPass { title })).await
}

#[server(prefix = "/rpc", endpoint = "write-impact")]
pub async fn write_impact(
    slug: Slug,
    command_id: CommandId,
    text: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Note(NoteCommand::WriteImpact { text })).await
}

/// Writes the status summary.
#[server(prefix = "/rpc", endpoint = "write-stand")]
pub async fn write_stand(
    slug: Slug,
    command_id: CommandId,
    text: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Note(NoteCommand::WriteStatus { text })).await
}

/// Sets when the next update is due: a time, `now+30m`, or empty to clear it.
#[server(prefix = "/rpc", endpoint = "set-update-due")]
pub async fn set_update_due(
    slug: Slug,
    command_id: CommandId,
    at: String,
) -> Result<CommandResult, ApiError> {
    let at = parse_due_time("at", &at, now()?)?;
    execute(slug, command_id, Command::Incident(IncidentCommand::SetUpdateDue { at })).await
}

/// Adds a paragraph to the current pass.
#[server(prefix = "/rpc", endpoint = "write-paragraph")]
pub async fn write_paragraph(
    slug: Slug,
    command_id: CommandId,
    text: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Note(NoteCommand::WriteParagraph { text })).await
}

/// Revises a paragraph. `bases` lists the sequence numbers of the edited versions, comma-separated.
#[server(prefix = "/rpc", endpoint = "revise-paragraph")]
pub async fn revise_paragraph(
    slug: Slug,
    command_id: CommandId,
    paragraph: ParagraphId,
    bases: String,
    text: String,
) -> Result<CommandResult, ApiError> {
    let bases = bases.split(',').filter_map(|base| base.trim().parse().ok()).collect();
    execute(
        slug,
        command_id,
        Command::Note(NoteCommand::ReviseParagraph { paragraph, bases, text }),
    )
    .await
}

/// Adds a timeline entry.
#[server(prefix = "/rpc", endpoint = "add-moment")]
pub async fn add_moment(
    slug: Slug,
    command_id: CommandId,
    at: String,
    #[server(default)] until: String,
    precision: Precision,
    text: String,
    #[server(default)] stream: String,
    #[server(default)] evidence: String,
    #[server(default)] kind: TimelineEntryKind,
    #[server(default)] milestone: Option<Milestone>,
    #[server(default)] series: String,
) -> Result<CommandResult, ApiError> {
    let (entry, stream) = (
        parse_timeline_entry(
            &at,
            &until,
            precision,
            None,
            text,
            &evidence,
            &incident_times(&slug).await?,
        )?,
        non_blank(stream).map(StreamKey),
    );
    let entries = vec![NewTimelineEntry {
        stream,
        kind,
        milestone,
        told: Provenance { series, ..Provenance::default() },
        ..entry
    }];
    execute(slug, command_id, Command::Timeline(TimelineCommand::Add { moments: entries })).await
}
