//! Replays scripts. Each entry passes the same authorization and validation as a user's command, at
//! its scripted time.
//!
//! The result is deterministic: nonces derive from sequence numbers, salts and blob IDs from
//! evidence IDs, and responses come from the recording. Predictable salts are safe because the demo
//! has no secrets.

mod episodes;
mod forms;

use super::story::{Entry, FORM, Place};
use core_services::results::effects::{compare_windows, series_of};
use evidence::query::Query;
use evidence::reading::{Reading, Series};
use evidence::time::Micros;
use ledger::access::authorization::{Act, may};
use ledger::decide::{decide, decide_system, summarize_events};
use ledger::id::{ActorId, AnyId, BlobId, CommandId, EvidenceId, LedgerId};
use ledger::model::actor::{Actor, ActorKind, AuthMethod};
use ledger::model::command::{ActionCommand, Command, EvidenceCommand, NoteCommand, SystemCommand};
use ledger::model::event::{BlobRef, Event, EvidenceEvent, Replayed};
use ledger::model::refusal::Refusal;
use ledger::model::state::{EvidenceKind, State};
use ledger::model::trap::RaisedTrap;
use ledger::replay::apply::apply;
use ledger_format::{Envelope, GENESIS, Record, TooLarge, decode, seal};
use sha2::{Digest, Sha256};
use sources::recording::Recording;
use sources::{Sources, parse_response};
use traps::{QueryResult, Tree};

/// The incident produced by a replay.
#[derive(Debug)]
pub struct ReplayedIncident {
    /// The sealed events, which share one command ID.
    pub records: Vec<Record>,
    /// The state after all events.
    pub state: State,
    /// The blobs that the events reference.
    pub bodies: Vec<ReplayedBlob>,
}

/// An evidence blob produced by a replay.
#[derive(Clone, Debug)]
pub struct ReplayedBlob {
    /// The blob's ID.
    pub body: BlobId,
    /// Prepended to the bytes when computing the digest.
    pub salt: [u8; 32],
    pub media_type: String,
    pub bytes: Vec<u8>,
}

/// A replay error.
#[derive(Debug, thiserror::Error)]
pub enum ReplayError {
    /// The entry's command was refused.
    #[error("{} line {}: {}: {}. {}", place.file, place.line, refusal.what, refusal.why, refusal.todo)]
    Refused { place: Place, refusal: Box<Refusal> },
    /// The entry created a different ID than it declares.
    #[error("{} line {}: declares {} but creates {}; IDs follow time order across scripts", place.file, place.line, format_id(*says), format_id(*makes))]
    OtherId {
        place: Place,
        /// The declared ID.
        says: Option<AnyId>,
        /// The created ID.
        makes: Option<AnyId>,
    },
    /// The recording has no response for the query.
    #[error("{} line {}: the answer to this query is not recorded; record it with `cargo xtask lab record`", place.file, place.line)]
    NotRecorded { place: Place },
    /// An `unsent` entry passed query validation, a `run` entry failed it, or an analysis failed.
    #[error("{} line {}: {why}", place.file, place.line)]
    Check { place: Place, why: String },
    /// An event exceeds the record size limit.
    #[error("{} line {}: {too_large}", place.file, place.line)]
    TooLarge { place: Place, too_large: TooLarge },
}

/// Replays the entries in time order. Entries with equal timestamps keep their order.
///
/// # Errors
/// Stops at the first invalid entry.
pub fn replay(
    ledger: &LedgerId,
    mut entries: Vec<Entry>,
    recording: &Recording,
    sources: &Sources,
) -> Result<ReplayedIncident, ReplayError> {
    entries.sort_by_key(|entry| entry.at);
    let incident =
        ReplayedIncident { records: Vec::new(), state: State::default(), bodies: Vec::new() };
    let mut replayer = Replayer { ledger, recording, sources, incident };
    for entry in entries {
        replayer.apply_entry(&entry)?;
    }
    Ok(replayer.incident)
}

struct Replayer<'a> {
    ledger: &'a LedgerId,
    recording: &'a Recording,
    sources: &'a Sources,
    incident: ReplayedIncident,
}

