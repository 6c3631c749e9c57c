//! Records findings and retracts claims.

use super::hypotheses::{TestResult, find_tested, warn_of_earlier_result};
use super::items::{Preview, describe_item};
use super::numbers::{Measurement, check_item, list_warnings};
use super::questions::check_not_a_test;
use super::results::deserialize_evidence;
use crate::context::{Context, Receipt};
use crate::operation::{Access, Operation, Route};
use crate::problem::Problem;
use crate::streams::StreamClue;
use ledger::id::{AnyId, EvidenceId, QuestionId};
use ledger::model::command::{Command, FindingCommand, ItemCommand, RetractionCommand};
use ledger::model::event::Observed;
use ledger::rules::retraction_impact::RetractionImpact;
use serde::{Deserialize, Serialize};
use services::batch::Batch;
use services::meaning::Meaning;
use utoipa::ToSchema;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new(
            "record_finding",
            Route::Post("/findings"),
            Access::Contribute,
            record_finding,
        )
        .describe(
            "Record one measured fact with its evidence. It can answer a question or test. Give \
             the raw number and the UTC time. `meaning` makes it a step of an explanation, or a \
             reason for or against a hypothesis.",
        ),
        Operation::new(
            "retract_claim",
            Route::Post("/retractions"),
            Access::Contribute,
            retract_claim,
        )
        .destructive()
        .describe(
            "Retract a wrong or overstated claim or evidence. What depends on it is flagged.",
        ),
    ]
}

#[derive(Deserialize, ToSchema)]
struct RecordFinding {
    /// One or two sentences.
    text: String,
    /// The fact in up to ten words.
    title: Option<String>,
    /// IDs such as E-3. Reports show the first.
    #[serde(deserialize_with = "deserialize_evidence")]
    #[schema(value_type = Vec<String>)]
    evidence: Vec<EvidenceId>,
    /// The question it answers, such as Q-1.
    #[schema(value_type = Option<String>)]
    question: Option<QuestionId>,
    /// If `question` is a test: refuted, not_refuted or cannot_tell.
    #[schema(value_type = Option<String>)]
    result: Option<TestResult>,
    /// trigger, cause, effect, impact, supports or rules_out. Support is not a passed test.
    meaning: Option<String>,
    /// An ID, or the text of a new one. A step defaults to your own.
    hypothesis: Option<String>,
    /// The time of a step.
    at: Option<String>,
    /// How the evidence supports the finding.
    reasoning: Option<String>,
    /// What the evidence leaves open.
    could_not_check: Option<String>,
    /// Default: your stream.
    stream: Option<String>,
}

#[derive(Serialize, ToSchema)]
struct FindingReceipt {
    id: Option<String>,
    /// The hypothesis that `meaning` created.
    new_hypothesis: Option<String>,
    /// The questions that the finding answered. Empty unless `question` was set.
    answered_questions: Vec<String>,
    /// The hypothesis that `result` tested, with its new status.
    tested: Option<Preview>,
    /// Advice that did not block the write.
    warnings: Vec<String>,
    numbers: Option<Vec<Measurement>>,
}

