//! Records whether a prediction held.

use super::results::deserialize_evidence;
use crate::context::{Context, Receipt};
use crate::operation::{Access, Operation, Route};
use crate::problem::Problem;
use ledger::id::{EvidenceId, PredictionId};
use ledger::model::command::{Command, HypothesisCommand};
use ledger::model::event::Score;
use ledger::rules::score_of;
use serde::Deserialize;
use utoipa::ToSchema;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new(
            "score_prediction",
            Route::Post("/predictions/{id}/score"),
            Access::Contribute,
            score_prediction,
        )
        .describe("Record whether your prediction held."),
    ]
}

#[derive(Deserialize, ToSchema)]
struct ScorePrediction {
    #[schema(value_type = String)]
    id: PredictionId,
    outcome: PredictionOutcome,
    /// Default: its query.
    #[serde(default, deserialize_with = "deserialize_evidence")]
    #[schema(value_type = Vec<String>)]
    evidence: Vec<EvidenceId>,
    #[serde(default)]
    reason: String,
}

#[derive(Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum PredictionOutcome {
    Hit,
    Miss,
    NotDecidable,
}

async fn score_prediction(context: Context, input: ScorePrediction) -> Result<Receipt, Problem> {
    let ScorePrediction { id, outcome, mut evidence, reason } = input;
    let prediction = context.state.predictions.get(&id).ok_or_else(|| Problem::missing_item(id))?;
    let score = match outcome {
        PredictionOutcome::Hit => Score::Hit,
        PredictionOutcome::Miss => Score::Miss,
        PredictionOutcome::NotDecidable => Score::NotDecidable,
    };
    // A prediction may be undecidable because its query failed, and such a query is no evidence.
    if evidence.is_empty() && score != Score::NotDecidable {
        evidence.extend(prediction.run);
    }
    let command = Command::Hypothesis(HypothesisCommand::ScorePrediction {
        prediction: id,
        score,
        evidence,
        why: reason,
    });
    Ok(context.execute(command).await?.into())
}

/// Asks for the outcome of the caller's prediction about the query `run`, once that has a result.
pub(super) fn remind_to_score(context: &Context, run: EvidenceId) -> Option<String> {
    let state = &context.state;
    let prediction = state.predictions.values().find(|found| found.run == Some(run))?;
    let is_due = prediction.sealed.by == context.actor().ok()?.id
        && !state.is_pending(run)
        && score_of(state, prediction).is_none();
    is_due.then(|| format!("Record whether {} held with score_prediction.", prediction.id))
}
