//! The closing sections: follow-ups, investigation metrics, redactions and versions.

use super::Block;
use super::format::{format_duration, format_time, single_line};
use super::sections::table;
use crate::event::{Profile, QuestionEnd, Role};
use crate::id::{ActorId, AnyId};
use crate::rules::{Absence, absence_of, hit_rate};
use crate::state::State;
use crate::view::room::median;

/// Lists open follow-ups first, by due date.
pub(super) fn list_follow_ups(state: &State) -> Vec<Block> {
    let mut all: Vec<_> = state.follow_ups.values().collect();
    all.sort_by_key(|follow_up| {
        (follow_up.closed.is_some(), follow_up.due.is_none(), follow_up.due, follow_up.id)
    });
    let rows = all.into_iter().map(|follow_up| {
        let answers = follow_up.answers.map(|id| format!(" ({id})")).unwrap_or_default();
        let status = match &follow_up.closed {
            None => "open".to_owned(),
            Some((stamp, true, _)) => format!("done {} UTC", stamp.at.day()),
            Some((_, false, why)) => format!("cancelled: {}", single_line(why)),
        };
        let ticket = if follow_up.ticket.is_empty() {
            String::new()
        } else {
            format!("[ticket]({})", follow_up.ticket)
        };
        let due = follow_up.due.map_or_else(String::new, |due| due.day());
        [
            follow_up.id.to_string(),
            format!("{}{answers}", single_line(&follow_up.text)),
            single_line(&follow_up.owner),
            due,
            ticket,
            status,
        ]
    });
    table(["Id", "What", "Owner", "Due", "Ticket", "State"], rows.collect())
}

pub(super) fn list_metrics(state: &State) -> Vec<Block> {
    let absences: Vec<Absence> =
        state.evidence.keys().filter_map(|id| absence_of(state, *id)).collect();
    let proven =
        absences.iter().filter(|absence| matches!(absence, Absence::Proven { .. })).count();
    let rate = hit_rate(state, state.predictions.values().map(AsRef::as_ref));
    let could_not = state.questions.values().filter(|question| {
        question.closed.as_ref().is_some_and(|(_, how, _)| *how == QuestionEnd::CouldNotLook)
    });
    let uncited =
        state.evidence.keys().filter(|id| !state.cited_by.contains_key(&AnyId::from(**id))).count();
    let mut rows = vec![
        [
            "Questions: total, could not be checked".to_owned(),
            format!("{}, {}", state.questions.len(), could_not.count()),
        ],
        ["Evidence: total, never cited".to_owned(), format!("{}, {uncited}", state.evidence.len())],
    ];
    if let Some(median) =
        median(state.retractions.values().map(|retraction| retraction.stood_us).collect())
    {
        rows.insert(0, ["Median time to retraction".to_owned(), format_duration(median)]);
    }
    if !absences.is_empty() {
        rows.push([
            "Zero or empty results that were verified".to_owned(),
            format!("{proven} of {}", absences.len()),
        ]);
    }
    if rate.hits + rate.misses > 0 {
        rows.push([
            "Correct predictions".to_owned(),
            format!("{} of {}", rate.hits, rate.hits + rate.misses),
        ]);
    }
    table(["Measure", "Value"], rows)
}

/// Lists redactions, attributed to roles rather than people.
pub(super) fn list_redactions(state: &State) -> Vec<Block> {
    let rows = state.redactions.iter().map(|one| {
        let events = one.events.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
        [
            format_time(one.stamp.at),
            role(state, &one.stamp.by).to_owned(),
            events,
            one.bodies.len().to_string(),
            single_line(&one.why),
        ]
    });
    table(["Redacted, UTC", "By", "Events", "Responses and files", "Why"], rows.collect())
}

pub(super) fn list_versions(state: &State) -> Vec<Block> {
    let rows = state.published.iter().map(|one| {
        let profile = match one.profile {
            Profile::Internal => "internal",
            Profile::Management => "management",
            Profile::Customer => "customer",
        };
        let signed = one
            .signed
            .iter()
            .map(|stamp| format!("{} {}", role(state, &stamp.by), format_time(stamp.at)))
            .collect::<Vec<_>>();
        [
            one.version.to_string(),
            profile.to_owned(),
            format_time(one.stamp.at),
            one.upto.to_string(),
            single_line(&one.why),
            signed.join(", "),
        ]
    });
    table(
        ["Version", "For", "Published, UTC", "Events included", "What is new", "Signed, UTC"],
        rows.collect(),
    )
}

fn role(state: &State, who: &ActorId) -> &'static str {
    match state.members.get(who).map(|member| member.role) {
        Some(Role::Coordinator) => "coordinator",
        Some(Role::Investigator) => "investigator",
        Some(Role::Responder) => "responder",
        Some(Role::Reader) => "reader",
        None => "administrator",
    }
}
