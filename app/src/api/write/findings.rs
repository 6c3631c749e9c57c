//! Findings and retractions.

use api::error::ApiError;
use ledger::command::CommandResult;
use ledger::event::Amendment;
use ledger::id::{AnyId, CommandId, FindingId, Slug, StreamKey};
use leptos::prelude::*;

#[cfg(feature = "ssr")]
use crate::api::request::{
    execute, non_blank, parse_any_ids, parse_evidence_ids, parse_id, parse_observed, parse_rank,
};
#[cfg(feature = "ssr")]
use ledger::command::Command;

/// Records a finding, which also answers `question` if given.
#[server(prefix = "/rpc", endpoint = "record-finding")]
pub async fn record_finding(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    text: String,
    #[server(default)] evidence: String,
    #[server(default)] question: String,
    #[server(default)] severity: String,
    #[server(default)] observed: String,
) -> Result<CommandResult, ApiError> {
    let observed = parse_observed(&observed)?;
    let (evidence, severity) = (parse_evidence_ids(&evidence)?, parse_rank(&severity)?);
    execute(
        slug,
        command_id,
        Command::RecordFinding {
            stream,
            text,
            evidence,
            question: parse_id(&question)?,
            severity,
            observed,
        },
    )
    .await
}

/// Adds details to a finding. Empty fields are left unchanged.
#[server(prefix = "/rpc", endpoint = "complete-finding")]
pub async fn complete_finding(
    slug: Slug,
    command_id: CommandId,
    finding: FindingId,
    reasoning: String,
    ruled_out: String,
    could_not_check: String,
) -> Result<CommandResult, ApiError> {
    let command = Command::CompleteFinding {
        finding,
        reasoning: non_blank(reasoning),
        ruled_out: non_blank(ruled_out),
        could_not_check: non_blank(could_not_check),
    };
    execute(slug, command_id, command).await
}

/// Corrects a typo in a finding or makes it more precise.
#[server(prefix = "/rpc", endpoint = "amend-finding")]
pub async fn amend_finding(
    slug: Slug,
    command_id: CommandId,
    finding: FindingId,
    text: String,
    why: Amendment,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::AmendFinding { finding, text, why }).await
}

/// Retracts a finding, timeline entry or piece of evidence. `killed_by` lists the refuting
/// evidence or findings.
#[server(prefix = "/rpc", endpoint = "retract-claim")]
pub async fn retract_claim(
    slug: Slug,
    command_id: CommandId,
    claim: AnyId,
    killed_by: String,
    why: String,
    #[server(default)] believed: String,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::RetractWithReasons { claim, reasons: parse_any_ids(&killed_by)?, why, believed },
    )
    .await
}

/// Reaffirms claims that depend on retracted ones. IDs are separated by spaces or commas.
#[server(prefix = "/rpc", endpoint = "affirm-claims")]
pub async fn affirm_claims(
    slug: Slug,
    command_id: CommandId,
    claims: String,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::AffirmClaims { claims: parse_any_ids(&claims)?, why }).await
}
