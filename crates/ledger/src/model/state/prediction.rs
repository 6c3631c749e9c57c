//! Predictions and contradictions.

use super::Stamp;
use crate::id::{AnyId, ContradictionId, EvidenceId, HypothesisId, PredictionId, StreamKey};
use crate::model::event::{Cite, PredictedQuery, Score};
use crate::text::escape_markdown;
use evidence::query::query_title;
use serde::{Deserialize, Serialize};

const MAX_TERSE_WORDS: usize = 4;

/// An expected result, recorded before it was known.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Prediction {
    pub id: PredictionId,
    pub stream: StreamKey,
    pub text: String,
    /// The hypothesis that implies this result.
    pub hypothesis: Option<HypothesisId>,
    /// The query whose result is predicted.
    pub concerns: Option<PredictedQuery>,
    /// The subject as free text. May be empty.
    pub about: String,
    /// The run started by the same command.
    pub run: Option<EvidenceId>,
    /// Hex SHA-256 of the content and time.
    pub seal: String,
    pub sealed: Stamp,
    /// Oldest first.
    pub scores: Vec<PredictionScore>,
}

/// A person's comparison of a prediction with the result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PredictionScore {
    pub stamp: Stamp,
    pub score: Score,
    pub evidence: Vec<EvidenceId>,
    /// May be empty.
    pub why: String,
}

/// Claims that cannot all be true.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contradiction {
    pub id: ContradictionId,
    pub text: String,
    /// The conflicting claims. There is only one if a finding is disputed, or if an agent objects
    /// to a marked root cause without citing anything.
    pub sides: Vec<AnyId>,
    pub noted: Stamp,
    pub explained: Option<Explanation>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Explanation {
    pub stamp: Stamp,
    pub text: String,
    pub cites: Vec<Cite>,
}

impl super::State {
    /// A prediction's text in Markdown. One as short as "falls" gets the title of its query.
    pub(crate) fn describe_prediction(&self, prediction: &Prediction) -> String {
        let run = prediction.run.and_then(|id| self.find_run(id));
        match run.filter(|_| prediction.text.split_whitespace().count() <= MAX_TERSE_WORDS) {
            Some(run) => {
                format!("{}: {}", escape_markdown(&query_title(&run.query.ask)), prediction.text)
            }
            None => prediction.text.clone(),
        }
    }
}
