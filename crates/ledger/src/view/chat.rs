//! The incident as plain text, to paste into a chat.

use crate::event::Attribute;
use crate::id::Slug;
use crate::post_mortem::status_label;
use crate::retraction_impact::RetractionImpact;
use crate::state::State;
use crate::text::one_line;
use crate::view::context::claim_text;
use crate::view::hypothesis_board::{HypothesisStatus, hypothesis_summaries};

/// Limits each list, so that the message is readable on a phone.
const MAX_ITEMS: usize = 3;
const MAX_LINE_CHARS: usize = 400;
const RETRACTION_WARNING: &str = " (depends on a retracted claim)";

/// Summarizes the incident with links, without naming people. `base` is the server URL without a
/// trailing slash. Empty before the incident is opened.
pub fn chat_copy(state: &State, slug: &Slug, base: &str) -> String {
    let Some(incident) = &state.incident else { return String::new() };
    let impact = RetractionImpact::of(state);
    let url = format!("{base}/i/{slug}");
    let mut status = format!("SEV {} · {}", incident.severity, status_label(incident));
    let [onset, ..] = crate::rules::milestone_times(state);
    status.extend(onset.at.map(|onset| format!(" · Impact began {} UTC", onset.short())));
    let mut lines = vec![incident.title.clone(), status, url.clone()];
    lines.extend(state.call_link().map(|link| format!("Call: {link}")));
    if state.stand.is_empty() && !incident.description.is_empty() {
        lines.push(shorten(&incident.description));
    }
    lines.extend(list_updates(state, &impact));
    lines.extend(state.update_due.map(|due| format!("Next update: {} UTC", due.short())));
    lines.extend(format_list("Hypotheses", list_hypotheses(state, &impact)));
    lines.extend(format_list("Current findings", list_findings(state, &impact, &url)));
    lines.extend(format_list("Last retractions", list_retractions(state, &url)));
    lines.join("\n")
}

fn shorten(text: &str) -> String {
    one_line(text, MAX_LINE_CHARS)
}

fn format_list(heading: &str, items: impl Iterator<Item = String>) -> Option<String> {
    let items: Vec<String> = items.take(MAX_ITEMS).collect();
    (!items.is_empty()).then(|| format!("\n{heading}:\n- {}", items.join("\n- ")))
}

fn list_updates(state: &State, impact: &RetractionImpact) -> impl Iterator<Item = String> {
    let updates = [
        ("Impact", state.impact.last().map(|latest| &**latest)),
        ("Status", state.stand.last().map(|latest| &**latest)),
        ("Next step", state.authored_attribute(None, Attribute::NextStep)),
    ];
    updates.into_iter().filter_map(move |(label, update)| {
        let update = update?;
        let warning = impact.for_citations(state, &update.cites).map_or("", |_| RETRACTION_WARNING);
        Some(format!(
            "{label} ({} UTC): {}{warning}",
            update.stamp.at.short(),
            shorten(&update.text)
        ))
    })
}

fn list_hypotheses(state: &State, impact: &RetractionImpact) -> impl Iterator<Item = String> {
    use HypothesisStatus::{Leading, RootCause, RuledOut};
    let decided = hypothesis_summaries(state)
        .into_iter()
        .filter(|summary| matches!(summary.status, RootCause | Leading | RuledOut));
    decided.map(move |summary| {
        let warning = impact.for_item(summary.id.into()).map_or("", |_| RETRACTION_WARNING);
        format!("{}: {}{warning}", summary.status.label(), summary.title)
    })
}

fn list_findings(
    state: &State,
    impact: &RetractionImpact,
    url: &str,
) -> impl Iterator<Item = String> {
    let active =
        state.findings.iter().rev().filter(move |(id, _)| state.retraction_of(**id).is_none());
    active.map(move |(&id, finding)| {
        let warning = impact.for_item(id.into()).map_or("", |_| RETRACTION_WARNING);
        format!("{id}: {}{warning} {url}/{id}", shorten(&finding.text))
    })
}

fn list_retractions(state: &State, url: &str) -> impl Iterator<Item = String> {
    state.retractions.iter().rev().map(move |(id, retraction)| {
        let claim = shorten(&claim_text(state, retraction.claim).unwrap_or_default().0);
        let (at, reason) = (retraction.stamp.at.short(), shorten(&retraction.why));
        format!("{} retracted {at} UTC: \"{claim}\" {reason} {url}/{id}", retraction.claim)
    })
}
