//! Lists what Inquest has noticed and a person may want to record: a recovery, a relapse, a rollback,
//! and the status that follows.

use super::lanes::ShownLanes;
use crate::markup::changes::change_lines::name_event;
use crate::markup::fragments::Offer;
use crate::ui::dialog::dialog_url;
use evidence::time::Micros;
use ledger::model::event::IncidentState;
use ledger::model::state::State;
use ledger::rules::impact::list_recorded_periods;
use ledger::rules::{explanations, incident_start};
use service_types::alerts::{FirstLeads, KnownFix, Present};
use service_types::changes::{Event, EventKind, Start, StartKind};

/// The recorded time of an action may be off by this much.
const SAME_ACTION_SECS: i64 = 120;

pub(super) fn list_offers(
    state: &State,
    present: &Present,
    leads: Option<&FirstLeads>,
) -> Vec<Offer> {
    let offers = [
        offer_relapse(state, present),
        leads.and_then(|leads| offer_rollback(state, leads)),
        offer_correction(present),
    ];
    offers.into_iter().flatten().collect()
}

/// Lets a person say that a cleared alert is a recovery, although its metric does not show one.
pub(super) fn offer_confirmation(
    state: &State,
    present: Option<&Present>,
    lanes: &ShownLanes,
) -> Option<Offer> {
    let at = lanes.find_unconfirmed(state)?.cleared;
    let now = present.map_or(state.at, |present| present.read_at);
    let label = format!("Confirm recovery at {}", Present::format_time(at, now));
    Some(offer_entry(label, at, "Recovery confirmed", ("entry_type", "recovery")))
}

/// Offers to record a new onset if the metric began to fail again after the last recorded recovery.
fn offer_relapse(state: &State, present: &Present) -> Option<Offer> {
    let recovered = list_recorded_periods(state).last()?.ended?;
    let at =
        present.outages.last().map(|outage| outage.began).filter(|began| *began > recovered)?;
    let label =
        format!("Record that impact began again at {}", Present::format_time(at, present.read_at));
    Some(offer_entry(label, at, "The metric began to fail again", ("milestone", "onset")))
}

fn offer_entry(label: String, at: Micros, text: &str, meaning: (&str, &str)) -> Offer {
    let time = at.rfc3339();
    let fields = [("text", text), ("at", &time), ("precision", "about"), meaning];
    let fields = fields.map(|(name, value)| (name.to_owned(), value.to_owned())).into();
    Offer { label, fields, ..Offer::default() }
}

/// A rollback is a deploy that brings back the version which an earlier one replaced.
fn offer_rollback(state: &State, leads: &FirstLeads) -> Option<Offer> {
    let is_recorded = |at: Micros| {
        let mut done = state.actions.values().filter_map(|action| action.done.as_ref());
        done.any(|done| (done.at.secs() - at.secs()).abs() <= SAME_ACTION_SECS)
    };
    let deploys = || leads.view.events.iter().filter(|change| change.kind == EventKind::Deploy);
    let undoes = |change: &Event, earlier: &Event| {
        earlier.at < change.at
            && earlier.subject == change.subject
            && earlier.before == change.after
    };
    let change = deploys()
        .filter(|change| {
            !change.after.is_empty() && deploys().any(|earlier| undoes(change, earlier))
        })
        .filter(|change| change.at > incident_start(state) && !is_recorded(change.at))
        .max_by_key(|change| change.at)?;
    let text = format!("{} ({})", name_event(change), change.cite()?);
    Some(Offer {
        label: format!(
            "Check whether the {} rollback at {} helped",
            change.subject,
            change.at.clock()
        ),
        dialog: dialog_url("measure-change", &[("text", &text), ("time", &change.at.day_time())]),
        ..Offer::default()
    })
}

