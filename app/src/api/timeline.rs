//! The timeline page, corrections and imports. A "moment" is a timeline entry.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

use super::codec::Text;
use crate::markup::fragments::SeriesRows;
use crate::markup::html::Html;
use evidence::time::Micros;
use ledger::id::{CommandId, EvidenceId, Slug, StreamKey, TimelineEntryId};
use ledger::model::command::CommandResult;
use ledger::model::event::{EntryType, Milestone, Precision, TimelineEntryKind};
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use service_types::records::{Page, TimestampedEntries};
use views::timeline::TimelineParams;
use views::timeline_list::TimelineView;

#[cfg(feature = "ssr")]
use super::corrected_time::confirm_time;
#[cfg(feature = "ssr")]
use super::request::{execute, incident_times, non_blank, parse_timeline_entry, request_context};
#[cfg(feature = "ssr")]
use ledger::id::AnyId;
#[cfg(feature = "ssr")]
use ledger::model::command::{Command, ItemCommand, NewTimelineEntry, TimelineCommand};
#[cfg(feature = "ssr")]
use ledger::model::event::Occurred;
#[cfg(feature = "ssr")]
use service_types::records::TimelineImportForm;
#[cfg(feature = "ssr")]
use services::batch::Batch;

/// Marks an entry as a milestone; without an entry, clears the milestone.
#[server(prefix = "/rpc", endpoint = "name-milestone")]
pub async fn name_milestone(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] moment: Option<TimelineEntryId>,
    milestone: Milestone,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Timeline(TimelineCommand::Name { milestone, moment })).await
}

/// Lists the timestamped entries of a piece of evidence that contain `words`.
#[server(name = ReadTimed, prefix = "/rpc", endpoint = "timed", input = GetUrl, output = Text)]
pub async fn timed(
    slug: Slug,
    evidence: EvidenceId,
    #[server(default)] words: String,
) -> Result<TimestampedEntries, ApiError> {
    let (backend, session) = request_context().await?;
    backend.files.list_timestamped_entries(&session, &slug, evidence, &words).await
}

/// Imports evidence lines into the timeline, skipping duplicates. Each entry cites its line.
#[server(prefix = "/rpc", endpoint = "take-over")]
pub async fn take_over(
    slug: Slug,
    command_id: CommandId,
    evidence: EvidenceId,
    #[server(default)] lines: String,
    #[server(default)] kind: TimelineEntryKind,
    #[server(default)] zone: String,
    #[server(default)] channel: String,
    stream: StreamKey,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    backend
        .files
        .import_into_timeline(
            &session,
            &slug,
            command_id,
            TimelineImportForm { evidence, lines, all: false, kind, zone, channel, stream },
        )
        .await
}

/// Reruns a timeline query up to now and imports new entries. `evidence` is its first run.
#[server(prefix = "/rpc", endpoint = "feed-timeline")]
pub async fn feed_timeline(
    slug: Slug,
    command_id: CommandId,
    evidence: EvidenceId,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    backend.queries.refresh_timeline_feed(&session, &slug, command_id, evidence).await
}

/// What the Timeline page starts with.
#[derive(Clone, Serialize, Deserialize)]
pub struct TimelineData {
    pub(crate) view: TimelineView,
    pub(crate) series: SeriesRows,
    /// The other rows of the axis.
    pub(crate) recorded: Html,
    /// The sequence number of the state shown.
    pub(crate) seq: u64,
}

