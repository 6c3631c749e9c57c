//! Decides the merging of incidents and the moving of alerts. [`crate::model::transfers`] has their record.

use crate::access::authorization::{Act, Audience, may};
use crate::access::solo::is_unattended;
use crate::decide::list_closing_events;
use crate::id::{ActorId, AnyId, CommandId, LedgerId, TimelineEntryId};
use crate::model::actor::Actor;
use crate::model::command::{Command, IncidentCommand};
use crate::model::event::{
    CitationKind, Cite, Event, IncidentEvent, IncidentState, Occurred, Precision, Provenance,
    TimelineEntryKind, TimelineEvent,
};
use crate::model::refusal::{Refusal, RefusalKind};
use crate::model::state::{State, TimelineEntry};
use crate::model::transfers::{Arrival, Departure, LastReport, Transfers};
use crate::model::webhook::{WEBHOOK_LABEL, is_notification};
use evidence::time::Micros;

const MERGE: &str = "could not merge the incidents";
const MOVE: &str = "could not move the alert";

/// Whether `actor` may merge `source` into `target`.
///
/// # Errors
/// With the reason why not.
pub fn check_merge(source: &State, target: &State, actor: &Actor) -> Result<(), Refusal> {
    let conflict = |why: &str, hint: &str| Refusal::new(RefusalKind::Conflict, MERGE, why, hint);
    if !is_contributing_account(target, actor) {
        let why = "only a person with an account who takes part in this incident may do this";
        return Err(Refusal::new(RefusalKind::Forbidden, MERGE, why, "Ask the coordinator."));
    }
    check_in_charge(source, actor, MERGE)?;
    if source.is_drill() || target.is_drill() {
        return Err(conflict("one of them is a drill", "Resolve or close the drill instead."));
    }
    if !is_writable(target) || target.transfers().find_merge().is_some() {
        return Err(conflict("this incident is closed or merged", "Merge into an open one."));
    }
    if !is_writable(source) || source.transfers().find_merge().is_some() {
        return Err(conflict("the other incident is closed or merged", "Choose an open one."));
    }
    // Otherwise no ongoing incident would show the alerts.
    if is_resolved(target) && !is_resolved(source) && may_fire(source) {
        return Err(conflict(
            "this incident is resolved, and an alert of the other one may still be firing",
            "Mark this incident as investigating first, or merge it into the other one.",
        ));
    }
    // Otherwise the link or the copied alerts would reveal a private incident.
    if Audience::of(source) != Audience::of(target) {
        return Err(conflict(
            "they are not visible to the same people",
            "Make both visible to all accounts, or both private with the same members.",
        ));
    }
    Ok(())
}

/// Closes an incident that [`check_merge`] allows to be merged into `to`.
pub fn plan_merge(state: &State, to: &LedgerId, by: &ActorId, command: &CommandId) -> Vec<Event> {
    let mut events = vec![add_departure(state, to, None, by, command)];
    events.extend(list_closing_events(state, "Merged into another incident.".to_owned()));
    events
}

/// The fingerprint of the entry's alert, if that can have an incident of its own.
///
/// # Errors
/// With the reason why it cannot.
pub fn find_movable_alert(state: &State, id: TimelineEntryId) -> Result<&str, Refusal> {
    let invalid = |why: String, hint: &str| Refusal::new(RefusalKind::Invalid, MOVE, why, hint);
    if state.is_drill() {
        let why = "the incident is a drill, and the new one would be real";
        return Err(invalid(why.to_owned(), "Leave the alert here."));
    }
    let entry = state.moments.get(&id).filter(|entry| {
        find_last_report(state, entry).is_some_and(|report| !report.fingerprint.is_empty())
    });
    let Some(entry) = entry else {
        let why = format!("{id} is not an alert that Alertmanager has sent to this incident");
        return Err(invalid(why, "Choose such an entry of the timeline."));
    };
    let alerts = state.list_reported_alerts();
    let own = alerts.iter().find(|alert| alert.fingerprint == entry.told.id);
    if own.is_some_and(|alert| alert.is_opening) {
        let why = "the incident began with this alert, and its chart and leads rest on it";
        return Err(invalid(why.to_owned(), "Move the other alerts out instead."));
    }
    Ok(&entry.told.id)
}

