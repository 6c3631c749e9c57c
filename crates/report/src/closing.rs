//! The closing sections: follow-ups, investigation metrics, redactions and versions.

use super::Block;
use super::format::{cite, format_time};
use super::sections::table;
use evidence::display::format_duration;
use ledger::id::{ActorId, AnyId, EvidenceId};
use ledger::model::event::{Profile, QuestionEnd, Role};
use ledger::model::state::State;
use ledger::rules::{Absence, absence_of, hit_rate};
use ledger::text::{escape_markdown, single_line};
use std::collections::BTreeSet;
use views::investigation::median;

/// Lists open follow-ups first, by priority and due date.
pub(super) fn list_follow_ups(state: &State) -> Vec<Block> {
    let mut tasks: Vec<_> = state.follow_ups.values().collect();
    tasks.sort_by_key(|task| {
        (
            task.closed.is_some(),
            task.priority.is_empty(),
            &task.priority,
            task.due.is_none(),
            task.due,
        )
    });
    let rows = tasks.into_iter().map(|task| {
        // The claim that it addresses matters to a reader only once it is retracted.
        let retracted = task.answers.filter(|id| state.is_retracted(*id));
        let mut text = format!("{}{}", single_line(&task.text), cite(retracted));
        if !task.ticket.is_empty() {
            text.push_str(&format!(" · [Ticket](<{}>)", task.ticket));
        }
        [
            text,
            escape_markdown(&task.priority),
            escape_markdown(&task.owner),
            task.due.map(|due| due.day()).unwrap_or_default(),
            match &task.closed {
                None => "To do".to_owned(),
                Some((_, true, _)) => "Done".to_owned(),
                Some((_, false, why)) => format!("Dropped: {}", single_line(why)),
            },
        ]
    });
    table(["Action", "Priority", "Owner", "Due", "Status"], rows.collect())
}

/// `in_report` holds what the report cites. Probes and the queries of the first look count
/// only if they are cited, because no person asked for them.
pub(super) fn list_metrics(state: &State, in_report: &BTreeSet<AnyId>) -> Vec<Block> {
    let mut cited = in_report | &state.pinned;
    cited.extend(state.overview_pins.iter().map(|pin| AnyId::from(pin.evidence)));
    cited.extend(state.cited_by.keys().copied());
    let is_cited = |id: &EvidenceId| cited.contains(&AnyId::from(*id));
    let is_counted =
        |id: &EvidenceId| is_cited(id) || (state.is_listed(*id) && !state.is_from_first_look(*id));
    let absences: Vec<Absence> = (state.evidence.keys())
        .filter(|id| is_counted(id))
        .filter_map(|id| absence_of(state, *id))
        .collect();
    let proven = absences.iter().filter(|absence| has_control_query(state, **absence)).count();
    let rate = hit_rate(state, state.predictions.values().map(AsRef::as_ref));
    let could_not = state.questions.values().filter(|question| {
        question.closed.as_ref().is_some_and(|(_, how, _)| *how == QuestionEnd::CouldNotLook)
    });
    let listed: Vec<EvidenceId> = state.evidence.keys().copied().filter(is_counted).collect();
    let uncited = listed.iter().filter(|id| !is_cited(id)).count();
    let mut rows = vec![
        [
            "Questions that could not be checked".to_owned(),
            format!("{} of {}", could_not.count(), state.questions.len()),
        ],
        ["Evidence that was never cited".to_owned(), format!("{uncited} of {}", listed.len())],
    ];
    if let Some(median) =
        median(state.retractions.values().map(|retraction| retraction.stood_us).collect())
    {
        rows.insert(0, ["Median time to retraction".to_owned(), format_duration(median)]);
    }
    if !absences.is_empty() {
        rows.push([
            "Zero or empty results that were verified with a control query".to_owned(),
            format!("{proven} of {}", absences.len()),
        ]);
    }
    if rate.hits + rate.misses > 0 {
        rows.push([
            "Tests that had the expected result".to_owned(),
            format!("{} of {}", rate.hits, rate.hits + rate.misses),
        ]);
    }
    rows.retain(|[_, value]| value != "0 of 0");
    table(["Measure", "Value"], rows)
}

/// Any run of the same query that found data proves an absence, but the statistics count only
/// those that somebody ran for that purpose.
fn has_control_query(state: &State, absence: Absence) -> bool {
    let Absence::Proven { control } = absence else { return false };
    let run = state.evidence.get(&control).and_then(|record| record.run());
    run.is_some_and(|run| run.control_of.is_some())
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
    table(["Redacted", "By", "Events", "Responses and files", "Why"], rows.collect())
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
        ["Version", "For", "Published", "Events included", "What is new", "Signed"],
        rows.collect(),
    )
}

pub(super) fn role(state: &State, who: &ActorId) -> &'static str {
    match state.members.get(who).map(|member| member.role) {
        Some(Role::Coordinator) => "coordinator",
        Some(Role::Investigator) => "investigator",
        Some(Role::Responder) => "responder",
        Some(Role::Reader) => "reader",
        None => "administrator",
    }
}
