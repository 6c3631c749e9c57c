//! Retractions and ruled-out hypotheses, as entries at the time when they happened.
//!
//! A hypothesis that is marked as only a trigger is ruled out as the root cause, so it gets one too.

use crate::context::{ViewContext, claim_text};
use crate::hypothesis_board::HypothesisStatus;
use crate::parts::{Attribution, ItemLink, StreamLink, count};
use ledger::id::{AnyId, RetractionId};
use ledger::model::state::{Hypothesis, Retraction, Stamp, State};
use ledger::rules::{explain_ruling_out, ruled_out_at};
use ledger::text::{Prose, abridge, citations};
use serde::{Deserialize, Serialize};

/// About three lines of the note. The ID beside a quotation leads to its whole text.
pub(super) const MAX_QUOTED_CHARS: usize = 160;

/// The news that a claim no longer holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reversal {
    pub claim: AnyId,
    /// What became of the claim: `Retracted`, or for a hypothesis also `RuledOut` or `TriggerOnly`.
    pub status: HypothesisStatus,
    /// `None` unless the claim was retracted.
    pub retraction: Option<RetractionId>,
    /// The start of the claim's text.
    pub text: Prose,
    /// It is empty for a test whose result came without words.
    pub why: Prose,
    /// What refutes the claim, apart from the items that `why` cites.
    pub refuted_by: Vec<AnyId>,
    pub recorded: Attribution,
    /// The stream of the retracted claim, or of what ruled the hypothesis out.
    pub stream: Option<StreamLink>,
    /// How many items are still flagged because of the retraction.
    pub dependents: u32,
}

impl Reversal {
    /// The entry's URL fragment.
    pub fn anchor(&self) -> String {
        self.retraction.map_or_else(|| format!("ruled-out-{}", self.claim), |id| id.to_string())
    }

    /// `None` unless items are still flagged because of the retraction.
    pub fn offer_review(&self) -> Option<ItemLink> {
        let label = match self.dependents {
            0 => return None,
            1 => "Review the item that rests on it".to_owned(),
            dependents => format!("Review the {dependents} items that rest on it"),
        };
        Some(ItemLink { item: self.retraction?.into(), label })
    }
}

pub(super) fn describe_retraction(
    context: &ViewContext<'_>,
    retraction: &Retraction,
) -> Option<Reversal> {
    let (text, stream) = claim_text(context.state, retraction.claim)?;
    let evidence = retraction.killed_by.iter().copied().map(AnyId::from);
    Some(Reversal {
        claim: retraction.claim,
        status: HypothesisStatus::Retracted,
        retraction: Some(retraction.id),
        text: Prose(abridge(&text, MAX_QUOTED_CHARS)),
        why: Prose(retraction.why.clone()),
        refuted_by: list_uncited(evidence, &retraction.why),
        recorded: context.attribution(&retraction.stamp),
        stream: stream.map(|key| context.stream_link(key)),
        dependents: count(context.impact.affected_by(retraction.claim).len()),
    })
}

pub(super) struct RulingOut<'a> {
    status: HypothesisStatus,
    pub(super) stamp: &'a Stamp,
    explanation: String,
}

impl<'a> RulingOut<'a> {
    /// The `explanation` is Markdown that ends with a citation of its source.
    pub(super) fn new(stamp: &'a Stamp, explanation: String) -> Self {
        Self { status: HypothesisStatus::RuledOut, stamp, explanation }
    }
}

pub(super) fn find_ruling<'a>(
    state: &'a State,
    hypothesis: &'a Hypothesis,
) -> Option<RulingOut<'a>> {
    if let Some(stamp) = ruled_out_at(state, hypothesis) {
        let explanation = explain_ruling_out(state, hypothesis).unwrap_or_default();
        return Some(RulingOut::new(stamp, explanation));
    }
    let (stamp, why) =
        hypothesis.demoted.as_ref().filter(|_| !state.is_retracted(hypothesis.id))?;
    Some(RulingOut { status: HypothesisStatus::TriggerOnly, stamp, explanation: why.clone() })
}

pub(super) fn describe_ruling(
    context: &ViewContext<'_>,
    hypothesis: &Hypothesis,
    ruling: &RulingOut<'_>,
) -> Reversal {
    // The explanation ends with its source, which shortening may cut off.
    let source = citations(&ruling.explanation).pop().map(|(id, _)| id);
    let why = abridge(&ruling.explanation, MAX_QUOTED_CHARS);
    let stream = source.and_then(|id| claim_text(context.state, id)?.1);
    Reversal {
        claim: hypothesis.id.into(),
        status: ruling.status,
        retraction: None,
        text: Prose(abridge(&hypothesis.text, MAX_QUOTED_CHARS)),
        refuted_by: list_uncited(source.into_iter(), &why),
        why: Prose(why),
        recorded: context.attribution(ruling.stamp),
        stream: stream.map(|key| context.stream_link(key)),
        dependents: 0,
    }
}

fn list_uncited(items: impl Iterator<Item = AnyId>, text: &str) -> Vec<AnyId> {
    let cited = citations(text);
    items.filter(|item| cited.iter().all(|(id, _)| id != item)).collect()
}