/// Moves the entry's alert to the new incident `to`. Empty if it has already been moved.
///
/// # Errors
/// If the actor may not do that, or the alert cannot be moved.
pub fn plan_move(
    state: &State,
    actor: &Actor,
    entry: TimelineEntryId,
    to: &LedgerId,
    command: &CommandId,
    now: Micros,
) -> Result<Vec<Event>, Refusal> {
    check_in_charge(state, actor, MOVE)?;
    let (fingerprint, transfers) = (find_movable_alert(state, entry)?, state.transfers());
    let departure = state.moments.get(&entry).and_then(|entry| transfers.find_departure(entry));
    if departure.is_some_and(|departure| departure.alert.is_some()) {
        return Ok(Vec::new());
    }
    if !is_writable(state) || transfers.find_merge().is_some() {
        let (why, hint) = ("the incident is closed or merged", "Move it where it arrives now.");
        return Err(Refusal::new(RefusalKind::Conflict, MOVE, why, hint));
    }
    let text = format!("The alert of {entry} was moved to an incident of its own.");
    let cite = Cite { id: entry.into(), line: None, how: CitationKind::Mentions };
    Ok(vec![
        add_departure(state, to, Some(fingerprint), &actor.id, command),
        add_entry(state, now, text, vec![cite]),
    ])
}

/// What the other incident needs to know of each alert that leaves. Earlier firings stay behind.
pub fn list_last_reports(state: &State, departure: &Departure) -> Vec<LastReport> {
    let transfers = state.transfers();
    let is_leaving = |entry: &TimelineEntry| transfers.find_departure(entry) == Some(departure);
    let entries = state.list_current_firings(is_leaving);
    entries.into_iter().filter_map(|entry| find_last_report(state, entry)).collect()
}

/// Forgets that alerts were once moved out of `state`, if a departure from `source` brings them back.
/// Their notifications then update the entries that they had here.
pub fn plan_return(state: &State, source: &State, departure: &Departure) -> Vec<Event> {
    let mut transfers = state.transfers();
    let count = transfers.departures.len();
    forget_returning(&mut transfers, source, departure);
    (transfers.departures.len() < count).then(|| transfers.to_event()).into_iter().collect()
}

fn forget_returning(transfers: &mut Transfers, source: &State, departure: &Departure) {
    let reports = list_last_reports(source, departure);
    transfers.departures.retain(|earlier| {
        !reports.iter().any(|report| earlier.alert.as_ref() == Some(&report.fingerprint))
    });
}

/// The groups of which the incident has only single alerts.
fn list_partial_groups(state: &State) -> Vec<String> {
    let own = state.incident.as_ref().and_then(|incident| incident.labels.get(WEBHOOK_LABEL));
    let (mut groups, transfers) = (state.list_alert_groups(), state.transfers());
    groups.retain(|group| own != Some(group) && !transfers.has_inherited(group));
    groups
}

