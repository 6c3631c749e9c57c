//! The incident as plain text, to paste into a chat.
//!
//! The status, the next step, causes and pending actions are whole. Other texts may end in an
//! ellipsis, and the links lead to the rest.

use crate::context::claim_text;
use crate::hypothesis_board::{HypothesisStatus, hypothesis_summaries};
use crate::wording::status_label;
use evidence::secrets::mask;
use ledger::id::Slug;
use ledger::model::state::State;
use ledger::rules::action_status::pending_actions;
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::rules::stale::{
    Invalidation, Purpose, describe_later_events, describe_retractions, list_action_invalidations,
    list_invalidations,
};
use ledger::rules::titles::Statement;
use ledger::rules::{describe_objections, mark_dispute};
use ledger::text::one_line;

/// Limits each list except that of the actions, so that the message is readable on a phone.
const MAX_ITEMS: usize = 3;
const MAX_LINE_CHARS: usize = 400;
const IMPACT: &str = "Impact";
const RETRACTION_WARNING: &str = " (depends on a retracted claim)";

/// Summarizes the incident with links, without naming people. `base` is the server URL without a
/// trailing slash. Empty before the incident is opened.
pub fn chat_copy(state: &State, slug: &Slug, base: &str) -> String {
    let Some(incident) = &state.incident else { return String::new() };
    let impact = RetractionImpact::of(state);
    let url = format!("{base}/i/{slug}");
    let mut status = format!("SEV {} · {}", incident.severity, status_label(incident));
    let [onset, ..] = ledger::rules::milestone_times(state);
    status.extend(onset.at.map(|onset| format!(" · Impact began {} UTC", onset.short())));
    let mut lines = vec![incident.title.clone(), status, url.clone()];
    lines.extend(state.call_link().map(|link| format!("Call: {link}")));
    if state.stand.is_empty() && !incident.description.is_empty() {
        lines.push(shorten(&incident.description));
    }
    lines.extend(state.describe_background());
    lines.extend(list_updates(state, &impact));
    lines.extend(state.update_due.map(|due| format!("Next update: {} UTC", due.short())));
    lines.extend(format_list("Hypotheses", list_hypotheses(state, &impact), MAX_ITEMS));
    lines.extend(format_list("Pending actions", list_actions(state, &impact), usize::MAX));
    lines.extend(format_list("Current findings", list_findings(state, &impact, &url), MAX_ITEMS));
    lines.extend(format_list("Last retractions", list_retractions(state, &url), MAX_ITEMS));
    mask(&lines.join("\n")).into_owned()
}

fn shorten(text: &str) -> String {
    one_line(text, MAX_LINE_CHARS)
}

fn flatten(text: &str) -> String {
    one_line(text, usize::MAX)
}

/// The heading says so if there are more than `limit` items.
fn format_list(heading: &str, items: impl Iterator<Item = String>, limit: usize) -> Option<String> {
    let mut items: Vec<String> = items.collect();
    let total = items.len();
    if total == 0 {
        return None;
    }
    items.truncate(limit);
    let share = if total > limit { format!(" ({limit} of {total})") } else { String::new() };
    Some(format!("\n{heading}{share}:\n- {}", items.join("\n- ")))
}

/// An overtaken text is replaced by what overtook it, because a reader may see only a part of the
/// message, and nobody can correct it there.
fn list_updates(state: &State, impact: &RetractionImpact) -> Vec<String> {
    let updates = [
        (IMPACT, state.impact.last().map(AsRef::as_ref), Purpose::Report),
        ("Status", state.stand.last().map(AsRef::as_ref), Purpose::Report),
        ("Next step", state.next_step(), Purpose::Plan),
    ];
    let mut lines = Vec::new();
    for (label, update, purpose) in updates {
        let Some(update) = update else { continue };
        let invalidations = list_invalidations(state, update, purpose);
        let text = if invalidations.is_empty() {
            let retracted = describe_retractions(state, impact, update);
            let later = describe_later_events(state, update, purpose).filter(|_| label != IMPACT);
            let warning =
                later.map(|why| format!("Out of date. {why} It said: ")).unwrap_or_default();
            warning + &flatten(&update.text) + retracted.map_or("", |_| RETRACTION_WARNING)
        } else {
            format!("Out of date.{}", describe_invalidations(&invalidations))
        };
        lines.push(format!("{label} ({} UTC): {text}", update.stamp.at.short()));
    }
    lines
}

/// Each sentence starts with a space.
fn describe_invalidations(invalidations: &[Invalidation<'_>]) -> String {
    invalidations.iter().map(|invalidation| format!(" {}", invalidation.describe())).collect()
}

fn list_hypotheses(state: &State, impact: &RetractionImpact) -> impl Iterator<Item = String> {
    use HypothesisStatus::{Leading, RootCause, RuledOut};
    let decided = hypothesis_summaries(state)
        .into_iter()
        .filter(|summary| matches!(summary.status, RootCause | Leading | RuledOut));
    decided.filter_map(move |summary| {
        let hypothesis = state.hypotheses.get(&summary.id)?;
        let cause = Statement::of(state, hypothesis).cause;
        let mut line = format!("{} ({}): {}", summary.status.label(), summary.id, flatten(&cause));
        line.push_str(impact.for_item(summary.id.into()).map_or("", |_| RETRACTION_WARNING));
        line.extend(describe_objections(state, hypothesis).map(|text| format!(" ({text})")));
        line.extend(mark_dispute(state, summary.id.into()).map(|mark| format!(" ({mark})")));
        Some(line)
    })
}

fn list_actions(state: &State, impact: &RetractionImpact) -> impl Iterator<Item = String> {
    pending_actions(state).map(move |action| {
        let status = if action.decided.is_some() { "To do" } else { "Awaiting approval" };
        let warning = impact.for_item(action.id.into()).map_or("", |_| RETRACTION_WARNING);
        let invalidations = describe_invalidations(&list_action_invalidations(state, action));
        format!("{status} ({}): {}{warning}{invalidations}", action.id, flatten(&action.text))
    })
}

fn list_findings(
    state: &State,
    impact: &RetractionImpact,
    url: &str,
) -> impl Iterator<Item = String> {
    let active = state.findings.iter().rev().filter(move |(id, _)| !state.is_retracted(**id));
    active.map(move |(&id, finding)| {
        let warning = impact.for_item(id.into()).map_or("", |_| RETRACTION_WARNING);
        let dispute = mark_dispute(state, id.into()).map_or("", |_| " (disputed)");
        format!("{id}: {}{warning}{dispute} {url}/{id}", shorten(&finding.text))
    })
}

fn list_retractions(state: &State, url: &str) -> impl Iterator<Item = String> {
    state.retractions.iter().rev().map(move |(id, retraction)| {
        let claim = shorten(&claim_text(state, retraction.claim).unwrap_or_default().0);
        let (at, reason) = (retraction.stamp.at.short(), shorten(&retraction.why));
        format!("{} retracted {at} UTC: \"{claim}\" {reason} {url}/{id}", retraction.claim)
    })
}
