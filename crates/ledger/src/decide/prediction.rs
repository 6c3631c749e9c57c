//! Decides commands that seal and score predictions.

use super::check::{MAX_PARAGRAPH_CHARS, MAX_SENTENCE_CHARS};
use super::source::QueryRequest;
use super::{Context, Decision};
use crate::id::{EvidenceId, PredictionId, StreamKey};
use crate::model::command::{Expectation, NewPrediction};
use crate::model::event::{Event, PredictedQuery, Score};
use crate::model::refusal::Refusal;
use crate::model::state::{Prediction, Stamp};
use crate::rules::already_seen;
use sha2::{Digest, Sha256};
use std::fmt::Write;

/// Seals a prediction about a query or another future observation.
pub(super) fn seal(context: &Context<'_>, new: &NewPrediction) -> Result<Decision, Refusal> {
    let about = context.optional_text("the subject", &new.about, MAX_SENTENCE_CHARS)?;
    if new.concerns.is_none() && about.is_empty() {
        let next_step = "Specify the query, dump or measurement that will decide it.";
        return Err(context.invalid("the test has no subject", next_step));
    }
    build_sealed(context, &new.stream, &new.expects, new.concerns.clone(), about, None)
}

/// Seals a prediction about the run that the same command starts.
pub(super) fn seal_run(
    context: &Context<'_>,
    stream: &StreamKey,
    expects: &Expectation,
    run: EvidenceId,
    request: &QueryRequest<'_>,
) -> Result<Decision, Refusal> {
    let concerns =
        PredictedQuery { source: request.source.to_owned(), query: request.query.clone() };
    build_sealed(context, stream, expects, Some(concerns), String::new(), Some(run))
}

fn build_sealed(
    context: &Context<'_>,
    stream: &StreamKey,
    expects: &Expectation,
    concerns: Option<PredictedQuery>,
    about: String,
    run: Option<EvidenceId>,
) -> Result<Decision, Refusal> {
    context.stream(stream)?;
    let text = context.text("the expected result", &expects.text, MAX_SENTENCE_CHARS)?;
    context.resolve_citations(&text)?;
    if let Some(hypothesis) = expects.hypothesis {
        context.active_hypothesis(hypothesis)?;
    }
    let prediction = PredictionId::next(&context.state.predictions);
    let seal = compute_seal(context, prediction, &text, concerns.as_ref(), &about);
    let candidate = Prediction {
        id: prediction,
        stream: stream.clone(),
        text: text.clone(),
        hypothesis: expects.hypothesis,
        concerns: concerns.clone(),
        about: about.clone(),
        run,
        seal: seal.clone(),
        sealed: Stamp {
            seq: context.state.seq.saturating_add(1),
            at: context.now,
            by: context.permit.actor().id.clone(),
        },
        scores: Vec::new(),
    };
    let hint = already_seen(context.state, &candidate).map(|id| {
        format!("{id} already ran this query. {prediction} is saved but does not count, because the result was known.")
    });
    // The run already stores the query.
    let concerns = concerns.filter(|_| run.is_none()).map(Box::new);
    let event = Event::PredictionSealed {
        prediction,
        stream: stream.clone(),
        text,
        hypothesis: expects.hypothesis,
        concerns,
        about,
        run,
        seal,
    };
    Ok(Decision { events: vec![event], hint })
}

/// SHA-256 of the length-prefixed content and time. The text alone could be guessed, and including
/// the time makes it verifiable.
fn compute_seal(
    context: &Context<'_>,
    id: PredictionId,
    text: &str,
    concerns: Option<&PredictedQuery>,
    about: &str,
) -> String {
    let query_text = concerns.map_or_else(String::new, |predicted| {
        let window = predicted.query.window;
        format!(
            "{}\n{}\n{} {}",
            predicted.source,
            predicted.query.ask.text(),
            window.start.0,
            window.end.0
        )
    });
    let mut hash = Sha256::new_with_prefix("inquest.prediction.1");
    for part in [&id.to_string(), text, &query_text, about, &context.now.0.to_string()] {
        hash.update(part.len().to_be_bytes());
        hash.update(part);
    }
    hash.finalize().iter().fold(String::with_capacity(64), |mut hex, byte| {
        // Writing to a string cannot fail.
        let _ = write!(hex, "{byte:02x}");
        hex
    })
}

/// Refuses evidence executed before sealing, since the author could have known its result.
pub(super) fn score(
    context: &Context<'_>,
    prediction: PredictionId,
    score: Score,
    evidence: &[EvidenceId],
    why: &str,
) -> Result<Decision, Refusal> {
    let existing = context
        .state
        .predictions
        .get(&prediction)
        .ok_or_else(|| context.not_found(prediction.into()))?;
    let why = context.optional_text("the reason", why, MAX_PARAGRAPH_CHARS)?;
    context.resolve_citations(&why)?;
    if score == Score::NotDecidable && why.is_empty() {
        let next_step = "Say in one sentence what would have decided it.";
        return Err(context.invalid("no reason is given why it can't be decided", next_step));
    }
    let evidence = match evidence {
        [] if score == Score::NotDecidable => Vec::new(),
        _ => context.require_evidence(
            evidence,
            "Choose the evidence for this result. It must be newer than the test.",
        )?,
    };
    for id in &evidence {
        if let Some(executed) =
            context.state.collected_at(*id).filter(|executed| *executed < existing.sealed.at)
        {
            let why = format!(
                "{id} was executed on {} UTC, before {prediction} was added on {} UTC",
                executed.day_time(),
                existing.sealed.at.day_time()
            );
            return Err(context
                .invalid(why, "Run the query again, and choose the new result as the evidence."));
        }
    }
    Ok(Event::PredictionScored { prediction, score, evidence, why }.into())
}
