//! Pasting entries into the timeline. The text becomes rows that a person checks, and only those rows
//! are saved.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

#[cfg(feature = "ssr")]
mod rows;
#[cfg(feature = "ssr")]
mod time_field;

use crate::markup::fragments::PasteRow;
use crate::markup::html::Html;
use ledger::id::{CommandId, Slug};
use ledger::model::command::CommandResult;
use ledger::model::event::TimelineEntryKind;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;

#[cfg(feature = "ssr")]
use {
    super::request::{
        execute, invalid, non_blank, parse_evidence_lines, redirect_locally, request_context,
    },
    crate::markup::paste::{PasteReview, PasteSettings},
    axum::http::{header::ACCEPT, request::Parts},
    evidence::display::format_count,
    evidence::time::{Zone, read_zone},
    ledger::id::StreamKey,
    ledger::model::command::{Command, NewTimelineEntry, TimelineCommand},
    rows::{check_rows, list_rows},
};

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PasteOutcome {
    /// Nothing was saved. These are the fields of the form that comes next.
    Review(Html),
    /// The same as a whole page, for a form that was sent without JavaScript.
    ReviewPage(String),
    Added(CommandResult),
}

/// Lists the rows of `text`, or adds the ticked `rows` atomically. The time zone is `clock` if given,
/// then `zone`, then UTC.
#[server(prefix = "/rpc", endpoint = "paste-entries")]
pub async fn paste_entries(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] text: String,
    #[server(default)] day: String,
    #[server(default)] rows: Vec<PasteRow>,
    #[server(default)] zone: String,
    #[server(default)] clock: String,
    #[server(default)] stream: String,
    #[server(default)] evidence: String,
    #[server(default)] kind: TimelineEntryKind,
) -> Result<PasteOutcome, ApiError> {
    let snapshot = super::load_snapshot(&slug, None).await?;
    let zone = find_zone(&non_blank(clock).unwrap_or(zone)).await?;
    let settings = PasteSettings { zone, stream, evidence, kind };
    let is_saving = !rows.is_empty();
    let mut rows =
        if is_saving { rows } else { list_rows(&text, &day, &settings.zone, snapshot.frame.now)? };
    let checked = check_rows(&mut rows, &settings.zone, &snapshot).await;
    if !is_saving {
        // An odd line must not hold up the others.
        rows.iter_mut().for_each(|row| row.add &= row.note.is_empty());
    }
    let saved = match checked {
        Ok(Some(entries)) if is_saving => {
            add_entries(slug, command_id.clone(), entries, rows.len(), &settings).await.map(Some)
        }
        other => other.map(|_| None),
    };
    let is_plain_form = is_plain_form();
    let error = match saved {
        Ok(Some(saved)) => {
            if is_plain_form {
                redirect_locally(&format!("/i/{}/timeline", snapshot.frame.slug));
            }
            return Ok(PasteOutcome::Added(saved));
        }
        Ok(None) => None,
        // Only this response can give the corrections back to a browser without JavaScript.
        Err(error) if is_plain_form && is_saving => Some(error),
        Err(error) => return Err(error),
    };
    let review = PasteReview { rows: &rows, settings: &settings, error };
    Ok(if is_plain_form {
        PasteOutcome::ReviewPage(review.draw_page(&snapshot.frame, &command_id).into_string())
    } else {
        PasteOutcome::Review(review.draw())
    })
}

#[cfg(feature = "ssr")]
async fn find_zone(name: &str) -> Result<Zone, ApiError> {
    let (backend, _) = request_context().await?;
    let zone = read_zone(name, |name| backend.incidents.find_zone(name, backend.incidents.now()));
    zone.ok_or_else(|| {
        let why = format!(
            "\"{}\" is not a time zone; write +02:00 or Europe/Berlin, or leave it empty for UTC",
            name.trim()
        );
        invalid("read the zone of the lines", &why)
    })
}

#[cfg(feature = "ssr")]
async fn add_entries(
    slug: Slug,
    command_id: CommandId,
    mut entries: Vec<NewTimelineEntry>,
    row_count: usize,
    settings: &PasteSettings,
) -> Result<CommandResult, ApiError> {
    if entries.is_empty() {
        return Err(invalid("add the entries", "no line is ticked"));
    }
    let evidence = parse_evidence_lines(&settings.evidence)?;
    for entry in &mut entries {
        entry.stream = non_blank(settings.stream.clone()).map(StreamKey);
        entry.evidence.clone_from(&evidence);
        entry.kind = settings.kind;
    }
    let added = NewTimelineEntry::format_confirmation(&entries);
    let hint = match row_count - entries.len() {
        0 => format!("{added}."),
        skipped => format!("{added}. Skipped {}.", format_count(skipped, "line")),
    };
    let command = Command::Timeline(TimelineCommand::Add { moments: entries });
    Ok(CommandResult { hint: Some(hint), ..execute(slug, command_id, command).await? })
}

#[cfg(feature = "ssr")]
fn is_plain_form() -> bool {
    let accepts_html =
        |parts: Parts| Some(parts.headers.get(ACCEPT)?.to_str().ok()?.contains("text/html"));
    use_context::<Parts>().and_then(accepts_html).unwrap_or(false)
}