/// The timeline as of `at`, or the current one, with its automatic entries.
#[server(prefix = "/rpc", endpoint = "timeline-view", input = GetUrl, output = Text)]
pub async fn read_timeline_view(
    slug: Slug,
    #[server(default)] params: TimelineParams,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<TimelineData>, ApiError> {
    use crate::markup::overview::axis::{Series, read_sources};
    use views::time_axis::{Links, RecordedRows};
    use views::timeline_list::{PAGE_SIZE, listed_items, timeline_view};

    let (backend, session) = request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    let (state, names, zone) = (&*snapshot.state, &snapshot.names, snapshot.frame.zone.as_ref());
    let items = listed_items(state, names, params.lanes, params.axis);
    let readings = Box::pin(read_sources(&backend, &session, &slug, state, at)).await;
    let series = Series::load(&backend, &session, &slug, state, &readings).await;
    let series = super::room::draw_series_rows(&backend, &series, &items, params).await;
    let (links, present) = (Links { slug: &slug, params }, series.present);
    let rows = RecordedRows { state, items: &items, found: &series.found, links, zone, present };
    let view = TimelineData {
        view: timeline_view(state, names, &items, params, PAGE_SIZE),
        recorded: series.window.map(|window| rows.draw(window)).unwrap_or_default(),
        series,
        seq: state.seq,
    };
    Ok(Page { frame: snapshot.frame, view })
}

/// Adds an entry, or corrects `entry`, together with its type and short title. `shown` is the
/// estimate of a milestone that a new entry corrects.
#[server(prefix = "/rpc", endpoint = "save-entry")]
pub async fn save_entry(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] entry: Option<TimelineEntryId>,
    text: String,
    #[server(default)] title: String,
    #[server(default)] at: String,
    #[server(default)] until: String,
    #[server(default)] shown: Option<Micros>,
    #[server(default)] precision: Option<Precision>,
    #[server(default)] entry_type: Option<EntryType>,
    #[server(default)] milestone: Option<Milestone>,
    #[server(default)] stream: String,
    #[server(default)] evidence: String,
) -> Result<CommandResult, ApiError> {
    let state = super::load_snapshot(&slug, None).await?.state;
    let existing = entry.and_then(|id| state.moments.get(&id));
    let precision = precision.unwrap_or(Precision::Minute);
    let old = existing.map(|existing| existing.occurred);
    let old = old.or(shown.map(|at| Occurred::point(at, precision)));
    let times = incident_times(&slug).await?;
    let parsed = parse_timeline_entry(&at, &until, precision, old, text, &evidence, &times)?;
    let new = parsed.occurred;
    let timeline_entry = NewTimelineEntry {
        occurred: existing.map_or(parsed.occurred, |existing| {
            keep_exact_times(parsed.occurred, existing.occurred)
        }),
        kind: match (entry_type, existing) {
            (Some(EntryType::Change), _) => TimelineEntryKind::Change,
            (Some(EntryType::Alert), _) => TimelineEntryKind::Alert,
            (Some(_), Some(existing)) => existing.kind,
            _ => TimelineEntryKind::Moment,
        },
        stream: non_blank(stream).map(StreamKey),
        milestone,
        ..parsed
    };
    let command = match entry {
        Some(id) => Command::Timeline(TimelineCommand::Correct {
            moment: id,
            anew: Box::new(timeline_entry),
        }),
        None => Command::Timeline(TimelineCommand::Add { moments: vec![timeline_entry] }),
    };
    let batch = Batch::saving(command, entry.map(Into::into), move |item| {
        let AnyId::MomentId(moment) = item else { return Vec::new() };
        vec![
            Command::Timeline(TimelineCommand::SetType { moment, entry_type }),
            Command::Item(ItemCommand::SetTitle { item, title: title.clone() }),
        ]
    });
    let mut saved = execute(slug, command_id, batch).await?;
    if let Some(old) = old {
        confirm_time(&mut saved, "The time", Some(old.at), Some(new.at));
        confirm_time(&mut saved, "The end", old.until, new.until);
    }
    Ok(saved)
}

/// The form shows whole seconds, so an untouched field must not count as a correction.
#[cfg(feature = "ssr")]
fn keep_exact_times(edited: Occurred, recorded: Occurred) -> Occurred {
    let keep = |new: Micros, old: Option<Micros>| {
        old.filter(|old| Micros::from_secs(old.secs()) == new).unwrap_or(new)
    };
    Occurred {
        at: keep(edited.at, Some(recorded.at)),
        until: edited.until.map(|until| keep(until, recorded.until)),
        ..edited
    }
}