async fn record_finding(
    mut context: Context,
    input: RecordFinding,
) -> Result<FindingReceipt, Problem> {
    let RecordFinding {
        text,
        title,
        evidence,
        question,
        result,
        reasoning,
        could_not_check,
        stream,
        meaning,
        hypothesis,
        at,
    } = input;
    let observed = result.map(Observed::from);
    let mut tested = None;
    let mut warnings = Vec::new();
    match (question, observed) {
        (Some(test), Some(observed)) => {
            tested = Some(find_tested(&context.state, test)?);
            warnings.extend(warn_of_earlier_result(&context.state, test, observed));
        }
        (Some(question), None) => check_not_a_test(&context, question)?,
        (None, Some(_)) => return Err(Problem::invalid("`result` needs the test as `question`")),
        (None, None) => {}
    }
    let clue = match question {
        Some(question) if evidence.is_empty() => StreamClue::Question(question),
        _ => StreamClue::Evidence(&evidence),
    };
    let stream = context.choose_stream(stream, clue)?.key.clone();
    let command = Command::Finding(FindingCommand::Record {
        stream,
        text: text.clone(),
        evidence,
        question,
        severity: None,
        observed,
    });
    let [reasoning, could_not_check] =
        [reasoning, could_not_check].map(|text| text.filter(|text| !text.trim().is_empty()));
    let batch = Batch::creating(command, move |item| {
        let AnyId::FindingId(finding) = item else { return Vec::new() };
        let (reasoning, could_not_check) = (reasoning.clone(), could_not_check.clone());
        let has_details = reasoning.is_some() || could_not_check.is_some();
        let details = Command::Finding(FindingCommand::Complete {
            finding,
            reasoning,
            ruled_out: None,
            could_not_check,
        });
        let title = title.clone().map(|title| Command::Item(ItemCommand::SetTitle { item, title }));
        has_details.then_some(details).into_iter().chain(title).collect()
    });
    let [kind, hypothesis, at] = [meaning, hypothesis, at].map(Option::unwrap_or_default);
    let meaning = Meaning::new(&kind, &hypothesis, &at).by(&context.actor()?.id).renaming();
    let batch = meaning.add_to(batch, (None, text.as_str()), &context.state, &context.times())?;
    let saved = context.execute(batch).await?;
    if tested.is_some() {
        context.refresh().await?;
    }
    let new_hypothesis = saved.ids.iter().find(|id| matches!(id, AnyId::HypothesisId(_)));
    let new_hypothesis = new_hypothesis.copied().map(String::from);
    let created = saved.ids.first().copied();
    let receipt = Receipt::from(saved);
    let answered_questions = question.into_iter().map(String::from).collect();
    let numbers = match created {
        Some(id) => check_item(&context, id).await,
        None => None,
    };
    Ok(FindingReceipt {
        id: receipt.id,
        new_hypothesis,
        answered_questions,
        tested: tested.and_then(|id| describe_item(&context, id.into())).map(Preview::from),
        warnings: [warnings, receipt.warnings, list_warnings(numbers.as_deref())].concat(),
        numbers,
    })
}

#[derive(Deserialize, ToSchema)]
struct RetractClaim {
    /// Such as F-2.
    #[schema(value_type = String)]
    claim: AnyId,
    /// IDs of refuting evidence or findings. Omit if it only overstates its own.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    refuted_by: Vec<AnyId>,
    /// Why the claim is wrong.
    reason: String,
    /// Why it seemed right.
    #[serde(default)]
    believed_because: String,
}

#[derive(Serialize, ToSchema)]
struct RetractionReceipt {
    id: Option<String>,
    /// The items that depend on the claim. Correct or retract each of them.
    dependents: Vec<Preview>,
    /// Advice that did not block the write.
    warnings: Vec<String>,
}

async fn retract_claim(
    mut context: Context,
    input: RetractClaim,
) -> Result<RetractionReceipt, Problem> {
    let command = Command::Retraction(RetractionCommand::Retract {
        claim: input.claim,
        reasons: input.refuted_by,
        why: input.reason,
        believed: input.believed_because,
    });
    let Receipt { id, warnings } = context.execute(command).await?.into();
    context.refresh().await?;
    // An agent's retraction of a marked root cause is recorded as a contradiction instead.
    let is_retracted = context.state.is_retracted(input.claim);
    let dependents = RetractionImpact::of(&context.state).affected_by(input.claim).into_iter();
    let dependents = dependents
        .filter(|_| is_retracted)
        .filter_map(|id| describe_item(&context, id))
        .map(Preview::from);
    Ok(RetractionReceipt { id, dependents: dependents.collect(), warnings })
}
