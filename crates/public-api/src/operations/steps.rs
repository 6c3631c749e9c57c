//! The steps of a hypothesis.

use super::numbers::{CheckedReceipt, check};
use crate::context::Context;
use crate::operation::{Access, Operation, Route};
use crate::problem::Problem;
use ledger::id::{FindingId, HypothesisId};
use ledger::model::command::Command;
use ledger::model::state::State;
use ledger::rules::steps::{Step, StepRole};
use serde::{Deserialize, Serialize};
use service_types::numbers::Claim;
use utoipa::ToSchema;
use views::steps::steps_view;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new(
            "write_steps",
            Route::Post("/hypotheses/{id}/steps"),
            Access::Coordinate,
            write_steps,
        )
        .destructive()
        .describe(
            "Say how it happened: replace a hypothesis's steps, in order. The overview and the \
             post-mortem show each with the evidence of its finding.",
        ),
    ]
}

#[derive(Deserialize, ToSchema)]
struct WriteSteps {
    /// Such as H-1.
    #[schema(value_type = String)]
    id: HypothesisId,
    steps: Vec<NewStep>,
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewStep {
    /// trigger, cause, contributing_factor, effect or impact.
    #[schema(value_type = String)]
    role: StepRole,
    /// One short sentence.
    text: Option<String>,
    at: Option<String>,
    /// The proof, such as F-3.
    #[schema(value_type = Option<String>)]
    finding: Option<FindingId>,
    /// Concluded rather than observed.
    #[serde(default)]
    inferred: bool,
}

async fn write_steps(context: Context, input: WriteSteps) -> Result<CheckedReceipt, Problem> {
    let steps = parse_steps(&context, input.steps)?;
    let receipt = context.execute(Command::write_steps(input.id, &steps)).await?.into();
    Ok(CheckedReceipt::new(receipt, check(&context, &list_step_claims(steps)).await))
}

pub(super) fn parse_steps(context: &Context, input: Vec<NewStep>) -> Result<Vec<Step>, Problem> {
    let mut steps = Vec::new();
    for NewStep { role, text, at, finding, inferred } in input {
        let at = context.parse_time("at", at.as_deref())?;
        steps.push(Step::new(role, at, finding, &text.unwrap_or_default()).inferred(inferred));
    }
    Ok(steps)
}

pub(super) fn list_step_claims(steps: Vec<Step>) -> Vec<Claim> {
    let to_claim =
        |step: Step| Claim::new(step.text, step.finding.into_iter().map(Into::into).collect());
    steps.into_iter().map(to_claim).collect()
}

#[derive(Serialize, ToSchema)]
pub(super) struct WrittenStep {
    role: &'static str,
    text: String,
    at: Option<String>,
    finding: Option<String>,
    inferred: Option<bool>,
    /// Why this step should not be relied on.
    warning: Option<&'static str>,
}

/// `None` if nobody has written steps.
pub(super) fn describe_steps(state: &State, id: HypothesisId) -> Option<Vec<WrittenStep>> {
    let written = Some(state.steps(id)).filter(|steps| !steps.is_empty())?;
    let steps = written.into_iter().zip(steps_view(state, id)?.steps);
    let described = steps.map(|(step, row)| WrittenStep {
        role: step.role.as_str(),
        text: row.text.0,
        at: step.at.map(|at| at.rfc3339()),
        finding: step.finding.map(String::from),
        inferred: step.is_inferred.then_some(true),
        warning: match (row.is_flagged, row.evidence.is_empty() && !step.is_inferred) {
            (true, _) => Some("Depends on a retracted claim."),
            (false, true) => Some("No evidence yet."),
            (false, false) => None,
        },
    });
    Some(described.collect())
}
