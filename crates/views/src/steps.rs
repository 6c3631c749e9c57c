//! The view of a hypothesis and its steps.

use crate::chip::{Chips, chip_of};
use crate::hypothesis_board::{HypothesisSummary, hypothesis_summaries};
use ledger::id::{AnyId, HypothesisId};
use ledger::model::state::State;
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::rules::steps::rows::list_steps;
use ledger::text::citations;
use serde::{Deserialize, Serialize};

pub use ledger::rules::steps::rows::StepRow;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepsView {
    pub hypothesis: HypothesisSummary,
    /// Unset if nobody has written steps, and related timeline entries stand in for them.
    pub is_written: bool,
    pub steps: Vec<StepRow>,
    pub chips: Chips,
}

pub fn steps_view(state: &State, id: HypothesisId) -> Option<StepsView> {
    let steps = list_steps(state, state.hypotheses.get(&id)?);
    let impact = RetractionImpact::of(state);
    let cited = steps.iter().flat_map(|step| {
        let in_text = citations(&step.text.0).into_iter().map(|(id, _)| id);
        in_text.chain(step.finding.map(AnyId::from))
    });
    Some(StepsView {
        hypothesis: hypothesis_summaries(state).into_iter().find(|summary| summary.id == id)?,
        is_written: !state.steps(id).is_empty(),
        chips: cited.filter_map(|id| Some((id, chip_of(state, &impact, id)?))).collect(),
        steps,
    })
}
