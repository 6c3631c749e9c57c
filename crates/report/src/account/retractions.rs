//! Places each retracted claim once: under the step that refuted it, or else under "Ruled out". A claim
//! that was a step itself always goes there. The appendix has the claims that get neither place.

use crate::format::name_role;
use crate::model::RetractedClaim;
use crate::summary::format_minute;
use crate::wording::{cite_remaining, to_sentence};
use evidence::display::capitalize;
use ledger::id::{AnyId, EvidenceId, FindingId};
use ledger::model::actor::Names;
use ledger::model::state::{Retraction, State};
use ledger::text::{Prose, citations, single_line};
use views::context::claim_text;

/// The retracted claims that have no place yet, oldest first.
#[derive(Default)]
pub(super) struct Retractions<'a>(Vec<(&'a Retraction, RetractedClaim)>);

impl<'a> Retractions<'a> {
    /// Retracted evidence claims nothing, so it is only flagged where it is cited. A retracted note
    /// stays in the running note, which only the internal audience may read.
    pub fn of(state: &'a State, names: &Names) -> Self {
        let describe = |retraction: &'a Retraction| {
            if matches!(retraction.claim, AnyId::EvidenceId(_) | AnyId::ParagraphId(_)) {
                return None;
            }
            let (text, _) = claim_text(state, retraction.claim)?;
            let role = capitalize(&name_role(state, names, &retraction.stamp.by));
            let refuting = retraction.killed_by.iter().copied();
            let claim = RetractedClaim {
                text: Prose(to_sentence(&text)),
                origin: format!("{role}, {}", format_minute(state, retraction.stamp.at)),
                reason: Prose(cite_remaining(state, &single_line(&retraction.why), refuting)),
            };
            Some((retraction, claim))
        };
        Self(state.retractions.values().map(AsRef::as_ref).filter_map(describe).collect())
    }

    /// Removes the claims whose retraction cites this finding or any of this evidence.
    pub(crate) fn take_refuted_by(
        &mut self,
        state: &State,
        finding: Option<FindingId>,
        evidence: &[EvidenceId],
    ) -> Vec<RetractedClaim> {
        let is_refuted = |retraction: &Retraction| {
            let mut cited = citations(&retraction.why).into_iter().map(|(id, _)| id);
            cited.any(|id| Some(id) == finding.map(AnyId::from))
                || retraction.killed_by.iter().any(|id| evidence.contains(id))
        };
        let was_step = |claim: AnyId| {
            let mut steps = state.hypotheses.keys().flat_map(|id| state.steps(*id));
            steps.any(|step| step.finding.map(AnyId::from) == Some(claim))
        };
        let refuted = self.0.extract_if(.., |(retraction, _)| {
            is_refuted(retraction) && !was_step(retraction.claim)
        });
        refuted.map(|(_, claim)| claim).collect()
    }

    pub(crate) fn into_remaining(self) -> Vec<RetractedClaim> {
        self.0.into_iter().map(|(_, claim)| claim).collect()
    }
}
