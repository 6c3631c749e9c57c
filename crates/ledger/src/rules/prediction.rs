//! Evaluates predictions. Only those sealed before the result was available count.

use crate::id::{EvidenceId, HypothesisId};
use crate::model::event::Score;
use crate::model::state::{Prediction, PredictionScore, Progress, State};

/// Finds a run that revealed the result before sealing: same source and shape, overlapping window.
/// Such a prediction is excluded from the hit rate.
pub fn already_seen(state: &State, prediction: &Prediction) -> Option<EvidenceId> {
    let predicted = match (&prediction.concerns, prediction.run) {
        (Some(predicted), _) => (predicted.shape_key(), predicted.query.window),
        (None, Some(run)) => state.find_run(run).map(|run| (run.shape_key(), run.query.window))?,
        (None, None) => return None,
    };
    let (key, window) = predicted;
    let seen_before = |id: &&EvidenceId| {
        let Some(run) = state.find_run(**id) else { return false };
        let Progress::Answered(answered) = &run.progress else { return false };
        let overlaps = run.query.window.start <= window.end && window.start <= run.query.window.end;
        prediction.run != Some(**id) && overlaps && answered.executed_at < prediction.sealed.at
    };
    state.shapes.get(&key)?.iter().find(seen_before).copied()
}

/// The latest score whose evidence is not retracted.
pub fn score_of<'a>(state: &State, prediction: &'a Prediction) -> Option<&'a PredictionScore> {
    let is_active =
        |scored: &&PredictionScore| !scored.evidence.iter().any(|id| state.is_retracted(*id));
    prediction.scores.iter().rev().find(is_active)
}

pub(super) fn has_missed(state: &State, hypothesis: HypothesisId) -> bool {
    let follows =
        state.predictions.values().filter(|prediction| prediction.hypothesis == Some(hypothesis));
    follows.into_iter().any(|prediction| {
        score_of(state, prediction).is_some_and(|scored| scored.score == Score::Miss)
    })
}

/// Counts only predictions whose result was unknown when they were sealed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct HitRate {
    pub hits: u32,
    pub misses: u32,
}

/// Counts the hits and misses among predictions.
pub fn hit_rate<'a>(
    state: &State,
    predictions: impl IntoIterator<Item = &'a Prediction>,
) -> HitRate {
    let mut rate = HitRate::default();
    for prediction in predictions {
        match score_of(state, prediction).map(|scored| scored.score) {
            Some(Score::Hit) if already_seen(state, prediction).is_none() => rate.hits += 1,
            Some(Score::Miss) if already_seen(state, prediction).is_none() => rate.misses += 1,
            _ => {}
        }
    }
    rate
}
