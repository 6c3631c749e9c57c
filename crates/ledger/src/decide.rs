//! Validates a command against the state and returns events or a refusal.
//!
//! Deciding is pure: the same state, permit, command and time give the same events. Authorization
//! happens earlier, in [`may`](crate::access::authorization::may).
//!
//! A closed incident accepts no new claims or questions. It still accepts data that must not be
//! lost, such as evidence and late query results, and corrections, such as retractions and
//! amendments.

use crate::access::agents::gives_too_many_streams;
use crate::access::authorization::{Act, Permit, describe_act};
use crate::id::EvidenceId;
use crate::model::actor::{ActorKind, AuthMethod};
use crate::model::command::{Command, CommandResult, IncidentCommand, SystemCommand, TeamCommand};
use crate::model::event::{Event, EvidenceEvent, IncidentEvent, TeamEvent};
use crate::model::refusal::{Refusal, RefusalKind};
use crate::model::state::{Progress, State};
use crate::subjects::incident::source_mode;
use evidence::time::Micros;
use std::collections::BTreeSet;

pub(crate) mod check;
pub(crate) mod marked_cause;

pub use marked_cause::{has_dormant_ruling, object_to_answer};

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Decision {
    /// Empty if the command would change nothing.
    pub events: Vec<Event>,
    /// Non-blocking advice, such as how to narrow a broad question.
    pub hint: Option<String>,
}

impl From<Event> for Decision {
    fn from(event: Event) -> Self {
        Self { events: vec![event], hint: None }
    }
}

impl From<Vec<Event>> for Decision {
    fn from(events: Vec<Event>) -> Self {
        Self { events, hint: None }
    }
}

/// The inputs shared by all checks of one command.
pub(crate) struct Context<'a> {
    pub state: &'a State,
    pub permit: &'a Permit<'a>,
    pub now: Micros,
    /// The attempted operation, with which every refusal starts.
    operation: String,
}

impl Context<'_> {
    pub(crate) fn refuse(
        &self,
        kind: RefusalKind,
        why: impl Into<String>,
        next_step: impl Into<String>,
    ) -> Refusal {
        Refusal::new(kind, self.operation.clone(), why, next_step)
    }
}

/// Decides `command` at time `now`. `permit` must have been issued for the same command.
pub fn decide(
    state: &State,
    permit: &Permit<'_>,
    command: &Command,
    now: Micros,
) -> Result<Decision, Refusal> {
    let context = Context { state, permit, now, operation: describe_act(Act::Write(command)) };
    let opens = matches!(command, Command::Incident(IncidentCommand::Open(_)));
    let permitted = match permit.act() {
        Act::Write(allowed) => allowed == command,
        Act::OpenIncident => opens,
        _ => false,
    };
    if !permitted {
        return Err(context.refuse(
            RefusalKind::Forbidden,
            "the permit is for a different operation",
            "Ask for a permit for this command.",
        ));
    }
    if state.unreadable > 0 {
        let why = format!(
            "this server cannot read {} of the events of this incident, so it must not add to them",
            state.unreadable
        );
        return Err(context.refuse(
            RefusalKind::ReadOnly,
            why,
            "Use a server of the version that wrote them, or a newer one.",
        ));
    }
    match (&state.incident, opens) {
        (None, false) => {
            return Err(context.missing("the incident is not open yet", "Open it first."));
        }
        (Some(incident), false)
            if incident.closed.is_some() && !command.is_allowed_while_closed() =>
        {
            let next_step = "Reopen the incident first; what you wrote is not lost.";
            return Err(context.conflict("the incident is closed", next_step));
        }
        _ => {}
    }
    let mut decision = marked_cause::protect(&context, command.decide(&context)?)?;
    if gives_too_many_streams(state, &decision.events) {
        let why = "a person's own agent has at most one stream, and none unless it may query";
        return Err(context.conflict(why, "Free its stream first, or choose another owner."));
    }
    source_mode::lift_when_incident_ends(state, &mut decision.events);
    let actor = permit.actor();
    let needs_joining = !opens
        && actor.nature != ActorKind::System
        && !matches!(command, Command::Team(TeamCommand::Join { .. }))
        && !matches!(actor.via, AuthMethod::Upload { .. });
    if needs_joining && !decision.events.is_empty() && !state.members.contains_key(&actor.id) {
        let joined = Event::Team(TeamEvent::MemberJoined {
            member: actor.id.clone(),
            role: permit.role(),
            by_link: matches!(actor.via, AuthMethod::Link { .. }),
        });
        decision.events.insert(0, joined);
    }
    Ok(decision)
}

/// The events that close an open incident. This skips the check that the actor is the coordinator,
/// so the caller must authorize the closing.
pub fn list_closing_events(state: &State, why: String) -> Vec<Event> {
    let mut events = vec![Event::Incident(IncidentEvent::Closed { why })];
    source_mode::lift_when_incident_ends(state, &mut events);
    events
}

/// Decides a system command. An obsolete command yields no events instead of a refusal.
pub fn decide_system(state: &State, command: &SystemCommand) -> Vec<Event> {
    let progress = |evidence: &EvidenceId| state.find_run(*evidence).map(|run| &run.progress);
    match command {
        SystemCommand::RecordAnswer {
            evidence,
            summary,
            raw,
            executed_at,
            took_us,
            status,
            source_build,
            replayed,
        } => {
            // A result that arrives after the run ended is kept and marked late.
            if !matches!(progress(evidence), Some(Progress::Pending | Progress::Ended { .. })) {
                return Vec::new();
            }
            // Nobody asked for this result, and it may hold what was redacted while it was fetched.
            let asked = state.evidence.get(evidence).map_or(0, |record| record.recorded.seq);
            let has_redaction = state.redactions.iter().any(|done| done.stamp.seq > asked);
            if has_redaction && state.is_from_first_look(*evidence) {
                return Vec::new();
            }
            vec![Event::Evidence(EvidenceEvent::QueryAnswered {
                evidence: *evidence,
                summary: summary.clone(),
                raw: raw.clone(),
                executed_at: *executed_at,
                took_us: *took_us,
                status: *status,
                source_build: source_build.clone(),
                replayed: replayed.clone(),
            })]
        }
        SystemCommand::ReadWatch { evidence, executed_at, summary } => match &state.watch {
            Some(watch) if watch.evidence == *evidence => {
                vec![Event::Evidence(EvidenceEvent::WatchRead {
                    evidence: *evidence,
                    executed_at: *executed_at,
                    outcome: summary.outcome,
                    headline: summary.headline.clone(),
                    reason: summary.reason.clone(),
                })]
            }
            _ => Vec::new(),
        },
        SystemCommand::EndQuery { evidence, how, why } => match progress(evidence) {
            Some(Progress::Pending) => {
                vec![Event::Evidence(EvidenceEvent::QueryEnded {
                    evidence: *evidence,
                    how: *how,
                    why: why.clone(),
                })]
            }
            _ => Vec::new(),
        },
    }
}

/// Summarizes accepted events for the client. `state` must already include them.
pub fn summarize_events(state: &State, events: &[Event]) -> CommandResult {
    let mut result = CommandResult { seq: state.seq, ..CommandResult::default() };
    let mut seen = BTreeSet::new();
    for event in events {
        let synopsis = event.synopsis();
        result.ids.extend(synopsis.item.filter(|_| synopsis.is_new));
        result.cites.extend(synopsis.cites.iter().filter(|cite| seen.insert(**cite)));
    }
    result
}
