//! Endpoints for an incident's details and its overview.

use ledger::id::{AnyId, CommandId, EvidenceId, Slug};
use ledger::model::command::CommandResult;
use leptos::prelude::*;
use service_types::error::ApiError;

#[cfg(feature = "ssr")]
use crate::api::corrected_time::confirm_time;
#[cfg(feature = "ssr")]
use crate::api::request::{execute, incident_times, parse_event_time};
#[cfg(feature = "ssr")]
use ledger::model::command::{Command, EvidenceCommand, IncidentCommand, ItemCommand, NoteCommand};
#[cfg(feature = "ssr")]
use ledger::model::event::Pin;

/// Replaces the incident's details. An empty `onset` keeps the current one.
#[server(prefix = "/rpc", endpoint = "edit-incident")]
pub async fn edit_incident(
    slug: Slug,
    command_id: CommandId,
    title: String,
    #[server(default)] onset: String,
    #[server(default)] description: String,
    #[server(default)] call_link: String,
) -> Result<CommandResult, ApiError> {
    let old = super::load_snapshot(&slug, None).await?.frame.header.onset;
    let onset = parse_event_time("onset", &onset, &incident_times(&slug).await?.near(old))?;
    let command = IncidentCommand::Edit { title, onset, description, call_link };
    let mut saved = execute(slug, command_id, Command::Incident(command)).await?;
    confirm_time(&mut saved, "The start of the impact", old, onset);
    Ok(saved)
}

/// Shows or hides the Kafka pages for all members.
#[server(prefix = "/rpc", endpoint = "show-kafka-views")]
pub async fn show_kafka_views(
    slug: Slug,
    command_id: CommandId,
    show: bool,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Incident(IncidentCommand::ShowKafkaViews { is_shown: show }))
        .await
}

/// Sets an item's short title, or clears it if `title` is empty.
#[server(prefix = "/rpc", endpoint = "set-title")]
pub async fn set_title(
    slug: Slug,
    command_id: CommandId,
    id: AnyId,
    #[server(default)] title: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Item(ItemCommand::SetTitle { item: id, title })).await
}

/// Sets the next step, or clears it if `text` is empty.
#[server(prefix = "/rpc", endpoint = "set-next-step")]
pub async fn set_next_step(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] text: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Incident(IncidentCommand::SetNextStep { text })).await
}

/// Saves the drafts of the summary together. A field that is empty stays as it is.
#[server(prefix = "/rpc", endpoint = "accept-drafts")]
pub async fn accept_drafts(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] impact: String,
    #[server(default)] status: String,
) -> Result<CommandResult, ApiError> {
    use crate::api::request::{invalid, non_blank};
    let mut commands = Vec::new();
    commands.extend(non_blank(impact).map(|text| Command::Note(NoteCommand::WriteImpact { text })));
    commands.extend(non_blank(status).map(|text| Command::Note(NoteCommand::WriteStatus { text })));
    if commands.is_empty() {
        return Err(invalid("accept the drafts", "there are none"));
    }
    execute(slug, command_id, commands).await
}

/// Saves those texts of the summary that have changed, so that the others keep their author and time.
/// An empty `next_step` clears it.
#[server(prefix = "/rpc", endpoint = "update-summary")]
pub async fn update_summary(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] status: String,
    #[server(default)] impact: String,
    #[server(default)] next_step: String,
) -> Result<CommandResult, ApiError> {
    use ledger::model::state::AuthoredText;
    use ledger::rules::stale::check_live_summary;
    let state = super::load_snapshot(&slug, None).await?.state;
    let stale = check_live_summary(&state);
    let written_impact = state.impact.last().map(AsRef::as_ref);
    let written_status = state.stand.last().map(AsRef::as_ref);
    // A form sends its line breaks as CRLF.
    let is_edited = |typed: &str, written: Option<&AuthoredText>| {
        !typed.trim().lines().eq(written.map_or("", |written| &written.text).lines())
    };
    let has_edit = is_edited(&impact, written_impact)
        || is_edited(&status, written_status)
        || is_edited(&next_step, state.next_step());
    // Saving the form as it is confirms its outdated texts, but editing one text confirms no other.
    let needs_saving = |typed: &str, written: Option<&AuthoredText>, warning: Option<String>| {
        is_edited(typed, written) || (warning.is_some() && !has_edit)
    };
    let mut commands = Vec::new();
    if needs_saving(&impact, written_impact, stale.impact) {
        commands.push(Command::Note(NoteCommand::WriteImpact { text: impact }));
    }
    if needs_saving(&status, written_status, stale.status) {
        commands.push(Command::Note(NoteCommand::WriteStatus { text: status }));
    }
    if needs_saving(&next_step, state.next_step(), stale.next_step) {
        commands.push(Command::Incident(IncidentCommand::SetNextStep { text: next_step }));
    } else if commands.is_empty() {
        // This records nothing, but refuses somebody who may not send the form.
        let unchanged = state.next_step().map(|written| written.text.clone()).unwrap_or_default();
        commands.push(Command::Incident(IncidentCommand::SetNextStep { text: unchanged }));
    }
    execute(slug, command_id, commands).await
}

/// Adds a chart or image to the overview, or removes it.
#[server(prefix = "/rpc", endpoint = "pin-chart")]
pub async fn pin_chart(
    slug: Slug,
    command_id: CommandId,
    evidence: EvidenceId,
    #[server(default)] view: String,
    pinned: bool,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::Evidence(EvidenceCommand::PinChart { pin: Pin { evidence, view }, pinned }),
    )
    .await
}

/// Keeps the other details. Unlike a command that has only the title, this works once the incident is closed.
#[cfg(feature = "ssr")]
pub(super) fn rename(state: &ledger::model::state::State, title: &str) -> Command {
    let description = state.incident.as_ref().map(|incident| incident.description.clone());
    Command::Incident(IncidentCommand::Edit {
        title: title.to_owned(),
        onset: None,
        description: description.unwrap_or_default(),
        call_link: state.settings.call_link.clone(),
    })
}