impl Replayer<'_> {
    fn apply_entry(&mut self, entry: &Entry) -> Result<(), ReplayError> {
        if let Some(choice) = &entry.level {
            may(&self.incident.state, &find_actor(entry), Act::SetLevel).map_err(refuse(entry))?;
            self.write_entry(entry, &self.decide_level(entry.place, choice)?)?;
        }
        entry.commands.iter().try_for_each(|command| self.apply_command(entry, command))
    }

    /// Writes the events of an entry, and checks that they create the item that it declares.
    fn write_entry(&mut self, entry: &Entry, events: &[Event]) -> Result<(), ReplayError> {
        self.write(entry.place, &entry.actor, self.incident.state.at.max(entry.at), events)?;
        let makes = summarize_events(&self.incident.state, events).ids.first().copied();
        if makes != entry.makes {
            return Err(ReplayError::OtherId { place: entry.place, says: entry.makes, makes });
        }
        Ok(())
    }

    fn apply_command(&mut self, entry: &Entry, command: &Command) -> Result<(), ReplayError> {
        let place = entry.place;
        if let Command::Evidence(EvidenceCommand::AskQuery { stream, query, .. }) = command
            && let Some(form) = query.ask.statement_in(FORM)
        {
            return self.submit_form(entry, stream, &form.text);
        }
        let at = self.incident.state.at.max(entry.at);
        let mut command = self.complete(entry, command.clone())?;
        let comparison = match &mut command {
            Command::Evidence(EvidenceCommand::AskQuery { query, .. }) if query.ask.is_tally() => {
                Some(self.compare(place, query)?)
            }
            _ => None,
        };
        let events = self.decide_entry(entry, &command, at)?;
        self.write_entry(entry, &events)?;
        match (command, entry.makes) {
            (
                Command::Evidence(EvidenceCommand::AskQuery { source, query, .. }),
                Some(AnyId::EvidenceId(evidence)),
            ) if !entry.unanswered => match comparison {
                Some(stored) => self.store_comparison(place, &entry.actor, evidence, &stored, at),
                None => self.answer(place, evidence, &source, &query, at),
            },
            _ => Ok(()),
        }
    }

    /// Authorizes and validates a command of the entry's user.
    fn decide_entry(
        &self,
        entry: &Entry,
        command: &Command,
        at: Micros,
    ) -> Result<Vec<Event>, ReplayError> {
        let (state, actor) = (&self.incident.state, find_actor(entry));
        let permit = may(state, &actor, Act::Write(command)).map_err(refuse(entry))?;
        Ok(decide(state, &permit, command, at).map_err(refuse(entry))?.events)
    }

    fn describe_policy(&self, source: &str) -> String {
        let limits = self.sources.find(source).into_iter().flat_map(sources::Source::list_limits);
        limits.map(|(name, value)| format!("{name}: {value}")).collect::<Vec<_>>().join(", ")
    }

    /// Fills in the command fields that depend on the state or the sources.
    fn complete(&mut self, entry: &Entry, mut command: Command) -> Result<Command, ReplayError> {
        let place = entry.place;
        match &mut command {
            Command::Evidence(EvidenceCommand::AskQuery { source, query, policy, .. })
                if !query.ask.is_tally() =>
            {
                self.sources
                    .check(source, query)
                    .map_err(|refused| ReplayError::Check { place, why: refused.reason.what })?;
                *policy = self.describe_policy(source);
            }
            Command::Evidence(EvidenceCommand::RecordUnsent { source, query, reason, .. }) => {
                match self.sources.check(source, query) {
                    Err(refused) => *reason = refused.reason,
                    Ok(()) => {
                        return Err(ReplayError::Check {
                            place,
                            why: "this try would have been sent".to_owned(),
                        });
                    }
                }
            }
            Command::Note(NoteCommand::ReviseParagraph { paragraph, bases, .. }) => {
                *bases = self
                    .incident
                    .state
                    .paragraphs
                    .get(paragraph)
                    .map_or_else(Vec::new, |known| known.heads.clone());
            }
            Command::Evidence(EvidenceCommand::Add { raw, .. }) => {
                if let (Some(attached), Some(AnyId::EvidenceId(evidence))) =
                    (&entry.attached, entry.makes)
                {
                    *raw = Some(self.add_blob(evidence, attached.media_type, &attached.bytes));
                }
            }
            Command::Action(ActionCommand::Measure { before, after, .. }) => {
                let (first, second) = (
                    self.load_series(place, before.evidence)?,
                    self.load_series(place, after.evidence)?,
                );
                (*before, *after) =
                    compare_windows((before.evidence, &first), (after.evidence, &second));
            }
            _ => {}
        }
        Ok(command)
    }

    /// Parses the recorded response of a query into series.
    fn load_series(&self, place: Place, evidence: EvidenceId) -> Result<Vec<Series>, ReplayError> {
        let Some(EvidenceKind::Run(run)) =
            self.incident.state.evidence.get(&evidence).map(|found| &found.what)
        else {
            return Ok(Vec::new());
        };
        let recorded = self
            .recording
            .find(&run.source, &run.query)
            .ok_or(ReplayError::NotRecorded { place })?;
        let max_series = sources::config::Policy::default().max_series;
        let reading = parse_response(
            &run.query,
            recorded.status,
            &recorded.media_type,
            recorded.body.as_bytes(),
            max_series,
        );
        Ok(series_of(reading.data))
    }

    /// Answers a query from the recording.
    fn answer(
        &mut self,
        place: Place,
        evidence: EvidenceId,
        source: &str,
        query: &Query,
        at: Micros,
    ) -> Result<(), ReplayError> {
        let recording = self.recording;
        let recorded = recording.find(source, query).ok_or(ReplayError::NotRecorded { place })?;
        let known = recording.sources().iter().find(|known| known.name == source);
        let source_build = known.map_or_else(String::new, |known| known.build.clone());
        let max_series = sources::config::Policy::default().max_series;
        let body = recorded.body.as_bytes();
        let reading = scan::changes::read_response(query, body).unwrap_or_else(|| {
            parse_response(query, recorded.status, &recorded.media_type, body, max_series)
        });
        let answer = SystemCommand::RecordAnswer {
            evidence,
            summary: Box::new(reading.summary()),
            raw: Some(self.add_blob(evidence, &recorded.media_type, body)),
            executed_at: at,
            took_us: recorded.took_us,
            status: Some(recorded.status),
            source_build: Some(source_build.clone()).filter(|build| !build.is_empty()),
            replayed: Some(Replayed { recorded_at: recorded.recorded_at, source_build }),
        };
        let mut events = decide_system(&self.incident.state, &answer);
        if !self.incident.state.is_probe(evidence) {
            events.extend(raise_traps(evidence, query, &reading));
        }
        self.write(
            place,
            &ActorId("inquest".to_owned()),
            Micros(at.0.saturating_add(recorded.took_us)),
            &events,
        )
    }

    /// Adds a blob and returns the reference to store in its event.
    fn add_blob(&mut self, evidence: EvidenceId, media_type: &str, bytes: &[u8]) -> BlobRef {
        let blob = BlobId(format!("demo-{evidence}").to_lowercase());
        let salt = derive_bytes("salt", &blob.0);
        let raw = BlobRef {
            body: blob.clone(),
            digest: hex::encode(Sha256::new_with_prefix(salt).chain_update(bytes).finalize()),
            size_bytes: bytes.len() as u64,
            media_type: media_type.to_owned(),
            cut: false,
        };
        self.incident.bodies.push(ReplayedBlob {
            body: blob,
            salt,
            media_type: media_type.to_owned(),
            bytes: bytes.to_vec(),
        });
        raw
    }

    fn write(
        &mut self,
        place: Place,
        actor: &ActorId,
        at: Micros,
        events: &[Event],
    ) -> Result<(), ReplayError> {
        for event in events {
            let seq = self.incident.state.seq + 1;
            let envelope = Envelope {
                prev_hash: self.incident.records.last().map_or(GENESIS, |last| last.hash),
                ledger: self.ledger.clone(),
                seq,
                at,
                wall: at,
                actor: actor.clone(),
                command: command_id(),
            };
            let record = seal(envelope, event, derive_bytes("nonce", &seq.to_string()))
                .map_err(|too_large| ReplayError::TooLarge { place, too_large })?;
            apply(&mut self.incident.state, &decode(&record));
            self.incident.records.push(record);
        }
        Ok(())
    }
}

