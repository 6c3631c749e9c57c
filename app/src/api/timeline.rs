//! The timeline: its page, and moments added by the line.

#![expect(clippy::too_many_arguments, reason = "one argument a form field")]

use super::codec::Text;
use api::error::ApiError;
use api::records::{Page, TimestampedEntries};
use evidence::time::Micros;
use ledger::command::CommandResult;
use ledger::event::{Milestone, MomentKind, Precision};
use ledger::id::{CommandId, EvidenceId, MomentId, Slug, StreamKey};
use ledger::view::timeline::{TimelinePage, TimelineParams};
use leptos::prelude::*;
use server_fn::codec::GetUrl;

#[cfg(feature = "ssr")]
use super::door::{act, door, evidence_lines, filled, on_own_days, pasted_moments, typed_moment};
#[cfg(feature = "ssr")]
use api::records::TimelineImportForm;
#[cfg(feature = "ssr")]
use ledger::command::{Command, MomentCommand, NewMoment};

/// What happened when: as it is, or as it was believed at a time.
#[server(name = ReadTimeline, prefix = "/rpc", endpoint = "timeline", input = GetUrl, output = Text)]
pub async fn timeline(
    slug: Slug,
    #[server(default)] ask: TimelineParams,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<TimelinePage>, ApiError> {
    let (backend, session) = door().await?;
    let room = backend.enter(&session, &slug, at).await?;
    let view = ledger::view::timeline::timeline_page(&room.state, &room.names, &slug, ask, room.frame.zone.as_ref());
    Ok(Page { frame: room.frame, view })
}

/// Says a moment anew. What it said before stays on record.
#[server(prefix = "/rpc", endpoint = "correct-moment")]
pub async fn correct_moment(
    slug: Slug,
    command_id: CommandId,
    moment: MomentId,
    text: String,
    at: String,
    #[server(default)] until: String,
    precision: Precision,
    #[server(default)] evidence: String,
    #[server(default)] kind: Option<MomentKind>,
    #[server(default)] stream: String,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = door().await?;
    let room = backend.enter(&session, &slug, None).await?;
    let known = room.state.moments.get(&moment);
    let (at, until) = match known {
        Some(known) => on_own_days(known.occurred, &at, &until),
        None => (at, until),
    };
    let kind = kind.or(known.map(|known| known.kind)).unwrap_or_default();
    let anew = NewMoment { kind, stream: filled(stream).map(StreamKey), ..typed_moment(&at, &until, precision, text, &evidence)? };
    backend.execute(&session, &slug, command_id, Command::Moment(MomentCommand::Correct { moment, anew: Box::new(anew) })).await
}

/// Marks a moment as a milestone of the incident; without a moment, none is that milestone any more.
#[server(prefix = "/rpc", endpoint = "name-milestone")]
pub async fn name_milestone(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] moment: Option<MomentId>,
    milestone: Milestone,
) -> Result<CommandResult, ApiError> {
    act(slug, command_id, Command::Moment(MomentCommand::Name { milestone, moment })).await
}

/// Adds lines of `HH:MM text`: all of them, or none. Their times are those of `clock`, else of `zone`, else UTC.
#[server(prefix = "/rpc", endpoint = "add-moments")]
pub async fn add_moments(
    slug: Slug,
    command_id: CommandId,
    text: String,
    #[server(default)] day: String,
    #[server(default)] zone: String,
    #[server(default)] clock: String,
    #[server(default)] stream: String,
    #[server(default)] evidence: String,
    #[server(default)] kind: MomentKind,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = door().await?;
    let room = backend.enter(&session, &slug, None).await?;
    let (stream, evidence) = (filled(stream).map(StreamKey), evidence_lines(&evidence)?);
    let (moments, zone) = pasted_moments(&text, &day, &filled(clock).unwrap_or(zone), &room.state)?;
    let moments = moments.into_iter().map(|moment| NewMoment { stream: stream.clone(), evidence: evidence.clone(), kind, ..moment });
    let moments: Vec<NewMoment> = moments.collect();
    let read_as = if zone == "UTC" { String::new() } else { format!("; their times were read as {zone}") };
    let told = format!("{}{read_as}.", NewMoment::format_confirmation(&moments));
    let made = backend.execute(&session, &slug, command_id, Command::AddMoments { moments }).await?;
    Ok(CommandResult { hint: Some(told), ..made })
}

/// What of an evidence has a time, and these words in it.
#[server(name = ReadTimed, prefix = "/rpc", endpoint = "timed", input = GetUrl, output = Text)]
pub async fn timed(slug: Slug, evidence: EvidenceId, #[server(default)] words: String) -> Result<TimestampedEntries, ApiError> {
    let (backend, session) = door().await?;
    backend.timed(&session, &slug, evidence, &words).await
}

/// Puts entries of an evidence on the timeline; each cites its line. Those that are there already are not added again.
#[server(prefix = "/rpc", endpoint = "take-over")]
pub async fn take_over(
    slug: Slug,
    command_id: CommandId,
    evidence: EvidenceId,
    #[server(default)] lines: String,
    #[server(default)] kind: MomentKind,
    #[server(default)] zone: String,
    #[server(default)] channel: String,
    stream: StreamKey,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = door().await?;
    backend.take_over(&session, &slug, command_id, TimelineImportForm { evidence, lines, all: false, kind, zone, channel, stream }).await
}

/// Asks a query again that feeds the timeline, up to now, and puts there what is new. `evidence` is its first record.
#[server(prefix = "/rpc", endpoint = "feed-timeline")]
pub async fn feed_timeline(slug: Slug, command_id: CommandId, evidence: EvidenceId) -> Result<CommandResult, ApiError> {
    let (backend, session) = door().await?;
    backend.feed_timeline(&session, &slug, command_id, evidence).await
}
