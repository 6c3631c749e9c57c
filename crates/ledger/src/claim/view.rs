//! The part of the evidence that a person had on the screen, or chose for the report.

use super::{CitedEvidence, Claim};
use crate::id::{AnyId, EvidenceId};
use crate::model::command::{Command, EvidenceCommand};
pub use crate::model::proof_view::ProofView;
use crate::model::state::State;
use crate::text::cited_lines;
use evidence::secrets::mask_in_place;
use evidence::time::Window;
use serde::{Serialize, Serializer};

impl ProofView {
    pub fn find_range(&self) -> Option<Window> {
        Window::new(self.from?, self.to?).filter(|range| range.start < range.end)
    }

    /// Masks the texts that were copied from the evidence.
    pub fn mask_secrets(&mut self) {
        self.hidden_series.iter_mut().for_each(mask_in_place);
        mask_in_place(&mut self.draft);
    }

    /// `owner` is that of [`Claim::find_owner`].
    pub fn to_command(&self, owner: AnyId) -> Command {
        Command::Evidence(EvidenceCommand::ChooseProof { owner, view: Box::new(self.clone()) })
    }
}

/// Leaves out the texts that were copied from the evidence. A published version stores its finished
/// proofs, and must not hold what their authors chose to omit.
pub(super) fn serialize_without_copies<S: Serializer>(
    view: &Option<Box<ProofView>>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let strip = |view: &ProofView| ProofView {
        draft: String::new(),
        hidden_series: Vec::new(),
        ..view.clone()
    };
    view.as_deref().map(strip).serialize(serializer)
}

impl Claim {
    /// The item that stores the claim's view: its finding, or else its first evidence.
    pub fn find_owner(&self) -> Option<AnyId> {
        self.finding.map(AnyId::from).or_else(|| Some(self.evidence.first()?.id.into()))
    }

    pub fn is_hidden(&self) -> bool {
        self.view.as_ref().is_some_and(|view| view.is_hidden)
    }

    /// Its view, if that is a view of `evidence`.
    pub fn find_view_of(&self, evidence: EvidenceId) -> Option<&ProofView> {
        self.view.as_deref().filter(|view| view.evidence == Some(evidence))
    }

    /// Puts the evidence of the view first, with the view's lines.
    #[must_use]
    pub fn apply_view(&self) -> Self {
        let mut claim = self.clone();
        let Some(view) = &self.view else { return claim };
        // The time of a step would choose other lines than the preview of its finding had.
        claim.at = None;
        // The preview of an editor's choice must show what saving it will.
        if claim.has_legacy_proof {
            claim.has_legacy_proof = false;
            claim.keeps_hunks = false;
        }
        claim.evidence.sort_by_key(|cited| Some(cited.id) != view.evidence);
        if let Some(CitedEvidence { id, lines }) = claim.evidence.first_mut() {
            if !view.lines.is_empty() {
                lines.clone_from(&view.lines);
            } else if lines.is_empty() {
                *lines = cited_lines(&view.draft, (*id).into());
            }
        }
        claim
    }

    pub fn with_stored_view(self, state: &State) -> Self {
        let stored = self.find_owner().and_then(|id| state.evidence_facts.proof_views.get(&id));
        if stored.is_some_and(|view| view.is_legacy && view.evidence.is_none()) {
            return Self { has_legacy_proof: true, keeps_hunks: true, ..self };
        }
        let view =
            stored.filter(|view| self.evidence.iter().any(|cited| Some(cited.id) == view.evidence));
        Self { view: view.map(|view| Box::new(ProofView::clone(view))), ..self }
    }
}