/// Records in `state` that the alerts of a departure from `source` have come. Empty if it already does.
pub fn plan_arrival(
    state: &State,
    from: &LedgerId,
    source: &State,
    departure: &Departure,
    actor: &Actor,
    now: Micros,
) -> Vec<Event> {
    let mut transfers = state.transfers();
    let is_merge = departure.alert.is_none();
    let arrival = Arrival {
        from: from.clone(),
        is_merge,
        groups: source.list_alert_groups(),
        partial_groups: if is_merge { list_partial_groups(source) } else { Vec::new() },
    };
    let is_known = |known: &Arrival| known.from == *from && known.is_merge == is_merge;
    if transfers.arrivals.iter().any(is_known) {
        return Vec::new();
    }
    transfers.arrivals.push(arrival);
    forget_returning(&mut transfers, source, departure);
    let mut events = vec![transfers.to_event()];
    if is_merge {
        let text = "Another incident was merged into this one.".to_owned();
        events.push(add_entry(state, now, text, Vec::new()));
        let severity_of = |state: &State| state.incident.as_ref().map(|found| found.severity);
        let higher = severity_of(source).filter(|other| Some(*other) < severity_of(state));
        if let Some(severity) = higher.filter(|_| is_in_charge(state, actor)) {
            let why = "A more severe incident was merged into this one.".to_owned();
            events.push(Event::Incident(IncidentEvent::SeverityChanged { severity, why }));
        }
    }
    events
}

/// Marks the departure to `to` as complete. Empty if it already is.
pub fn plan_completion(state: &State, to: &LedgerId) -> Vec<Event> {
    let mut transfers = state.transfers();
    let is_open = |departure: &&mut Departure| departure.to == *to && !departure.is_complete;
    let Some(departure) = transfers.departures.iter_mut().find(is_open) else { return Vec::new() };
    departure.is_complete = true;
    vec![transfers.to_event()]
}

/// An import cites one more notification whenever it updates an entry, so the last one is the newest.
fn find_last_report(state: &State, entry: &TimelineEntry) -> Option<LastReport> {
    let cites = entry.cites.iter().filter(|_| entry.kind == TimelineEntryKind::Alert);
    cites.rev().find_map(|cite| match cite.id {
        AnyId::EvidenceId(id) if is_notification(state, id) => Some(LastReport {
            notification: id,
            position: cite.line?,
            fingerprint: entry.told.id.clone(),
        }),
        _ => None,
    })
}

fn add_departure(
    state: &State,
    to: &LedgerId,
    alert: Option<&str>,
    by: &ActorId,
    command: &CommandId,
) -> Event {
    let mut transfers = state.transfers();
    transfers.departures.push(Departure {
        to: to.clone(),
        alert: alert.map(str::to_owned),
        after_seq: state.seq,
        by: by.clone(),
        command: command.clone(),
        is_complete: false,
    });
    transfers.to_event()
}

fn add_entry(state: &State, now: Micros, text: String, cites: Vec<Cite>) -> Event {
    Event::Timeline(TimelineEvent::Added {
        moment: TimelineEntryId::next(&state.moments),
        occurred: Occurred::point(now, Precision::Second),
        text,
        cites,
        stream: None,
        kind: TimelineEntryKind::Moment,
        told: Provenance::default(),
    })
}

fn is_writable(state: &State) -> bool {
    state.unreadable == 0 && state.incident.as_ref().is_some_and(|found| found.closed.is_none())
}

fn is_resolved(state: &State) -> bool {
    state.incident.as_ref().is_some_and(|incident| incident.state == IncidentState::Resolved)
}

fn may_fire(state: &State) -> bool {
    state.has_unknown_alerts() || state.list_reported_alerts().iter().any(|alert| alert.is_firing)
}

fn is_contributing_account(state: &State, actor: &Actor) -> bool {
    may(state, actor, Act::OpenIncident).is_ok()
}

/// An incident that a webhook opened may have no coordinator at hand, so any responder may then act.
fn is_in_charge(state: &State, actor: &Actor) -> bool {
    let close = Command::Incident(IncidentCommand::Close { why: String::new() });
    is_contributing_account(state, actor)
        && (may(state, actor, Act::Write(&close)).is_ok() || is_unattended(state))
}

fn check_in_charge(state: &State, actor: &Actor, operation: &str) -> Result<(), Refusal> {
    if is_in_charge(state, actor) {
        return Ok(());
    }
    let why = "only the coordinator of the incident that the alerts leave may do this";
    Err(Refusal::new(RefusalKind::Forbidden, operation, why, "Ask that coordinator."))
}
