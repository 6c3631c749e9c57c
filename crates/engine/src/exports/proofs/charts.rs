//! Proofs that are charts of series.

use super::ProofContext;
use ledger::id::{ActionId, EvidenceId};
use ledger::proof::{CitedEvidence, Claim, Proof};

/// `None` if the evidence has no series.
pub(super) async fn prove_with_chart(
    _context: ProofContext<'_>,
    _claim: &Claim,
    _cited: &CitedEvidence,
) -> Option<Proof> {
    None
}

pub(super) async fn draw_key_chart(_context: ProofContext<'_>, _id: EvidenceId) -> Option<Proof> {
    None
}

pub(super) async fn draw_effect(_context: ProofContext<'_>, _id: ActionId) -> Option<Proof> {
    None
}
