//! What a team may do without its coordinator.
//!
//! | The coordinator | An investigator or responder with an account may |
//! |---|---|
//! | Only lent their token to a webhook, and no person has closed the incident or made it private | Take over as coordinator |
//! | Is anyone else, and has recorded nothing for [`AWAY_MINUTES`] | Stand in: set the status and resolve |
//!
//! Only the coordinator's own writes show that they are there. An open page does not, because it may
//! be on an unattended screen. Nor do the writes of their agent, which cannot resolve the incident.

use crate::access::solo::{is_idle_opener, list_manual_writes};
use crate::id::ActorId;
use crate::model::actor::{Actor, ActorKind, AuthMethod, SYSTEM_ACTOR};
use crate::model::command::{
    ActionCommand, Command, EvidenceCommand, FindingCommand, HypothesisCommand, IncidentCommand,
    NoteCommand, QuestionCommand, TimelineCommand,
};
use crate::model::event::{Event, TeamEvent};
use crate::model::state::{LifecycleChange, Stamp, State};
use evidence::time::Micros;

/// This is the usual time between two status updates, so the coordinator has then missed one.
pub const AWAY_MINUTES: i64 = 30;

/// A burst of edits needs only one [`TeamEvent::CoordinatorActive`].
const ACTIVITY_INTERVAL_SECS: i64 = 60;

/// Whether a member may make themselves the coordinator. That is how a responder reopens an incident
/// that Inquest closed, whereas one that a person closed needs nobody.
pub fn is_open_to_takeover(state: &State) -> bool {
    let Some(incident) = &state.incident else { return false };
    let is_closed_by_person =
        incident.closed.as_ref().is_some_and(|(stamp, _)| stamp.by.0 != SYSTEM_ACTOR);
    !is_closed_by_person && !state.is_private() && is_idle_opener(state, &incident.coordinator)
}

/// The time from which a member may stand in, unless the coordinator writes again. `None` if the
/// incident is closed, or if a member can take over instead.
pub fn find_stand_in_time(state: &State) -> Option<Micros> {
    let incident = state.incident.as_ref()?;
    if incident.closed.is_some() || is_open_to_takeover(state) {
        return None;
    }
    Some(find_last_activity(state)?.plus_secs(AWAY_MINUTES * 60))
}

pub(super) fn is_coordinator_away(state: &State, now: Micros) -> bool {
    find_stand_in_time(state).is_some_and(|start| start <= now)
}

/// Whether `command` writes or changes the status, which is all that a stand-in may do.
pub fn sets_status(command: &Command) -> bool {
    matches!(
        command,
        Command::Note(NoteCommand::WriteStatus { .. })
            | Command::Incident(IncidentCommand::ChangeState { .. })
            | Command::Incident(IncidentCommand::Resolve { .. })
    )
}

/// The event that precedes those of an accepted `command`, to record either that `actor` stood in or
/// that the coordinator is at work.
pub fn plan_attendance(
    state: &State,
    actor: &Actor,
    command: &Command,
    now: Micros,
) -> Option<Event> {
    let coordinator = &state.incident.as_ref()?.coordinator;
    // An open page marks questions as seen by itself.
    let is_automatic = matches!(command, Command::Question(QuestionCommand::See { .. }))
        || matches!(actor.via, AuthMethod::Upload { .. });
    if actor.nature != ActorKind::Person || is_automatic {
        return None;
    }
    if actor.id != *coordinator {
        let stands_in = sets_status(command) && is_coordinator_away(state, now);
        return stands_in.then(|| TeamEvent::StoodIn { coordinator: coordinator.clone() }.into());
    }
    let is_needed = !leaves_stamp(command)
        && (is_idle_opener(state, coordinator)
            || find_last_activity(state)?.plus_secs(ACTIVITY_INTERVAL_SECS) <= now);
    is_needed.then(|| TeamEvent::CoordinatorActive {}.into())
}

/// Whether [`list_manual_writes`] can tell from the state who sent `command`, and when. Leaving a
/// command out of this list costs only a spare event.
fn leaves_stamp(command: &Command) -> bool {
    sets_status(command)
        || matches!(
            command,
            Command::Note(NoteCommand::WriteImpact { .. })
                | Command::Note(NoteCommand::WriteParagraph { .. })
                | Command::Question(QuestionCommand::Ask { .. })
                | Command::Evidence(EvidenceCommand::AskQuery { .. })
                | Command::Evidence(EvidenceCommand::Add { .. })
                | Command::Timeline(TimelineCommand::Add { .. })
                | Command::Finding(FindingCommand::Record { .. })
                | Command::Hypothesis(HypothesisCommand::NoteHunch { .. })
                | Command::Hypothesis(HypothesisCommand::Propose { hunch: None, .. })
                | Command::Note(NoteCommand::StartPass { .. })
                | Command::Incident(IncidentCommand::Close { .. })
                | Command::Incident(IncidentCommand::Reopen { .. })
                | Command::Action(ActionCommand::Propose { .. } | ActionCommand::Decide { .. })
        )
}

/// When the coordinator last wrote, or got the role if that was later.
fn find_last_activity(state: &State) -> Option<Micros> {
    let coordinator = &state.incident.as_ref()?.coordinator;
    let joined = state.members.get(coordinator).map(|member| member.since);
    let writes = list_manual_writes(state).filter(|stamp| stamp.by == *coordinator);
    writes.chain(find_last_handover(state)).map(|stamp| stamp.at).chain(joined).max()
}

fn find_last_handover(state: &State) -> Option<&Stamp> {
    let mut entries = state.lifecycle.iter();
    let entry =
        entries.rfind(|entry| matches!(entry.change, LifecycleChange::HandedOver { .. }))?;
    Some(&entry.stamp)
}

/// Whether the present coordinator took the role themselves, in an incident to which `account` has
/// only lent its token.
pub fn was_taken_over_from(state: &State, account: &ActorId) -> bool {
    let Some(incident) = &state.incident else { return false };
    find_last_handover(state).is_some_and(|handover| handover.by == incident.coordinator)
        && is_idle_opener(state, account)
}

/// When each member last stood in for `coordinator`.
pub fn list_stand_ins<'a>(
    state: &'a State,
    coordinator: &'a ActorId,
) -> impl Iterator<Item = &'a Stamp> {
    (state.team.stand_ins.iter())
        .filter(move |stand_in| stand_in.coordinator == *coordinator)
        .map(|stand_in| &stand_in.stamp)
}
