//! Proofs that are an analysis's own row, table or chart.

use super::ProofContext;
use ledger::proof::{CitedEvidence, Claim, Proof};

/// The proof of a claim that was made from an analysis. It wins over any other.
pub(super) async fn prove_with_analysis(
    _context: ProofContext<'_>,
    _claim: &Claim,
) -> Option<Proof> {
    None
}

/// The proof that one piece of evidence gives through its view or its file reader. `None` if it has
/// neither, and is shown as a chart or as lines.
pub(super) async fn prove_with_view(
    _context: ProofContext<'_>,
    _claim: &Claim,
    _cited: &CitedEvidence,
) -> Option<Proof> {
    None
}
