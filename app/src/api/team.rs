//! Changes to who works on what: invitations for streams, and handovers that give each stream an
//! owner.
//!
//! Each of `owners` is `STREAM:MEMBER`, or `STREAM:` to leave that stream without an owner. A
//! choice never takes a stream from a member whom the change does not concern.

use super::codec::Text;
#[cfg(feature = "ssr")]
use evidence::time::Micros;
use ledger::id::{ActorId, CommandId, Slug, StreamKey};
use ledger::model::command::CommandResult;
use ledger::model::event::Role;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use service_types::records::{GuestAccess, JoinLink};
use std::collections::BTreeMap;

#[cfg(feature = "ssr")]
use super::load_snapshot;
#[cfg(feature = "ssr")]
use super::request::{execute, invalid, non_blank, request_context};
#[cfg(feature = "ssr")]
use ledger::access::agents::is_barred_from_streams;
#[cfg(feature = "ssr")]
use ledger::access::authorization::{Act, may};
#[cfg(feature = "ssr")]
use ledger::model::command::{Command, TeamCommand};
#[cfg(feature = "ssr")]
use ledger::model::refusal::{Refusal, RefusalKind};
#[cfg(feature = "ssr")]
use ledger::model::state::{State, Stream};
#[cfg(feature = "ssr")]
use std::collections::BTreeSet;

/// The links that one submission of the form created.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Invitations {
    pub(crate) links: Vec<Invitation>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Invitation {
    pub link: JoinLink,
    /// The names of its streams.
    pub streams: Vec<String>,
}

/// Creates a link for each person among the `invitees`, which are `STREAM:PERSON`, or `STREAM:` for
/// nobody. Each of `streams` gets a link of its own, unless they go `together`. Without any stream,
/// there is a single link.
#[server(prefix = "/rpc", endpoint = "invite")]
pub async fn invite(
    slug: Slug,
    role: Role,
    hours: u32,
    #[server(default)] streams: Vec<StreamKey>,
    #[server(default)] together: bool,
    #[server(default)] invitees: Vec<String>,
) -> Result<Invitations, ApiError> {
    let (backend, session) = request_context().await?;
    // This also drops repeats, so one request creates at most a link per stream.
    let mut person_by_stream: BTreeMap<StreamKey, &str> = BTreeMap::new();
    for key in &streams {
        person_by_stream.insert(key.clone(), if together { "" } else { key.0.as_str() });
    }
    for choice in &invitees {
        let (stream, person) = choice.split_once(':').ok_or_else(|| {
            invalid("create the link", &format!("\"{choice}\" is not STREAM:PERSON"))
        })?;
        if !person.is_empty() {
            person_by_stream.insert(stream.into(), person);
        }
    }
    if person_by_stream.is_empty() {
        let link = backend.members.create_join_link(&session, &slug, role, hours).await?;
        return Ok(Invitations { links: vec![Invitation { link, streams: Vec::new() }] });
    }
    let known = load_snapshot(&slug, None).await?.frame.streams;
    if role != Role::Investigator {
        return Err(invalid("create the link", "only an investigator can be invited to a stream"));
    }
    if let Some(unknown) =
        person_by_stream.keys().find(|key| known.iter().all(|(other, _)| other != *key))
    {
        return Err(invalid("create the link", &format!("there is no stream {unknown}")));
    }
    let mut served = BTreeSet::new();
    let mut links = Vec::new();
    for (first, _) in &known {
        let person = person_by_stream.get(first);
        if person.is_none() || !served.insert(person) {
            continue;
        }
        let (keys, names): (Vec<StreamKey>, Vec<String>) =
            known.iter().filter(|(key, _)| person_by_stream.get(key) == person).cloned().unzip();
        let link = backend.members.create_stream_link(&session, &slug, &keys, hours).await?;
        links.push(Invitation { link, streams: names });
    }
    Ok(Invitations { links })
}

/// For a guest, `access_until` can give a later end of their access, in microseconds.
#[server(prefix = "/rpc", endpoint = "hand-over-with-streams")]
pub async fn hand_over_with_streams(
    slug: Slug,
    command_id: CommandId,
    to: ActorId,
    #[server(default)] owners: Vec<String>,
    #[server(default)] access_until: String,
) -> Result<CommandResult, ApiError> {
    if let Some(until) = non_blank(access_until) {
        extend_successor(&slug, &to, &until).await?;
    }
    let handover = Command::Team(TeamCommand::HandOver { to, streams_to: None });
    execute_with_owners(slug, command_id, &owners, handover).await
}

/// This precedes the handover, after which the caller may no longer grant access.
#[cfg(feature = "ssr")]
async fn extend_successor(slug: &Slug, successor: &ActorId, until: &str) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    let state = load_snapshot(slug, None).await?.state;
    // A form that is sent twice has already done both.
    if state.incident.as_ref().is_some_and(|incident| incident.coordinator == *successor) {
        return Ok(());
    }
    drop(state);
    let Ok(until) = until.parse().map(Micros) else {
        return Err(invalid("extend the access", &format!("\"{until}\" is not a time")));
    };
    backend.members.extend_guest_access(&session, slug, successor, until).await
}

#[server(prefix = "/rpc", endpoint = "end-solo-with-streams")]
pub async fn end_solo_with_streams(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] owners: Vec<String>,
) -> Result<CommandResult, ApiError> {
    execute_with_owners(
        slug,
        command_id,
        &owners,
        Command::Team(TeamCommand::EndSolo { streams_to: None }),
    )
    .await
}

