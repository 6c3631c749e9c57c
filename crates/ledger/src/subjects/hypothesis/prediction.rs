//! Predictions: expected results that are recorded before they are known.

use crate::decide::check::{MAX_PARAGRAPH_CHARS, MAX_SENTENCE_CHARS};
use crate::decide::{Context, Decision};
use crate::id::{EvidenceId, HypothesisId, PredictionId, StreamKey};
use crate::model::command::{Expectation, NewPrediction};
use crate::model::event::{Event, HypothesisEvent, PredictedQuery, Score};
use crate::model::refusal::Refusal;
use crate::model::state::{Stamp, State};
use crate::rules::already_seen;
use crate::subjects::evidence::queries::QueryRequest;
use crate::text::escape_markdown;
use evidence::query::query_title;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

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

impl State {
    /// A prediction's text in Markdown. One as short as "falls" gets the title of its query.
    pub fn describe_prediction(&self, prediction: &Prediction) -> String {
        let run = prediction.run.and_then(|id| self.find_run(id));
        match run.filter(|_| prediction.text.split_whitespace().count() <= MAX_TERSE_WORDS) {
            Some(run) => {
                format!("{}: {}", escape_markdown(&query_title(&run.query.ask)), prediction.text)
            }
            None => prediction.text.clone(),
        }
    }
}

/// Seals a prediction about a query or another future observation.
pub(crate) fn seal(context: &Context<'_>, new: &NewPrediction) -> Result<Decision, Refusal> {
    let about = context.optional_text("the subject", &new.about, MAX_SENTENCE_CHARS)?;
    if new.concerns.is_none() && about.is_empty() {
        let next_step = "Specify the query, dump or measurement that will decide it.";
        return Err(context.invalid("the test has no subject", next_step));
    }
    build_sealed(context, &new.stream, &new.expects, new.concerns.clone(), about, None)
}

/// Seals a prediction about the run that the same command starts.
pub(crate) fn seal_run(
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
    let event = Event::Hypothesis(HypothesisEvent::PredictionSealed {
        prediction,
        stream: stream.clone(),
        text,
        hypothesis: expects.hypothesis,
        concerns,
        about,
        run,
        seal,
    });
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
    hex::encode(hash.finalize())
}

/// Refuses evidence executed before sealing, since the author could have known its result.
pub(crate) fn score(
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
    Ok(HypothesisEvent::PredictionScored { prediction, score, evidence, why }.into())
}
