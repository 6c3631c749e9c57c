//! Control waivers, predictions and contradictions. See [`write`](super::write) for the form
//! conventions.

use ledger::id::{CommandId, EvidenceId, PredictionId, Slug, StreamKey};
use ledger::model::command::CommandResult;
use ledger::model::event::Score;
use leptos::prelude::*;
use service_types::error::ApiError;

#[cfg(feature = "ssr")]
use super::request::{execute, parse_any_ids, parse_evidence_ids, parse_expectation};
#[cfg(feature = "ssr")]
use ledger::model::command::{Command, EvidenceCommand, HypothesisCommand, NewPrediction};

/// Records that no control query is possible, because no matching event is known.
#[server(prefix = "/rpc", endpoint = "excuse-absence")]
pub async fn excuse_absence(
    slug: Slug,
    command_id: CommandId,
    evidence: EvidenceId,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Evidence(EvidenceCommand::ExcuseAbsence { evidence, why }))
        .await
}

/// Records a prediction before its outcome is known.
#[server(prefix = "/rpc", endpoint = "seal-prediction")]
pub async fn seal_prediction(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    text: String,
    #[server(default)] hypothesis: String,
    about: String,
) -> Result<CommandResult, ApiError> {
    // The ledger rejects an empty text with an explanation.
    let expects = parse_expectation(&text, &hypothesis)?;
    execute(
        slug,
        command_id,
        Command::Hypothesis(HypothesisCommand::SealPrediction(NewPrediction {
            stream,
            expects,
            concerns: None,
            about,
        })),
    )
    .await
}

/// Records whether a prediction came true.
#[server(prefix = "/rpc", endpoint = "score-prediction")]
pub async fn score_prediction(
    slug: Slug,
    command_id: CommandId,
    prediction: PredictionId,
    score: Score,
    #[server(default)] evidence: String,
    #[server(default)] why: String,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::Hypothesis(HypothesisCommand::ScorePrediction {
            prediction,
            score,
            evidence: parse_evidence_ids(&evidence)?,
            why,
        }),
    )
    .await
}

/// Records that the items in `sides` cannot all be true.
#[server(prefix = "/rpc", endpoint = "note-contradiction")]
pub async fn note_contradiction(
    slug: Slug,
    command_id: CommandId,
    text: String,
    sides: String,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::Hypothesis(HypothesisCommand::NoteContradiction {
            text,
            sides: parse_any_ids(&sides)?,
        }),
    )
    .await
}
