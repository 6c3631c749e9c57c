//! Endpoints that show the post-mortem to its authors, and save their changes.

use super::codec::Text;
use crate::markup::report_screen::ReportScreen;
use evidence::time::Micros;
use ledger::id::{CommandId, Slug};
use ledger::model::command::CommandResult;
use ledger::model::event::Profile;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use service_types::presence::OpenSection;
use service_types::records::Page;
use std::collections::BTreeSet;

#[cfg(feature = "ssr")]
use super::load_snapshot;
#[cfg(feature = "ssr")]
use super::post_mortem::load_preview;
#[cfg(feature = "ssr")]
use super::request::{execute, invalid, non_blank, read_base, request_context};
#[cfg(feature = "ssr")]
use crate::markup::report_editor::{InlineControls, draw_editor};
#[cfg(feature = "ssr")]
use crate::ui::page::may_write;
#[cfg(feature = "ssr")]
use ledger::model::authoring::{ReportEdit, SectionKey, SuggestedChange};
#[cfg(feature = "ssr")]
use ledger::model::command::ReportField;
#[cfg(feature = "ssr")]
use report::SectionTemplate;
#[cfg(feature = "ssr")]
use report::draft::{PendingDraft, ReportDraft};
#[cfg(feature = "ssr")]
use services::backend::IncidentSnapshot;

/// Readers, customers and earlier times always get the preview.
#[server(prefix = "/rpc", endpoint = "report-screen", input = GetUrl, output = Text)]
pub async fn read_report_screen(
    slug: Slug,
    #[server(default)] profile: Profile,
    #[server(default)] is_preview: bool,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<ReportScreen>, ApiError> {
    let snapshot = load_snapshot(&slug, at).await?;
    let is_author = at.is_none() && may_write(&snapshot.frame, &snapshot.frame.header);
    let view = if is_author && !is_preview && profile != Profile::Customer {
        let draft = load_draft(&snapshot, profile).await?;
        ReportScreen { editor: Some(draw_editor(&snapshot, &draft)), preview: draft.preview }
    } else {
        let appendices = snapshot.state.list_chosen_appendices();
        ReportScreen { editor: None, preview: load_preview(&snapshot, profile, appendices).await? }
    };
    Ok(Page { frame: snapshot.frame, view })
}

#[cfg(feature = "ssr")]
async fn load_draft(
    snapshot: &IncidentSnapshot,
    profile: Profile,
) -> Result<ReportDraft, ApiError> {
    let template = use_context::<SectionTemplate>().unwrap_or_default();
    let (backend, session) = request_context().await?;
    let IncidentSnapshot { frame, state, names, .. } = snapshot;
    let slug = &frame.slug;
    let numbers = backend.calculations.list_number_points(&session, slug, state).await?;
    let mut pending = PendingDraft::build(state, names, &frame.me.actor.id, profile, numbers)
        .ok_or(ApiError::Missing)?;
    let proofs =
        backend.reports.load_report_proofs(&session, slug, state, pending.report_mut()).await?;
    let mut draft = pending.render(slug, &proofs, &template, &InlineControls);
    draft.preview.later_retractions =
        backend.reports.list_later_retractions(&session, slug).await?;
    Ok(draft)
}

/// `edit` is the JSON of a `ReportEdit`, or of a list of them that is saved as a whole. `seen` is the
/// base of each edit that names none.
#[server(prefix = "/rpc", endpoint = "edit-report")]
pub async fn edit_report(
    slug: Slug,
    command_id: CommandId,
    edit: String,
    #[server(default)] seen: Option<u64>,
) -> Result<CommandResult, ApiError> {
    let parsed = if edit.trim_start().starts_with('[') {
        serde_json::from_str(&edit)
    } else {
        serde_json::from_str(&edit).map(|edit: ReportEdit| vec![edit])
    };
    let mut edits = parsed.map_err(|error| invalid("read the edit", &error.to_string()))?;
    for edit in &mut edits {
        if let ReportEdit::Write { base, .. }
        | ReportEdit::WriteReworded { base, .. }
        | ReportEdit::Restore { base, .. }
        | ReportEdit::Accept { base, .. }
        | ReportEdit::Approve { base } = edit
        {
            *base = base.or(seen);
        }
    }
    execute(slug, command_id, edits.iter().map(ReportEdit::to_command).collect::<Vec<_>>()).await
}

/// Ends the caller's review without an approval.
#[server(prefix = "/rpc", endpoint = "comment-on-report")]
pub async fn comment_on_report(
    slug: Slug,
    command_id: CommandId,
    text: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, ReportEdit::Comment { text: normalize(&text) }.to_command()).await
}

