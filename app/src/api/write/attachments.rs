//! Evidence other than query results.

use ledger::id::{CommandId, Slug, StreamKey};
use ledger::model::command::CommandResult;
use leptos::prelude::*;
use service_types::error::ApiError;

#[cfg(feature = "ssr")]
use crate::api::request::{
    execute, incident_times, parse_event_time, parse_id, parse_lines, request_context,
};
#[cfg(feature = "ssr")]
use ledger::model::command::{Command, EvidenceCommand};
#[cfg(feature = "ssr")]
use ledger::model::event::Material;

/// Adds a link, code reference or statement as evidence. `is` selects the kind.
#[server(prefix = "/rpc", endpoint = "add-material")]
pub async fn add_material(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    title: String,
    is: String,
    #[server(default)] url: String,
    #[server(default)] repository: String,
    #[server(default)] commit: String,
    #[server(default)] path: String,
    #[server(default)] lines: String,
    #[server(default)] who: String,
    #[server(default)] said_at: String,
    #[server(default)] first_hand: Option<String>,
    #[server(default)] question: String,
) -> Result<CommandResult, ApiError> {
    let times = incident_times(&slug).await?;
    let material = match is.as_str() {
        "code" => Material::Code { repository, commit, path, lines: parse_lines(&lines)? },
        "statement" => Material::Statement {
            who,
            said_at: parse_event_time("said_at", &said_at, &times)?.unwrap_or(times.now()),
            first_hand: first_hand.is_some(),
        },
        _ => Material::Link { url, why: "not asked here".to_owned() },
    };
    execute(
        slug,
        command_id,
        Command::Evidence(EvidenceCommand::Add {
            stream,
            title,
            material,
            raw: None,
            question: parse_id(&question)?,
        }),
    )
    .await
}

/// Adds pasted text with the time it was captured, which may be empty.
#[server(prefix = "/rpc", endpoint = "add-paste-dated")]
pub async fn add_dated_paste(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    title: String,
    text: String,
    #[server(default)] question: String,
    #[server(default)] taken_at: String,
) -> Result<CommandResult, ApiError> {
    let taken_at = parse_event_time("taken_at", &taken_at, &incident_times(&slug).await?)?;
    let title = evidence::time::capture_time::append(title, taken_at);
    let (backend, session) = request_context().await?;
    let command = Command::Evidence(EvidenceCommand::Add {
        stream,
        title,
        material: Material::Paste,
        raw: None,
        question: parse_id(&question)?,
    });
    backend
        .files
        .add_attachment(&session, &slug, command_id, command, "text/plain", text.as_bytes())
        .await
}
