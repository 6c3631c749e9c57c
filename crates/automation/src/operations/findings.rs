//! Records findings and retracts claims.

use super::questions::check_not_a_test;
use crate::context::{Context, Receipt};
use crate::operation::{Access, Operation, Route};
use crate::problem::Problem;
use ledger::command::Command;
use ledger::id::{AnyId, EvidenceId, QuestionId};
use serde::{Deserialize, Serialize};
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
            "Record one measured fact with its evidence, and optionally answer a question \
                 with it. Give the raw number and the UTC time. A cause belongs in \
                 propose_hypothesis.",
        ),
        Operation::new(
            "retract_claim",
            Route::Post("/retractions"),
            Access::Contribute,
            retract_claim,
        )
        .destructive()
        .describe(
            "Retract a finding, hypothesis, timeline entry or piece of evidence that other \
                 evidence refutes. It stays visible, and everything that depends on it is \
                 flagged.",
        ),
    ]
}

#[derive(Deserialize, ToSchema)]
struct RecordFinding {
    /// One or two sentences.
    text: String,
    /// Evidence IDs, such as E-3.
    #[schema(value_type = Vec<String>)]
    evidence: Vec<EvidenceId>,
    /// The question that this answers, such as Q-1.
    #[schema(value_type = Option<String>)]
    question: Option<QuestionId>,
    /// How the evidence supports the finding.
    reasoning: Option<String>,
    /// What the evidence leaves open.
    could_not_check: Option<String>,
    /// Default: your own stream.
    stream: Option<String>,
}

#[derive(Serialize, ToSchema)]
struct FindingReceipt {
    id: Option<String>,
    /// The questions that the finding answered. Empty unless `question` was set.
    answered_questions: Vec<String>,
    /// Advice that did not block the write.
    warnings: Vec<String>,
}

async fn record_finding(context: Context, input: RecordFinding) -> Result<FindingReceipt, Problem> {
    let RecordFinding { text, evidence, question, reasoning, could_not_check, stream } = input;
    if let Some(question) = question {
        check_not_a_test(&context, question)?;
    }
    let stream = context.find_stream_key(stream)?;
    let command =
        Command::RecordFinding { stream, text, evidence, question, severity: None, observed: None };
    let result = context.execute(command).await?;
    let created = result.ids.first().copied();
    let mut receipt = Receipt::from(result);
    if let Some(AnyId::FindingId(finding)) = created {
        let details =
            Command::CompleteFinding { finding, reasoning, ruled_out: None, could_not_check };
        // An error would invite a retry, which would record the finding twice.
        if let Err(problem) = context.execute_step("details", details).await {
            receipt.warnings.push(format!("Recorded without its details: {}.", problem.detail));
        }
    }
    let answered_questions = question.into_iter().map(String::from).collect();
    Ok(FindingReceipt { id: receipt.id, answered_questions, warnings: receipt.warnings })
}

#[derive(Deserialize, ToSchema)]
struct RetractClaim {
    /// Such as F-2.
    #[schema(value_type = String)]
    claim: AnyId,
    /// The IDs of the evidence or findings that refute it.
    #[schema(value_type = Vec<String>)]
    refuted_by: Vec<AnyId>,
    /// Why the claim is wrong.
    reason: String,
    /// Why it seemed right.
    #[serde(default)]
    believed_because: String,
}

async fn retract_claim(context: Context, input: RetractClaim) -> Result<Receipt, Problem> {
    let command = Command::RetractWithReasons {
        claim: input.claim,
        reasons: input.refuted_by,
        why: input.reason,
        believed: input.believed_because,
    };
    Ok(context.execute(command).await?.into())
}
