//! Finds the changes that a finding or a hypothesis cites, which the report's timeline must have.

use evidence::time::Micros;
use ledger::id::{AnyId, EvidenceId};
use ledger::model::event::{Cite, Occurred, Precision};
use ledger::model::state::{State, TimelineEntry};
use ledger::rules::alert::RecordedLeads;
use ledger::text::escape_markdown;
use serde::Deserialize;

/// A change that the first look found, and that has no timeline entry.
pub struct CitedChange {
    pub occurred: Occurred,
    /// Markdown, with its citation.
    pub text: String,
}

/// The part of the [`RecordedLeads`] that lists changes.
#[derive(Deserialize)]
struct StoredLeads {
    view: StoredView,
}

#[derive(Deserialize)]
struct StoredView {
    events: Vec<StoredChange>,
}

#[derive(Deserialize)]
struct StoredChange {
    at: Micros,
    #[serde(default)]
    uncertainty_secs: i64,
    title: String,
    evidence: Option<EvidenceId>,
    row: Option<u32>,
}

pub fn list_cited_changes(state: &State) -> Vec<CitedChange> {
    let leads = state.find_leads().and_then(RecordedLeads::read::<StoredLeads>);
    let Some(leads) = leads else { return Vec::new() };
    let describe = |change: StoredChange| {
        let (evidence, row) = (change.evidence?, change.row?);
        let of_entries = state.moments.values().flat_map(|entry| &entry.cites);
        let of_actions = state.actions.values().filter(|action| {
            action.done.as_ref().is_some_and(|done| done.at.secs() == change.at.secs())
        });
        let mut recorded = of_entries.chain(of_actions.flat_map(|action| &action.cites));
        let is_recorded = recorded.any(|cite| cite.id == evidence.into() && cite.line == Some(row));
        let text = format!("{} ({evidence}:{row})", escape_markdown(&change.title));
        let occurred = Occurred::first_seen(change.at, change.uncertainty_secs);
        (is_row_cited(state, evidence, row) && !is_recorded)
            .then_some(CitedChange { occurred, text })
    };
    leads.view.events.into_iter().filter_map(describe).collect()
}

/// A step has a single time. If that is only a bound of an entry or a cited change, this gives both.
pub fn find_time_bounds(state: &State, at: Micros) -> Option<Occurred> {
    let entries = state.timeline_entries().filter(|entry| !state.is_retracted(entry.id));
    let changes = list_cited_changes(state).into_iter().map(|change| change.occurred);
    let mut times = entries.map(|entry| entry.occurred).chain(changes);
    times.find(|time| time.precision == Precision::Between && time.is_at(at))
}

/// Whether a finding or a hypothesis cites this row, and neither it nor the evidence is retracted.
pub fn is_row_cited(state: &State, evidence: EvidenceId, row: u32) -> bool {
    !state.is_retracted(evidence)
        && list_citations(state).any(|cite| cite.id == evidence.into() && cite.line == Some(row))
}

/// Citing the line from which an entry was made counts too.
pub fn is_entry_cited(state: &State, entry: &TimelineEntry) -> bool {
    list_citations(state)
        .any(|cite| cite.id == entry.id.into() || cite.line.is_some() && entry.cites.contains(cite))
}

fn list_citations(state: &State) -> impl Iterator<Item = &Cite> {
    let findings = state.findings.values().map(|finding| (AnyId::from(finding.id), &finding.cites));
    let hypotheses = state.hypotheses.values().map(|found| (AnyId::from(found.id), &found.cites));
    let current = findings.chain(hypotheses).filter(|(id, _)| !state.is_retracted(*id));
    current.flat_map(|(_, cites)| cites)
}
