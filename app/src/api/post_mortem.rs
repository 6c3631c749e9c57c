//! Endpoints of the post-mortem editor.

use super::codec::Text;
use api::error::ApiError;
use api::records::Page;
use evidence::time::Micros;
use ledger::id::{AnyId, CommandId, FollowUpId, Slug};
use ledger::model::command::CommandResult;
use ledger::model::event::{Part, Profile};
use ledger::post_mortem::pages::{PostMortemEditor, PostMortemPreview};
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;

#[cfg(feature = "ssr")]
use super::request::{execute, invalid, now, parse_due_time, parse_id, read_base, request_context};
#[cfg(feature = "ssr")]
use api::batch::Batch;
#[cfg(feature = "ssr")]
use ledger::model::authoring::ReportEdit;
#[cfg(feature = "ssr")]
use ledger::model::command::{Command, DocumentCommand, FollowUpCommand};
#[cfg(feature = "ssr")]
use ledger::model::event::Attribute;
#[cfg(feature = "ssr")]
use ledger::model::publication::{Appendix, attribute_for, encode_appendices, section_text};
#[cfg(feature = "ssr")]
use ledger::model::state::State;
#[cfg(feature = "ssr")]
use ledger::post_mortem::SectionTemplate;
#[cfg(feature = "ssr")]
use ledger::post_mortem::pages::{PendingPreview, build_post_mortem_editor};

/// `appendices` has their names, separated by commas.
#[server(prefix = "/rpc", endpoint = "post-mortem-preview", input = GetUrl, output = Text)]
pub async fn read_preview(
    slug: Slug,
    #[server(default)] profile: Profile,
    #[server(default)] appendices: String,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<PostMortemPreview>, ApiError> {
    let snapshot = super::load_snapshot(&slug, at).await?;
    let view = load_preview(&snapshot, profile, parse_appendices(&appendices)?).await?;
    Ok(Page { frame: snapshot.frame, view })
}

#[cfg(feature = "ssr")]
pub(super) async fn load_preview(
    snapshot: &api::backend::IncidentSnapshot,
    profile: Profile,
    appendices: Vec<Appendix>,
) -> Result<PostMortemPreview, ApiError> {
    let (backend, session) = request_context().await?;
    let slug = &snapshot.frame.slug;
    // Redactions apply to earlier times too.
    let redactions = snapshot.now.redactions.clone();
    let state = State { redactions, ..State::clone(&snapshot.state) };
    let numbers = super::numbers::list_points(&*backend, &session, slug, &state).await?;
    let mut pending = PendingPreview::build(&state, &snapshot.names, profile, appendices, numbers)
        .ok_or(ApiError::Missing)?;
    let proofs = backend.load_report_proofs(&session, slug, &state, pending.report_mut()).await?;
    let mut preview = pending.render(slug, &snapshot.frame.me.actor.id, &proofs);
    preview.later_retractions = backend.list_later_retractions(&session, slug).await?;
    Ok(preview)
}

/// Publishes a version with the `appendices` that its preview showed.
#[server(prefix = "/rpc", endpoint = "publish-version")]
pub async fn publish_version(
    slug: Slug,
    command_id: CommandId,
    profile: Profile,
    #[server(default)] why: String,
    #[server(default)] appendices: String,
) -> Result<CommandResult, ApiError> {
    let appendices = parse_appendices(&appendices)?;
    execute(slug, command_id, list_publish_commands(profile, why, &appendices)).await
}

#[cfg(feature = "ssr")]
pub(super) fn list_publish_commands(
    profile: Profile,
    why: String,
    appendices: &[Appendix],
) -> Vec<Command> {
    vec![
        Command::set_attribute(None, Attribute::Appendices, encode_appendices(appendices)),
        Command::Document(DocumentCommand::Publish { profile, why }),
    ]
}

#[cfg(feature = "ssr")]
fn parse_appendices(names: &str) -> Result<Vec<Appendix>, ApiError> {
    Appendix::parse_list(names).map_err(|why| invalid("read the appendices", &why))
}

#[server(prefix = "/rpc", endpoint = "post-mortem-editor", input = GetUrl, output = Text)]
pub async fn read_editor(
    slug: Slug,
    #[server(default)] profile: Profile,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<PostMortemEditor>, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.load_snapshot(&session, &slug, at).await?;
    let viewer = &snapshot.frame.me.actor.id;
    let numbers = super::numbers::list_points(&*backend, &session, &slug, &snapshot.state).await?;
    let view = build_post_mortem_editor(
        &snapshot.state,
        &snapshot.names,
        viewer,
        profile,
        &Appendix::defaults(),
        &numbers,
    );
    Ok(Page { frame: snapshot.frame, view: view.ok_or(ApiError::Missing)? })
}

