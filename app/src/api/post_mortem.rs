//! Endpoints of the post-mortem editor.

use super::codec::Text;
use ledger::id::{CommandId, FollowUpId, Slug};
use ledger::model::command::CommandResult;
use ledger::model::event::Profile;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::error::ApiError;

#[cfg(feature = "ssr")]
use super::request::{execute, invalid, now, parse_due_time, parse_id, request_context};
#[cfg(feature = "ssr")]
use ledger::id::AnyId;
#[cfg(feature = "ssr")]
use ledger::model::command::{Command, FollowUpCommand, ItemCommand, ReportCommand, ReportField};
#[cfg(feature = "ssr")]
use ledger::model::publication::Appendix;
#[cfg(feature = "ssr")]
use ledger::model::state::State;
#[cfg(feature = "ssr")]
use report::pages::{PendingPreview, PostMortemPreview};
#[cfg(feature = "ssr")]
use services::batch::Batch;

#[cfg(feature = "ssr")]
pub(super) async fn load_preview(
    snapshot: &services::backend::IncidentSnapshot,
    profile: Profile,
    appendices: Vec<Appendix>,
) -> Result<PostMortemPreview, ApiError> {
    let (backend, session) = request_context().await?;
    let slug = &snapshot.frame.slug;
    // Redactions apply to earlier times too.
    let redactions = snapshot.now.redactions.clone();
    let state = State { redactions, ..State::clone(&snapshot.state) };
    let numbers = backend.calculations.list_number_points(&session, slug, &state).await?;
    let mut pending = PendingPreview::build(&state, &snapshot.names, profile, appendices, numbers)
        .ok_or(ApiError::Missing)?;
    let proofs =
        backend.reports.load_report_proofs(&session, slug, &state, pending.report_mut()).await?;
    let mut preview = pending.render(slug, &snapshot.frame.me.actor.id, &proofs);
    preview.later_retractions = backend.reports.list_later_retractions(&session, slug).await?;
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
    let appendices =
        Appendix::parse_list(&appendices).map_err(|why| invalid("read the appendices", &why))?;
    let commands = vec![
        Command::Report(ReportCommand::ChooseAppendices(appendices)),
        Command::Report(ReportCommand::Publish { profile, why }),
    ];
    let batch = services::batch::Batch::from(commands).based_on(super::request::read_base()?);
    let (backend, session) = super::request::request_context().await?;
    backend.reports.publish_version(&session, &slug, command_id, batch).await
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

/// Sets all the words of the version for customers.
#[server(prefix = "/rpc", endpoint = "accept-for-customers")]
pub async fn accept_for_customers(
    slug: Slug,
    command_id: CommandId,
    title: String,
    #[server(default)] text: String,
) -> Result<CommandResult, ApiError> {
    let commands = vec![
        ReportField::CustomerTitle.to_command(title),
        ReportField::CustomerText.to_command(text),
    ];
    execute(slug, command_id, commands).await
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct FollowUpForm {
    /// The follow-up to update. Without it, one is created from `text` and `answers`.
    id: Option<FollowUpId>,
    /// An update without it keeps the text.
    text: Option<String>,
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
    let edit = id.zip(text.clone());
    let edit =
        edit.map(|(id, text)| Command::Item(ItemCommand::EditText { item: id.into(), text }));
    let text = text.unwrap_or_default();
    let command = Command::Report(ReportCommand::FollowUp(match id {
        Some(follow_up) => FollowUpCommand::Assign { follow_up, owner, due, ticket },
        None => FollowUpCommand::Record { text, answers: parse_id(&answers)?, owner, due, ticket },
    }));
    let batch = Batch::saving(command, id.map(AnyId::from), move |item| {
        let AnyId::FollowUpId(follow_up) = item else { return Vec::new() };
        let prioritize = FollowUpCommand::Prioritize { follow_up, priority: priority.clone() };
        edit.iter().cloned().chain([Command::Report(ReportCommand::FollowUp(prioritize))]).collect()
    });
    execute(slug, command_id, batch).await
}