/// People often record an action a little after they did it, which then seems to follow the recovery.
fn offer_correction(present: &Present) -> Option<Offer> {
    let (action, assessment) = present.action.zip(present.assessment.as_ref())?;
    let is_late = assessment.find_lead_secs().is_some_and(|secs| secs <= SAME_ACTION_SECS);
    is_late.then(|| Offer {
        label: "Correct the time of the action".to_owned(),
        dialog: dialog_url("action-time", &[("item", &action.to_string())]),
        ..Offer::default()
    })
}

/// The label of the button that scans where the fault began, unless the leads are about that time.
pub(super) fn offer_origin_scan(state: &State, leads: Option<&FirstLeads>) -> Option<String> {
    let origin =
        Start::find_origin(state).filter(|origin| origin.choose_windows(state).is_some())?;
    let is_scanned = leads?.windows.is_some_and(|windows| origin.is_scanned_in(windows.incident));
    let can_scan = !state.is_first_look_running() && state.find_first_look_interruption().is_none();
    let label = match origin.kind {
        StartKind::Climb => "Scan the start of the trend",
        _ => "Scan the first episode",
    };
    (can_scan && !is_scanned).then(|| label.to_owned())
}

/// A repair usually follows the first hypothesis, or another repair that was not enough.
pub(super) fn offer_new_fix(state: &State) -> Option<Offer> {
    let is_investigating = state.incident.as_ref()?.state == IncidentState::Investigating;
    let has_begun = !state.hypotheses.is_empty() || !state.actions.is_empty();
    (is_investigating && has_begun && state.may_alerts_fire()).then(|| Offer {
        label: "Record a fix".to_owned(),
        dialog: dialog_url("log-action", &[]),
        ..Offer::default()
    })
}

/// The fix of a recorded incident, until an action has its time.
pub(super) fn offer_known_fix(state: &State, fix: &KnownFix) -> Option<Offer> {
    let mut done = state.actions.values().filter_map(|action| action.done.as_ref());
    let time = fix.done_at.day_time();
    done.all(|done| done.at != fix.done_at).then(|| Offer {
        label: format!("Record the fix that was made at {}", fix.done_at.clock()),
        dialog: dialog_url("measure-change", &[("text", &fix.text), ("time", &time)]),
        ..Offer::default()
    })
}

/// Whether there is an explanation, and an action was recorded as done at or after `since`. The
/// explanation need not be marked as the root cause, because resolving asks for that.
fn has_recorded_fix(state: &State, since: Micros) -> bool {
    let is_open = state.incident.as_ref().is_some_and(|incident| incident.closed.is_none());
    let actions = state.actions.values().filter(|action| !state.is_retracted(action.id));
    let mut done = actions.filter_map(|action| action.done.as_ref());
    is_open
        && state.past_onset().is_none()
        && !explanations(state).is_empty()
        && done.any(|done| done.recorded.at >= since)
}

pub(super) fn offer_status(
    state: &State,
    present: Option<&Present>,
    lanes: &ShownLanes,
) -> Option<Offer> {
    let incident = state.incident.as_ref()?;
    let has_relapsed = present
        .filter(|present| present.is_failing)
        .and_then(|present| present.outages.last())
        .is_some_and(|outage| outage.ended.is_none() && outage.began > incident.state_since);
    // A usable live reading decides whether the impact may be over. Without one, a recorded fix is
    // enough.
    let may_be_over = match present.filter(|present| present.problem.is_none()) {
        Some(present) => present.find_recovery().is_some(),
        None if incident.state == IncidentState::Mitigated => !state.may_alerts_fire(),
        None => has_recorded_fix(state, incident.state_since) && !state.may_alerts_fire(),
    };
    let (label, dialog) = match incident.state {
        IncidentState::Mitigated if has_relapsed => {
            ("Mark as investigating", dialog_url("change-status", &[("state", "investigating")]))
        }
        IncidentState::Investigating | IncidentState::Mitigated
            if may_be_over && lanes.obstacle.is_none() =>
        {
            ("Resolve incident", dialog_url("resolve", &[]))
        }
        _ => return None,
    };
    Some(Offer { label: label.to_owned(), dialog, needs_coordinator: true, ..Offer::default() })
}