#[server(prefix = "/rpc", endpoint = "remove-member-with-streams")]
pub async fn remove_member_with_streams(
    slug: Slug,
    command_id: CommandId,
    member: ActorId,
    #[server(default)] owners: Vec<String>,
) -> Result<CommandResult, ApiError> {
    let removal = Command::Team(TeamCommand::SetMember { member: member.clone(), role: None });
    let result = execute_with_owners(slug.clone(), command_id.clone(), &owners, removal).await?;
    // With the same command ID, this writes nothing more and only revokes the member's credentials.
    let (backend, session) = request_context().await?;
    backend.members.set_member(&session, &slug, command_id, member, None).await?;
    Ok(result)
}

/// Takes back what a first query changed. The query stays on record.
#[server(prefix = "/rpc", endpoint = "undo-solo")]
pub async fn undo_solo(slug: Slug, command_id: CommandId) -> Result<CommandResult, ApiError> {
    let snapshot = load_snapshot(&slug, None).await?;
    let end = Command::Team(TeamCommand::EndSolo { streams_to: None });
    may(&snapshot.state, &snapshot.frame.me.actor, Act::Write(&end))?;
    let commands = ledger::access::solo::plan_undo(&snapshot.state).ok_or_else(|| {
        let why = "no query has just started it";
        let hint = "End solo mode on the People page.";
        Refusal::new(RefusalKind::Conflict, "could not undo solo mode", why, hint)
    })?;
    drop(snapshot);
    execute(slug, command_id, commands).await
}

/// Assigns the streams first, in the same write, while the caller still coordinates.
#[cfg(feature = "ssr")]
async fn execute_with_owners(
    slug: Slug,
    command_id: CommandId,
    owners: &[String],
    change: Command,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = load_snapshot(&slug, None).await?;
    let mut commands = Vec::new();
    let mut hints = Vec::new();
    for choice in owners {
        let (stream, owner) = choice.split_once(':').ok_or_else(|| {
            invalid("assign the streams", &format!("\"{choice}\" is not STREAM:MEMBER"))
        })?;
        let stream = StreamKey::from(stream);
        let owner = non_blank(owner.to_owned()).map(ActorId);
        if let Some(kept) = snapshot.state.stream(&stream)
            && kept.owner != owner
            && belongs_to_bystander(&snapshot.state, kept, &change)
        {
            hints.push(format!("{} keeps its owner.", kept.name));
            continue;
        }
        if let Some(owner) = &owner {
            backend.members.check_stream_owner(&session, &slug, &stream, owner).await?;
        }
        commands.push(Command::Team(TeamCommand::OwnStream { stream, owner }));
    }
    drop(snapshot);
    commands.push(change);
    let mut result = execute(slug, command_id, commands).await?;
    hints.extend(result.hint.take());
    result.hint = non_blank(hints.join(" "));
    Ok(result)
}

/// Whether the owner of `stream` is somebody other than the member who gives up streams in `change`.
///
/// A form can still name such a stream. Without scripts it lists the streams of the preselected
/// successor, and any stream can change hands while the form is open.
#[cfg(feature = "ssr")]
fn belongs_to_bystander(state: &State, stream: &Stream, change: &Command) -> bool {
    let releasing = match change {
        Command::Team(TeamCommand::HandOver { to: member, .. })
        | Command::Team(TeamCommand::SetMember { member, .. }) => Some(member),
        _ => state.incident.as_ref().map(|incident| &incident.coordinator),
    };
    stream.owner.is_some() && stream.owner.as_ref() != releasing
}

/// What only the server knows about the members who might get a stream or take over.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Eligibility {
    /// For each stream, the members to whom it cannot be given, whatever their role.
    barred: BTreeMap<StreamKey, Vec<ActorId>>,
    pub(crate) guests: BTreeMap<ActorId, GuestAccess>,
}

impl Eligibility {
    pub(crate) fn permits(&self, stream: &StreamKey, member: &ActorId) -> bool {
        self.barred.get(stream).is_none_or(|barred| !barred.contains(member))
    }
}

/// Only someone who may assign streams learns of the members' tokens, links and access to sources.
#[server(prefix = "/rpc", endpoint = "eligibility", input = GetUrl, output = Text)]
pub async fn load_eligibility(slug: Slug) -> Result<Eligibility, ApiError> {
    let (backend, session) = request_context().await?;
    let state = load_snapshot(&slug, None).await?.state;
    let mut barred: BTreeMap<StreamKey, Vec<ActorId>> = BTreeMap::new();
    let members = &backend.members;
    for stream in &state.streams {
        for member in state.members.keys() {
            let key = &stream.key;
            let is_refused = match members.check_stream_owner(&session, &slug, key, member).await {
                Ok(()) => false,
                Err(ApiError::Refused { refusal }) => refusal.kind == RefusalKind::Invalid,
                Err(error) => return Err(error),
            };
            if is_refused || is_barred_from_streams(&state, member) {
                barred.entry(key.clone()).or_default().push(member.clone());
            }
        }
    }
    let guests = match members.list_guest_access(&session, &slug).await {
        Err(ApiError::Refused { .. }) => BTreeMap::new(),
        listed => listed?,
    };
    Ok(Eligibility { barred, guests })
}