/// The lines, rows and pasted texts that the internal post-mortem quotes.
#[server(prefix = "/rpc", endpoint = "post-mortem-excerpts", input = GetUrl, output = Text)]
pub async fn read_excerpts(slug: Slug) -> Result<Vec<(AnyId, String)>, ApiError> {
    let (backend, session) = request_context().await?;
    backend.load_post_mortem_excerpts(&session, &slug).await
}

/// The configured URL of an issue tracker's form. Provided as context.
#[cfg(feature = "ssr")]
#[derive(Clone)]
pub struct TicketTemplate(pub Option<String>);

#[server(prefix = "/rpc", endpoint = "ticket-template", input = GetUrl, output = Text)]
pub async fn read_ticket_template(slug: Slug) -> Result<Option<String>, ApiError> {
    let template = use_context::<TicketTemplate>();
    super::load_snapshot(&slug, None).await?;
    Ok(template.and_then(|template| template.0))
}

/// The text of "What happened", with the template's sections that it lacks.
#[server(prefix = "/rpc", endpoint = "own-sections", input = GetUrl, output = Text)]
pub async fn read_own_sections(slug: Slug) -> Result<String, ApiError> {
    let template = use_context::<SectionTemplate>().unwrap_or_default();
    let snapshot = super::load_snapshot(&slug, None).await?;
    Ok(template.prefill(section_text(&snapshot.state, Part::WhatHappened).unwrap_or_default()))
}

/// Sets the text of a section; an empty text leaves only the generated content. The root cause and
/// the resolution are stored as attributes.
#[server(prefix = "/rpc", endpoint = "write-section")]
pub async fn write_section(
    slug: Slug,
    command_id: CommandId,
    part: Part,
    #[server(default)] text: String,
) -> Result<CommandResult, ApiError> {
    let text = match use_context::<SectionTemplate>() {
        Some(template) if part == Part::WhatHappened => template.keep_answered(&text),
        _ => text,
    };
    let write = |text| Command::Document(DocumentCommand::Write { part, text });
    let state = super::load_snapshot(&slug, None).await?.state;
    let mut commands = Vec::new();
    if let Some(attribute) = attribute_for(part) {
        commands.push(Command::set_attribute(None, attribute, text));
        let replaces_part = state.attribute(None, attribute).is_none();
        commands.extend(replaces_part.then(|| write(String::new())));
    } else {
        commands.push(write(text));
    }
    let edits = ReportEdit::list_for_part(&state, part, read_base()?);
    commands.extend(edits.iter().map(ReportEdit::to_command));
    // While the state is held, the write would have to copy it.
    drop(state);
    execute(slug, command_id, commands).await
}

/// Sets all the words of the version for customers.
#[server(prefix = "/rpc", endpoint = "accept-for-customers")]
pub async fn accept_for_customers(
    slug: Slug,
    command_id: CommandId,
    title: String,
    #[server(default)] text: String,
) -> Result<CommandResult, ApiError> {
    let values = vec![(Attribute::CustomerTitle, title), (Attribute::CustomerText, text)];
    execute(slug, command_id, Command::SetAttributes { item: None, values }).await
}

/// `key_figures` has one `value | label` per line.
#[server(prefix = "/rpc", endpoint = "set-key-figures")]
pub async fn set_key_figures(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] key_figures: String,
    #[server(default)] owner: String,
) -> Result<CommandResult, ApiError> {
    let values = vec![(Attribute::KeyFigures, key_figures), (Attribute::PostMortemOwner, owner)];
    execute(slug, command_id, Command::SetAttributes { item: None, values }).await
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct FollowUpForm {
    /// The follow-up to update. Without it, one is created from `text` and `answers`.
    id: Option<FollowUpId>,
    text: String,
    answers: String,
    priority: String,
    owner: String,
    due: String,
    ticket: String,
}

#[server(prefix = "/rpc", endpoint = "save-follow-up")]
pub async fn save_follow_up(
    slug: Slug,
    command_id: CommandId,
    form: FollowUpForm,
) -> Result<CommandResult, ApiError> {
    let FollowUpForm { id, text, answers, priority, owner, due, ticket } = form;
    let due = parse_due_time("due", &due, now()?)?;
    let command = Command::FollowUp(match id {
        Some(follow_up) => FollowUpCommand::Assign { follow_up, owner, due, ticket },
        None => FollowUpCommand::Record { text, answers: parse_id(&answers)?, owner, due, ticket },
    });
    let values = vec![(Attribute::Priority, priority)];
    execute(slug, command_id, Batch::with_attributes(command, id.map(AnyId::from), values)).await
}
