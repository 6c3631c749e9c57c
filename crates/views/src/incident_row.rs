//! An incident in the list of incidents.

use crate::hypothesis_standing::needs_answer;
use evidence::time::Micros;
use ledger::id::Slug;
use ledger::model::event::IncidentState;
use ledger::model::state::State;
use ledger::rules::{HypothesisState, onset, state_of};
use ledger::text::Prose;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IncidentRow {
    pub slug: Slug,
    pub title: String,
    /// From 1 (most severe) to 5.
    pub severity: u8,
    pub state: IncidentState,
    /// Whether one person both coordinates and investigates.
    pub solo: bool,
    /// When the problem began, if known.
    pub onset: Option<Micros>,
    pub is_onset_estimated: bool,
    /// Whether the onset is only a time by which the impact had begun.
    pub is_onset_bound: bool,
    pub opened: Micros,
    pub closed: Option<Micros>,
    /// The latest status summary.
    pub stand: Option<Prose>,
    /// Questions that are neither answered nor closed.
    pub open_questions: u32,
    /// Number of unretracted findings.
    pub findings_live: u32,
    /// Number of retracted findings.
    pub findings_fallen: u32,
    /// Number of hypotheses that survived a test.
    pub surviving: u32,
    /// Time of the latest event.
    pub last_at: Micros,
}

/// Returns `None` if the opening event is missing or unreadable.
pub fn incident_row(slug: &Slug, state: &State) -> Option<IncidentRow> {
    let incident = state.incident.as_ref()?;
    let open = state.questions.values().filter(|question| needs_answer(state, question));
    let (retracted, live): (Vec<_>, Vec<_>) =
        state.findings.values().partition(|finding| state.is_retracted(finding.id));
    let surviving = state
        .hypotheses
        .values()
        .filter(|hypothesis| matches!(state_of(state, hypothesis), HypothesisState::Surviving(_)));
    Some(IncidentRow {
        slug: slug.clone(),
        title: incident.title.clone(),
        severity: incident.severity,
        state: incident.state,
        solo: incident.solo,
        onset: onset(state),
        is_onset_bound: state.is_onset_bound(),
        is_onset_estimated: state.qualify_onset().is_some(),
        opened: incident.opened.at,
        closed: incident.closed.as_ref().map(|(stamp, _)| stamp.at),
        stand: state.stand.last().map(|latest| Prose(latest.text.clone())),
        open_questions: open.map(|_| 1).sum(),
        findings_live: live.iter().map(|_| 1).sum(),
        findings_fallen: retracted.iter().map(|_| 1).sum(),
        surviving: surviving.map(|_| 1).sum(),
        last_at: state.at,
    })
}
