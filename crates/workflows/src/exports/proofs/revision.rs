//! Tells when a cached proof is out of date, from the parts of the state that this one proof uses.
//!
//! | Proof | Uses |
//! |---|---|
//! | Every one | The incident's key times, its episodes, its alert and its redactions |
//! | Of a claim, or the key chart | The evidence that it shows, and the words of its finding |
//! | Of the key chart | Also the actions, the timeline and the last leader counts |
//! | In a report | Also the times that are marked on its charts |
//! | That an analysis gives | Also all the evidence that the analysis may choose from |
//! | Of an action's effect | Both measurements, and the actions and timeline entries that may compete |
//!
//! For example, a step cites line 7 of the log E-3. Its proof is computed again when E-3 gets a title
//! or the onset moves, but not when somebody runs another query.

use super::ProofContext;
use super::analyses::{is_analysis_input, is_known_to_author};
use crate::following::kafka::find_final_leadership;
use evidence::time::Micros;
use ledger::claim::{CitedEvidence, Claim};
use ledger::id::{ActionId, AnyId, EvidenceId};
use ledger::model::state::State;
use ledger::rules::evidence_title::title_evidence;
use ledger::rules::{
    absence_of, are_fixes_drafted, find_key_times, incident_start, list_fixes, list_impact_periods,
};
use report::placed_figures::list_evidence;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::OnceLock;
use views::proof::ProofRequest;

/// Computes the revisions of the proofs of one state. They are not stable across builds.
pub(super) struct Revisions<'a> {
    context: ProofContext<'a>,
    /// A hasher that already includes the inputs common to all proofs.
    shared: DefaultHasher,
    /// The result of [`hash_events`], which the proof of every action needs.
    events: OnceLock<u64>,
}

impl<'a> Revisions<'a> {
    pub fn new(context: ProofContext<'a>) -> Self {
        let state = context.stored.state;
        let times = find_key_times(state);
        let times = [times.trigger, times.impact_began, times.alert, times.fix, times.impact_ended];
        let mut shared = DefaultHasher::new();
        times.map(|at| at.map(Micros::millis)).hash(&mut shared);
        list_impact_periods(state).hash(&mut shared);
        for episode in state.list_lanes().list_episodes() {
            (episode.began, episode.stopped, episode.cleared).hash(&mut shared);
        }
        for fix in list_fixes(state) {
            (fix.id, fix.done.as_ref().map(|done| done.at), are_fixes_drafted(state))
                .hash(&mut shared);
        }
        (incident_start(state).millis(), state.redactions.len()).hash(&mut shared);
        state.alert().map(|alert| (alert.name, alert.chart, alert.threshold)).hash(&mut shared);
        Self { context, shared, events: OnceLock::new() }
    }

    /// A number that changes when an event may have changed the answer to `request`.
    pub(crate) fn compute(&self, request: &ProofRequest) -> u64 {
        let state = self.context.stored.state;
        let mut hasher = self.shared.clone();
        self.add_request(request, &mut hasher);
        if let Some(presentation) = self.context.options.present(request) {
            for id in list_evidence(state, request) {
                presentation.list_labelled_times(state, id).hash(&mut hasher);
            }
        }
        hasher.finish()
    }

    fn add_request(&self, request: &ProofRequest, hasher: &mut DefaultHasher) {
        let state = self.context.stored.state;
        match request {
            ProofRequest::Claim(claim) => self.add_claim(claim, hasher),
            ProofRequest::KeyChart(id) => {
                let mut claim = Claim::default();
                claim.evidence.push(CitedEvidence::new(*id, Vec::new()));
                self.add_claim(&claim, hasher);
                if let Some(counts) = find_final_leadership(state) {
                    add_shown_evidence(state, counts, hasher);
                }
                self.add_events(hasher);
                state.fallen.len().hash(hasher);
            }
            ProofRequest::Effect(id) => {
                add_measurements(state, *id, hasher);
                self.add_events(hasher);
            }
            ProofRequest::Figure(request) => {
                if let Ok(basis) = &request.basis {
                    self.add_request(basis, hasher);
                }
            }
        }
    }

    fn add_claim(&self, claim: &Claim, hasher: &mut DefaultHasher) {
        let state = self.context.stored.state;
        for cited in &claim.evidence {
            add_shown_evidence(state, cited.id, hasher);
        }
        if let Some(finding) = claim.finding.and_then(|id| state.findings.get(&id)) {
            finding.text.hash(hasher);
            add_item(state, finding.id.into(), hasher);
        }
        if is_analysis_input(self.context, claim) {
            let records = state.evidence.values();
            for record in records.filter(|record| is_known_to_author(state, claim, record)) {
                (record.id, record.summary().is_some()).hash(hasher);
                add_item(state, record.id.into(), hasher);
            }
            // An analysis compares the times before and after a change or an action.
            self.add_events(hasher);
        }
    }

    fn add_events(&self, hasher: &mut DefaultHasher) {
        self.events.get_or_init(|| hash_events(self.context.stored.state)).hash(hasher);
    }
}

fn add_shown_evidence(state: &State, id: EvidenceId, hasher: &mut DefaultHasher) {
    let Some(record) = state.evidence.get(&id) else { return };
    (id, record.summary().is_some(), state.find_stored_rows(id)).hash(hasher);
    // A calculation is named after its input, and a later control query verifies a zero.
    title_evidence(state, record).hash(hasher);
    absence_of(state, id).map(|absence| absence.holds()).hash(hasher);
    add_item(state, id.into(), hasher);
}

fn add_measurements(state: &State, id: ActionId, hasher: &mut DefaultHasher) {
    let measured = state.actions.get(&id).and_then(|action| action.measured.as_ref());
    if let Some((_, before, after)) = measured {
        add_shown_evidence(state, before.evidence, hasher);
        add_shown_evidence(state, after.evidence, hasher);
    }
}

/// A hash of the actions, the timeline and the changes of status.
fn hash_events(state: &State) -> u64 {
    let hasher = &mut DefaultHasher::new();
    for action in state.actions.values() {
        // An action has many fields and no `Hash`.
        format!("{action:?}").hash(hasher);
        add_item(state, action.id.into(), hasher);
    }
    for entry in state.moments.values() {
        (entry.id, entry.corrected.as_ref().map(|stamp| stamp.seq)).hash(hasher);
        add_item(state, entry.id.into(), hasher);
    }
    (&state.milestones, state.lifecycle.len()).hash(hasher);
    hasher.finish()
}

/// Adds an item's retraction, and its optional fields such as a title, a unit or a time zone.
fn add_item(state: &State, id: AnyId, hasher: &mut DefaultHasher) {
    state.is_retracted(id).hash(hasher);
    for write in state.field_writes.of_item(id) {
        write.stamp.seq.hash(hasher);
    }
}
