//! Views of predictions and their scores.
//!
//! A prediction is *sealed* when it is recorded: its content and time are hashed, so that it cannot
//! be adjusted to fit the result. A person later *scores* it by comparing it with the evidence.

use crate::chip::Chips;
use crate::context::{ReferencedIds, ViewContext};
use crate::parts::{EvidenceLine, StreamLink};
use evidence::time::Micros;
use ledger::id::{ActorId, AnyId, EvidenceId, HypothesisId, PredictionId};
use ledger::model::actor::Names;
use ledger::model::event::{PredictedQuery, Score};
use ledger::model::state::{EvidenceKind, Prediction, State};
use ledger::rules::{HitRate, already_seen, hit_rate, score_of};
use ledger::text::Prose;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A prediction, attributed to its stream rather than a person.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PredictionRow {
    pub id: PredictionId,
    pub stream: StreamLink,
    pub text: Prose,
    pub hypothesis: Option<HypothesisId>,
    /// The query whose result is predicted: the one that the author named, or else that of `run`.
    pub concerns: Option<PredictedQuery>,
    /// The subject in the author's words, which need not be a query. It may be empty.
    pub about: Prose,
    /// The run submitted with the prediction.
    pub run: Option<EvidenceLine>,
    /// When the prediction was recorded.
    pub sealed: Micros,
    /// Hex SHA-256 of the sealed content.
    pub seal: String,
    /// An earlier run of the same query and its execution time. If set, hit rates exclude the
    /// prediction.
    pub already_seen: Option<(EvidenceId, Option<Micros>)>,
    /// The score that counts, which is the latest one whose evidence is not retracted.
    pub scored: Option<ScoredRow>,
    /// How many scores were given, including those that no longer count.
    pub scores: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScoredRow {
    pub score: Score,
    pub evidence: Vec<EvidenceLine>,
    /// Details; may be empty.
    pub why: Prose,
    pub at: Micros,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Predictions {
    /// Unscored first, then newest first.
    pub rows: Vec<PredictionRow>,
    pub all: HitRate,
    /// Streams with predictions, in opening order.
    pub by_stream: Vec<(StreamLink, HitRate)>,
    /// Only hypotheses with predictions.
    pub by_hypothesis: Vec<(HypothesisId, HitRate)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PredictionPage {
    pub row: PredictionRow,
    pub cited_by: Vec<AnyId>,
    pub chips: Chips,
}

pub fn prediction_page(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    id: PredictionId,
) -> Option<PredictionPage> {
    let context = ViewContext::new(state, names, viewer);
    let row = prediction_row(&context, state.predictions.get(&id)?);
    let cited_by = context.cited_by(id.into());
    let mut referenced = ReferencedIds::default();
    collect_ids(&row, &mut referenced);
    referenced.ids(&cited_by);
    Some(PredictionPage { row, cited_by, chips: context.chips(&referenced) })
}

pub(super) fn predictions(context: &ViewContext<'_>) -> Predictions {
    let state = context.state;
    let mut rows: Vec<PredictionRow> =
        state.predictions.values().map(|prediction| prediction_row(context, prediction)).collect();
    rows.sort_by_key(|row| (row.scored.is_some(), std::cmp::Reverse(row.id)));
    let of_stream = state.streams.iter().filter_map(|stream| {
        let mut own = state
            .predictions
            .values()
            .map(AsRef::as_ref)
            .filter(|prediction| prediction.stream == stream.key)
            .peekable();
        // A stream without predictions is skipped.
        own.peek()?;
        Some((context.stream_link(&stream.key), hit_rate(state, own)))
    });
    let mut of_hypothesis: BTreeMap<HypothesisId, Vec<&Prediction>> = BTreeMap::new();
    for prediction in state.predictions.values() {
        if let Some(hypothesis) = prediction.hypothesis {
            of_hypothesis.entry(hypothesis).or_default().push(prediction);
        }
    }
    Predictions {
        rows,
        all: hit_rate(state, state.predictions.values().map(AsRef::as_ref)),
        by_stream: of_stream.collect(),
        by_hypothesis: of_hypothesis
            .into_iter()
            .map(|(id, own)| (id, hit_rate(state, own)))
            .collect(),
    }
}

/// The prediction submitted with `run`.
pub(super) fn prediction_of_run(
    context: &ViewContext<'_>,
    run: EvidenceId,
) -> Option<PredictionRow> {
    context
        .state
        .predictions
        .values()
        .find(|prediction| prediction.run == Some(run))
        .map(|prediction| prediction_row(context, prediction))
}

fn prediction_row(context: &ViewContext<'_>, prediction: &Prediction) -> PredictionRow {
    let asked = prediction.run.and_then(|run| match &context.state.evidence.get(&run)?.what {
        EvidenceKind::Run(run) => {
            Some(PredictedQuery { source: run.source.clone(), query: run.query.clone() })
        }
        EvidenceKind::Material { .. } => None,
    });
    let scored = score_of(context.state, prediction).map(|scored| ScoredRow {
        score: scored.score,
        evidence: scored
            .evidence
            .iter()
            .filter_map(|id| context.evidence_line(*id, None))
            .collect(),
        why: Prose(scored.why.clone()),
        at: scored.stamp.at,
    });
    let executed = |id| context.state.evidence.get(&id).and_then(|found| found.executed_at());
    PredictionRow {
        id: prediction.id,
        stream: context.stream_link(&prediction.stream),
        text: Prose(prediction.text.clone()),
        hypothesis: prediction.hypothesis,
        concerns: prediction.concerns.clone().or(asked),
        about: Prose(prediction.about.clone()),
        run: prediction.run.and_then(|run| context.evidence_line(run, None)),
        sealed: prediction.sealed.at,
        seal: prediction.seal.clone(),
        already_seen: already_seen(context.state, prediction).map(|id| (id, executed(id))),
        scored,
        scores: super::parts::count(prediction.scores.len()),
    }
}

pub(super) fn collect_ids(row: &PredictionRow, referenced: &mut ReferencedIds) {
    referenced.ids(&[row.id]);
    referenced.ids(&row.hypothesis.into_iter().collect::<Vec<_>>());
    referenced.ids(&row.already_seen.iter().map(|(id, _)| *id).collect::<Vec<_>>());
    referenced.text(&row.text);
    referenced.text(&row.about);
    let evidence = row.run.iter().chain(row.scored.iter().flat_map(|scored| &scored.evidence));
    referenced.ids(&evidence.map(|line| line.id).collect::<Vec<_>>());
    if let Some(scored) = &row.scored {
        referenced.text(&scored.why);
    }
}
