//! The commands about retractions and reaffirmations.

use super::claims;
use crate::access::authorization::Rule;
use crate::decide::{Context, Decision};
use crate::id::AnyId;
use crate::model::refusal::Refusal;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RetractionCommand {
    /// Retracts a finding, hypothesis, timeline entry, note or piece of evidence.
    Retract {
        claim: AnyId,
        /// Evidence, or findings, which are replaced by their evidence. An overstatement needs none.
        reasons: Vec<AnyId>,
        why: String,
        /// Why the claim was believed. May be empty.
        believed: String,
    },
    /// Reaffirms claims that depend on retracted claims.
    Affirm { claims: Vec<AnyId>, why: String },
}

impl RetractionCommand {
    pub(crate) fn rule(&self) -> Rule<'_> {
        match self {
            Self::Affirm { .. } => Rule::Judge,
            Self::Retract { .. } => Rule::Contribute,
        }
    }

    pub(crate) fn describe(&self) -> String {
        match self {
            Self::Retract { claim, .. } => {
                format!("retracting {}", claim.mention())
            }
            Self::Affirm { claims, .. } => {
                let names: Vec<String> = claims.iter().map(|claim| claim.mention()).collect();
                format!("reaffirming {}", names.join(", "))
            }
        }
    }

    pub(crate) fn is_allowed_while_closed(&self) -> bool {
        true
    }
}

pub(crate) fn decide(
    context: &Context<'_>,
    command: &RetractionCommand,
) -> Result<Decision, Refusal> {
    match command {
        RetractionCommand::Retract { claim, reasons, why, believed } => {
            claims::retract(context, *claim, reasons, why, believed)
        }
        RetractionCommand::Affirm { claims, why } => claims::affirm(context, claims, why),
    }
}
