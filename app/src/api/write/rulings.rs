//! Ruling out hypotheses, alone or together with the retraction of their cause.

use ledger::id::{AnyId, CommandId, HypothesisId, Slug};
use ledger::model::command::CommandResult;
use leptos::prelude::*;
use service_types::error::ApiError;

#[cfg(feature = "ssr")]
use crate::api::load_snapshot;
#[cfg(feature = "ssr")]
use crate::api::request::{execute, invalid, parse_any_ids};
#[cfg(feature = "ssr")]
use ledger::model::command::{
    Command, FindingCommand, HypothesisChange, HypothesisCommand, RetractionCommand,
};
#[cfg(feature = "ssr")]
use ledger::model::state::State;
#[cfg(feature = "ssr")]
use ledger::text::citations;
#[cfg(feature = "ssr")]
use services::batch::Batch;

/// Records `why` as a finding that cites `refuted_by` and rules out the hypothesis. If only findings
/// refute it, `why` may be blank, and they rule it out themselves.
#[server(prefix = "/rpc", endpoint = "rule-out-hypothesis")]
pub async fn rule_out_hypothesis(
    slug: Slug,
    command_id: CommandId,
    hypothesis: HypothesisId,
    #[server(default)] refuted_by: String,
    #[server(default)] why: String,
) -> Result<CommandResult, ApiError> {
    let reasons = parse_any_ids(&refuted_by)?;
    let links = rule_out(&[hypothesis], &reasons);
    let are_findings = !reasons.is_empty() && links.len() == reasons.len();
    if are_findings && why.trim().is_empty() {
        return execute(slug, command_id, links).await;
    }
    let state = load_snapshot(&slug, None).await?.state;
    let record = record_reason(&state, &reasons, &why, None)?;
    let batch = Batch::creating(record, move |finding| rule_out(&[hypothesis], &[finding]));
    execute(slug, command_id, batch).await
}

/// Retracts a finding, note, timeline entry or piece of evidence, and rules out `hypotheses` for the same
/// reason. `killed_by` lists the refuting evidence or findings, if there are any.
#[server(prefix = "/rpc", endpoint = "retract-and-rule-out")]
pub async fn retract_and_rule_out(
    slug: Slug,
    command_id: CommandId,
    claim: AnyId,
    #[server(default)] killed_by: String,
    why: String,
    #[server(default)] believed: String,
    #[server(default)] hypotheses: Vec<HypothesisId>,
) -> Result<CommandResult, ApiError> {
    let reasons = parse_any_ids(&killed_by)?;
    if hypotheses.is_empty() {
        let retraction =
            Command::Retraction(RetractionCommand::Retract { claim, reasons, why, believed });
        return execute(slug, command_id, retraction).await;
    }
    let state = load_snapshot(&slug, None).await?.state;
    let record = record_reason(&state, &reasons, &why, Some(claim))?;
    // The retraction comes first, so that a reason which names the claim does not depend on it.
    let commands = vec![
        Command::Retraction(RetractionCommand::Retract { claim, reasons, why, believed }),
        record,
    ];
    let batch = Batch::with_dependents(commands, move |created| rule_out(&hypotheses, created));
    execute(slug, command_id, batch).await
}

/// Lets each finding among `items` rule out all the `hypotheses`.
#[cfg(feature = "ssr")]
fn rule_out(hypotheses: &[HypothesisId], items: &[AnyId]) -> Vec<Command> {
    let mut commands = Vec::new();
    for item in items {
        let AnyId::FindingId(finding) = *item else { continue };
        let link = |id: &HypothesisId| {
            Command::Hypothesis(HypothesisCommand::Change(*id, HypothesisChange::RuleOut(finding)))
        };
        commands.extend(hypotheses.iter().map(link));
    }
    commands
}

/// The finding goes into the stream of the first item that it cites, other than the `retracted` one.
#[cfg(feature = "ssr")]
fn record_reason(
    state: &State,
    reasons: &[AnyId],
    why: &str,
    retracted: Option<AnyId>,
) -> Result<Command, ApiError> {
    let refuse = |cause: &str| invalid("rule out the hypothesis", cause);
    let mut text = why.trim().to_owned();
    if text.is_empty() {
        return Err(refuse("no reason says what the evidence shows"));
    }
    let in_text: Vec<AnyId> = citations(why).into_iter().map(|(id, _)| id).collect();
    let mut cited = reasons.iter().chain(&in_text).filter(|id| Some(**id) != retracted);
    let stream = cited.find_map(|id| match id {
        AnyId::EvidenceId(id) => Some(state.evidence.get(id)?.stream.clone()),
        AnyId::FindingId(id) => Some(state.findings.get(id)?.stream.clone()),
        _ => None,
    });
    let stream = stream.ok_or_else(|| refuse("\"Refuted by\" names no evidence or finding"))?;
    let mut evidence = Vec::new();
    for reason in reasons {
        if let AnyId::EvidenceId(id) = reason {
            evidence.push(*id);
        } else if !in_text.contains(reason) {
            text = format!("{text} ({reason})");
        }
    }
    Ok(Command::Finding(FindingCommand::Record {
        stream,
        text,
        evidence,
        question: None,
        severity: None,
        observed: None,
    }))
}