/// `tab` tells the caller's browser tabs apart. `sections` has keys that are separated by spaces.
#[server(prefix = "/rpc", endpoint = "share-open-sections", output = Text)]
pub async fn share_open_sections(
    slug: Slug,
    tab: i64,
    #[server(default)] sections: String,
) -> Result<BTreeSet<OpenSection>, ApiError> {
    let (backend, session) = request_context().await?;
    let sections: Vec<_> = sections.split_whitespace().map(SectionKey::from).collect();
    backend.incidents.share_open_sections(&session, &slug, tab, &sections).await
}

/// What the form of a section began with.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct InitialSection {
    heading: String,
    text: String,
    basis: String,
    /// The suggestion whose text is `text`, and that saving accepts. May be empty.
    suggestion: String,
    /// The suggestion that the author took into the form after it began. May be empty.
    reworded: String,
}

/// Saves only what differs from `initial`, so that an untouched section still follows the record.
#[server(prefix = "/rpc", endpoint = "save-report-section")]
pub async fn save_report_section(
    slug: Slug,
    command_id: CommandId,
    section: String,
    #[server(default)] heading: String,
    #[server(default)] text: String,
    #[server(default)] initial: InitialSection,
) -> Result<CommandResult, ApiError> {
    let section = SectionKey::from(section.as_str());
    let rename = find_change(&initial.heading, &heading).map(|heading| ReportEdit::RenameFrom {
        section: section.clone(),
        seen: initial.heading.clone(),
        heading,
    });
    let (base, basis) = (read_base()?, initial.basis);
    let (suggestion, heading) = match non_blank(initial.suggestion) {
        Some(suggestion) => (Some(suggestion), non_blank(heading)),
        None => (None, Some(heading)),
    };
    let write = match find_change(&initial.text, &text) {
        None => {
            suggestion.map(|suggestion| ReportEdit::Accept { suggestion, text: None, base, basis })
        }
        Some(text) => Some(match suggestion.or_else(|| non_blank(initial.reworded)) {
            Some(suggestion) => {
                ReportEdit::WriteReworded { section, suggestion, heading, text, base, basis }
            }
            None => ReportEdit::Write { section, text, base, basis },
        }),
    };
    let commands: Vec<_> = write.iter().chain(&rename).map(ReportEdit::to_command).collect();
    execute(slug, command_id, commands).await
}

/// An empty `before` adds the section at the end.
#[server(prefix = "/rpc", endpoint = "add-report-section")]
pub async fn add_report_section(
    slug: Slug,
    command_id: CommandId,
    heading: String,
    #[server(default)] text: String,
    #[server(default)] before: String,
) -> Result<CommandResult, ApiError> {
    let edit = ReportEdit::Add { heading, text: normalize(&text), before: parse_key(before) };
    execute(slug, command_id, edit.to_command()).await
}

/// An empty `section` suggests a new one. If the text is that of `initial`, only the remark is made.
#[server(prefix = "/rpc", endpoint = "suggest-for-report")]
pub async fn suggest_for_report(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] section: String,
    #[server(default)] heading: String,
    #[server(default)] text: String,
    #[server(default)] remark: String,
    #[server(default)] initial: InitialSection,
) -> Result<CommandResult, ApiError> {
    let change = SuggestedChange {
        section: parse_key(section),
        heading,
        text: find_change(&initial.text, &text).unwrap_or_default(),
        remark,
        ..SuggestedChange::default()
    };
    execute(slug, command_id, change.to_command()).await
}

/// Saves only the values that differ from those with which the form began. If `renames_incident`,
/// the incident takes the title too.
#[server(prefix = "/rpc", endpoint = "set-report-title")]
pub async fn set_report_title(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] title: String,
    #[server(default)] owner: String,
    #[server(default)] initial_title: String,
    #[server(default)] initial_owner: String,
    #[server(default)] renames_incident: bool,
) -> Result<CommandResult, ApiError> {
    let set = |field: ReportField, initial: &str, typed: &str| {
        find_change(initial, typed).map(|value| field.to_command(value))
    };
    let state = load_snapshot(&slug, None).await?.state;
    let commands = [
        renames_incident.then(|| super::incident::rename(&state, &title)),
        set(ReportField::Title, &initial_title, &title),
        set(ReportField::Owner, &initial_owner, &owner),
    ];
    execute(slug, command_id, commands.into_iter().flatten().collect::<Vec<_>>()).await
}

#[cfg(feature = "ssr")]
fn parse_key(text: String) -> Option<SectionKey> {
    non_blank(text).as_deref().map(SectionKey::from)
}

/// The typed text, unless it is the same as the initial one.
#[cfg(feature = "ssr")]
fn find_change(initial: &str, typed: &str) -> Option<String> {
    Some(normalize(typed)).filter(|typed| *typed != normalize(initial))
}

/// A browser without the page's code sends each line break as two characters.
#[cfg(feature = "ssr")]
fn normalize(text: &str) -> String {
    text.trim_end().replace("\r\n", "\n")
}
