//! The incident as plain text, to paste into a chat.

use crate::event::IncidentState;
use crate::id::Slug;
use crate::retraction_impact::RetractionImpact;
use crate::state::State;
use crate::text::one_line;
use crate::view::context::claim_text;

/// Limits findings and retractions so that the message is readable on a phone.
const MAX_ITEMS: usize = 5;

const MAX_LINE_CHARS: usize = 400;

const RETRACTION_WARNING: &str = " (depends on a retracted claim)";

/// Summarizes status, impact, findings and retractions with links, without naming people. `base` is
/// the server URL without a trailing slash. Empty before the incident is opened.
pub fn chat_copy(state: &State, slug: &Slug, base: &str) -> String {
    let Some(incident) = &state.incident else { return String::new() };
    let impact = RetractionImpact::of(state);
    let url = format!("{base}/i/{slug}");
    let status = match (&incident.closed, incident.state) {
        (Some((stamp, _)), _) => format!("closed {} UTC", stamp.at.short()),
        (None, IncidentState::Investigating) => "investigating".to_owned(),
        (None, IncidentState::Mitigated) => "mitigated".to_owned(),
        (None, IncidentState::Resolved) => "resolved, watching".to_owned(),
    };
    let onset =
        incident.onset.map(|onset| format!(", since {} UTC", onset.short())).unwrap_or_default();
    let mut lines = vec![
        incident.title.clone(),
        format!("Severity {}, {status}{onset}", incident.severity),
        url.clone(),
    ];
    for (name, written) in [("Impact", state.impact.last()), ("Where we stand", state.stand.last())]
    {
        if let Some(written) = written {
            let warning =
                impact.for_citations(state, &written.cites).map_or("", |_| RETRACTION_WARNING);
            lines.push(format!(
                "{name} ({} UTC): {}{warning}",
                written.stamp.at.short(),
                one_line(&written.text, MAX_LINE_CHARS)
            ));
        }
    }
    if let Some(due) = state.update_due {
        lines.push(format!("Next update: {} UTC", due.short()));
    }
    let active: Vec<_> = state
        .findings
        .values()
        .rev()
        .filter(|finding| !state.fallen.contains_key(&finding.id.into()))
        .take(MAX_ITEMS)
        .collect();
    if !active.is_empty() {
        lines.extend([String::new(), "Current findings:".to_owned()]);
    }
    for finding in active {
        let warning = impact.for_item(finding.id.into()).map_or("", |_| RETRACTION_WARNING);
        lines.push(format!(
            "- {}: {}{warning} {url}/{}",
            finding.id,
            one_line(&finding.text, MAX_LINE_CHARS),
            finding.id
        ));
    }
    let retractions: Vec<_> = state.retractions.values().rev().take(MAX_ITEMS).collect();
    if !retractions.is_empty() {
        lines.extend([String::new(), "Last retractions:".to_owned()]);
    }
    for retraction in retractions {
        let claim = claim_text(state, retraction.claim)
            .map(|(text, _)| one_line(&text, MAX_LINE_CHARS))
            .unwrap_or_default();
        let why = one_line(&retraction.why, MAX_LINE_CHARS);
        lines.push(format!(
            "- {} retracted {} UTC: \"{claim}\" {why} {url}/{}",
            retraction.claim,
            retraction.stamp.at.short(),
            retraction.id
        ));
    }
    lines.join("\n")
}
