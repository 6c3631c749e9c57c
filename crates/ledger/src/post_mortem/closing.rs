//! The closing sections: follow-ups, investigation metrics, redactions and versions.

use super::evidence_list::find_cited;
use super::format::{cite, format_time, single_line};
use super::sections::{table, truncate};
use super::{Block, Section, list_row_ids};
use crate::event::{Attribute, Profile, QuestionEnd, Role};
use crate::id::{ActorId, AnyId, EvidenceId};
use crate::rules::{Absence, absence_of, hit_rate};
use crate::state::{FollowUp, State};
use crate::text::{escape_markdown, one_line};
use crate::view::context::claim_text;
use crate::view::war_room::median;
use evidence::display::format_duration;
use std::collections::BTreeSet;

const MAX_MANAGEMENT_FOLLOW_UPS: usize = 8;
const MAX_EXCERPT_CHARS: usize = 110;

/// Lists open follow-ups first, by priority and due date.
pub(super) fn list_follow_ups(state: &State, profile: Profile) -> Vec<Block> {
    let is_internal = profile == Profile::Internal;
    let priority = |task: &FollowUp| state.attribute(Some(task.id.into()), Attribute::Priority);
    let mut tasks: Vec<_> = state.follow_ups.values().collect();
    tasks.sort_by_key(|task| {
        (
            task.closed.is_some(),
            priority(task).is_none(),
            priority(task),
            task.due.is_none(),
            task.due,
        )
    });
    let omitted =
        truncate(&mut tasks, if is_internal { usize::MAX } else { MAX_MANAGEMENT_FOLLOW_UPS });
    let rows = tasks.into_iter().map(|task| {
        let mut text = format!("{}{}", single_line(&task.text), cite(task.answers));
        if !task.ticket.is_empty() {
            text.push_str(&format!(" · [Ticket](<{}>)", task.ticket));
        }
        [
            if is_internal { task.id.to_string() } else { String::new() },
            text,
            escape_markdown(priority(task).unwrap_or_default()),
            escape_markdown(&task.owner),
            task.due.map(|due| due.day()).unwrap_or_default(),
            match &task.closed {
                None => "To do".to_owned(),
                Some((_, true, _)) => "Done".to_owned(),
                Some((_, false, why)) => format!("Dropped: {}", single_line(why)),
            },
        ]
    });
    let mut blocks = table(["ID", "Action", "Priority", "Owner", "Due", "Status"], rows.collect());
    blocks.extend(omitted);
    blocks
}

/// Identifies the items that open points refer to, unless `sections` list them already.
pub(super) fn list_open_items(
    state: &State,
    targets: &BTreeSet<AnyId>,
    sections: &[Section],
) -> Vec<Block> {
    let rows = (targets - &list_row_ids(sections)).into_iter().filter_map(|id| {
        let text = match id {
            AnyId::QuestionId(id) => state.questions.get(&id)?.text.clone(),
            AnyId::ParagraphId(id) => state.paragraphs.get(&id)?.versions.last()?.text.clone(),
            AnyId::ActionId(id) => state.actions.get(&id)?.text.clone(),
            AnyId::ContradictionId(id) => state.contradictions.get(&id)?.text.clone(),
            _ => claim_text(state, id)?.0,
        };
        Some([id.to_string(), escape_markdown(&one_line(&text, MAX_EXCERPT_CHARS))])
    });
    table(["ID", "Text"], rows.collect())
}

/// `earlier` is the document so far. Unlisted probes count neither as cited nor as uncited.
pub(super) fn list_metrics(state: &State, earlier: &[Section]) -> Vec<Block> {
    let absences: Vec<Absence> = (state.evidence.keys())
        .filter(|id| state.is_listed(**id))
        .filter_map(|id| absence_of(state, *id))
        .collect();
    let proven =
        absences.iter().filter(|absence| matches!(absence, Absence::Proven { .. })).count();
    let rate = hit_rate(state, state.predictions.values().map(AsRef::as_ref));
    let could_not = state.questions.values().filter(|question| {
        question.closed.as_ref().is_some_and(|(_, how, _)| *how == QuestionEnd::CouldNotLook)
    });
    let mut cited = find_cited(state, earlier);
    cited.extend(state.cited_by.keys().copied());
    let is_cited = |id: &EvidenceId| cited.contains(&AnyId::from(*id));
    let listed: Vec<EvidenceId> =
        state.evidence.keys().copied().filter(|id| state.is_listed(*id) || is_cited(id)).collect();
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
    rows.retain(|[_, value]| value != "0 of 0");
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
