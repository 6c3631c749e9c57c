//! The part of the evidence that a person had on the screen, or chose for the report.

use super::{CitedEvidence, Claim};
use crate::command::Command;
use crate::event::{Attribute, CitationKind, Cite};
use crate::id::{AnyId, EvidenceId, FindingId};
use crate::linked_runs::AnalysisRequest;
use crate::rules::explanations;
use crate::state::{AuthoredText, Finding, Stamp, State};
use crate::text::{citations, cited_lines};
use crate::view::steps::{claim_of_finding, claim_of_text, list_steps};
use evidence::secrets::mask_in_place;
use evidence::time::{Micros, Window};
use serde::{Deserialize, Serialize, Serializer};
use serde_json::json;
use std::sync::Arc;

/// The value of [`Attribute::ProofView`].
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct ProofView {
    /// Once the claim no longer rests on this evidence, the view is ignored.
    pub evidence: Option<EvidenceId>,
    /// The only lines to show. Empty for those that the claim cites or matches.
    pub lines: Vec<u32>,
    /// The ends of a chart's time axis. Without them, a chart shows all its data.
    pub from: Option<Micros>,
    pub to: Option<Micros>,
    /// The names that were switched off in a chart's legend.
    pub hidden_series: Vec<String>,
    /// The sentence that a page offered for the finding. It still identifies the page's row after the
    /// author has reworded it, and is never printed.
    pub draft: String,
    /// Empty for the title of the evidence.
    pub title: String,
    /// Whether the cited lines of other evidence are left out.
    pub is_alone: bool,
    pub is_hidden: bool,
}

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
        Command::set_attribute(Some(owner), Attribute::ProofView, json!(self).to_string())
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

    pub(crate) fn with_stored_view(self, state: &State) -> Self {
        let stored: Option<Box<ProofView>> =
            self.find_owner().and_then(|owner| state.read_attribute(owner, Attribute::ProofView));
        let view =
            stored.filter(|view| self.evidence.iter().any(|cited| Some(cited.id) == view.evidence));
        Self { view, ..self }
    }
}

/// The claim whose view `owner` stores, as the report has it. `None` if it has no evidence.
pub fn find_claim(state: &State, owner: AnyId) -> Option<Claim> {
    let causes = explanations(state);
    let steps = causes.iter().flat_map(|cause| list_steps(state, cause));
    let of_steps = steps.filter_map(|step| step.claim());
    let of_causes = causes.iter().flat_map(|cause| {
        let claim = claim_of_text(state, &cause.text, &cause.cites);
        let evidence = claim.evidence.clone().into_iter();
        evidence.map(move |cited| {
            Claim { evidence: vec![cited], ..claim.clone() }.with_stored_view(state)
        })
    });
    let of_finding = match owner {
        AnyId::FindingId(id) => state.findings.get(&id).map(|found| claim_of_finding(state, found)),
        _ => None,
    };
    let mut claims = of_steps.chain(of_causes).chain(of_finding);
    claims.find(|claim| claim.find_owner() == Some(owner) && !claim.evidence.is_empty())
}

/// Adds a finding that is still being typed to a copy of the `state`, and returns its claim. `page` is
/// the analysis that drafted it. `None` unless its first `evidence` exists.
pub fn draft_claim(
    state: &mut State,
    text: &str,
    evidence: &[EvidenceId],
    page: Option<AnalysisRequest>,
) -> Option<Claim> {
    let result = state.evidence.get(evidence.first()?)?;
    let stamp = Stamp { seq: state.seq + 1, ..result.recorded.clone() };
    let cited = evidence.iter().map(|id| (AnyId::from(*id), None)).chain(citations(text));
    let finding = Finding {
        id: FindingId::next(&state.findings),
        stream: result.stream.clone(),
        text: text.to_owned(),
        cites: cited.map(|(id, line)| Cite { id, line, how: CitationKind::RestsOn }).collect(),
        severity: None,
        pass: state.current_pass(),
        recorded: stamp.clone(),
        answers: Vec::new(),
        reasoning: None,
        ruled_out: None,
        could_not_check: None,
        amended: Vec::new(),
        mended: None,
    };
    if let Some((attribute, text)) = page.map(|page| page.to_attribute()) {
        let value = Arc::new(AuthoredText { stamp, text, cites: Vec::new() });
        state.item_attributes.insert(finding.id.into(), vec![(attribute, value)]);
    }
    let claim = claim_of_finding(state, &finding);
    state.findings.insert(finding.id, Arc::new(finding));
    Some(claim)
}