fn find_actor(entry: &Entry) -> Actor {
    let is_agent = super::AGENTS.contains(&entry.actor.0.as_str());
    Actor {
        id: entry.actor.clone(),
        nature: if is_agent { ActorKind::Agent } else { ActorKind::Person },
        via: AuthMethod::Account { admin: false },
    }
}

fn refuse(entry: &Entry) -> impl Fn(Refusal) -> ReplayError {
    move |refusal| ReplayError::Refused { place: entry.place, refusal: Box::new(refusal) }
}

fn raise_traps(evidence: EvidenceId, query: &Query, reading: &Reading) -> Vec<Event> {
    let Some(tree) = Tree::from_query(&query.ask) else { return Vec::new() };
    let result = QueryResult::Known(reading.outcome, &reading.data);
    let raised = traps::built_in().iter().filter(|trap| trap.is_raised(&tree, result));
    raised
        .map(|trap| RaisedTrap { evidence, trap: trap.id.clone(), warning: trap.warning.clone() })
        .map(|raised| Event::Evidence(EvidenceEvent::TrapRaised(raised)))
        .collect()
}

/// All demo events share this command ID, so they are written atomically.
pub fn command_id() -> CommandId {
    CommandId("demo-lock-convoy".to_owned())
}

fn derive_bytes(purpose: &str, key: &str) -> [u8; 32] {
    Sha256::new_with_prefix("demo").chain_update(purpose).chain_update(key).finalize().into()
}

fn locate<E: ToString>(place: Place) -> impl Fn(E) -> ReplayError {
    move |error| ReplayError::Check { place, why: error.to_string() }
}

fn format_id(id: Option<AnyId>) -> String {
    id.map_or_else(|| "none".to_owned(), |id| id.to_string())
}
