//! Chooses the proof of a finding whose stored view has `is_legacy`.
//!
//! The proof has the picked lines of all the claim's evidence. Without any, each whole result offers a
//! proof. Anything that can be shown beats a mere size, and then the proof that holds most of the
//! claim's numbers and words wins.
//!
//! For example, `705 requests timed out` cites a chart of errors and a table of messages. Only a row of
//! the table has the 705, so the table is shown.

use crate::exports::proofs::{ProofContext, prove_with, prove_with_analysis};
use analysis::framework::excerpts::ClaimTerms;
use core_services::parsing::hold_memory;
use ledger::claim::{CitedEvidence, Claim};
use std::cmp::Ordering;
use views::proof::{Proof, ProofContent};

/// Each whole result parses a response, and the most specific ones come first.
const MAX_CANDIDATES: usize = 8;

/// A later variant wins.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum Standing {
    SizeOnly,
    Unreadable,
    Whole,
    Picked,
}

#[derive(Clone, Copy, PartialEq, PartialOrd)]
struct Rank {
    standing: Standing,
    score: f64,
    /// This only breaks a tie: a title may be a query, whose words and numbers are no result.
    title_score: f64,
}

struct Offer {
    rank: Rank,
    proof: Proof,
}

impl ProofContext<'_> {
    pub(super) async fn prove_by_rank(self, claim: &Claim) -> Option<Proof> {
        let of_analysis = hold_memory(prove_with_analysis(self, claim)).await;
        let terms = ClaimTerms::new(&claim.text);
        let mut candidates: Vec<_> = claim.evidence.iter().collect();
        candidates.sort_by_key(|cited| cited.lines.is_empty());
        let mut offers: Vec<Offer> = Vec::new();
        for (position, cited) in candidates.into_iter().enumerate() {
            let has_picked = offers.iter().any(|offer| offer.rank.standing == Standing::Picked);
            let has_enough = has_picked || of_analysis.is_some() || position >= MAX_CANDIDATES;
            if has_enough && cited.lines.is_empty() {
                break;
            }
            if let Some(proof) = hold_memory(prove_with(self, claim, cited)).await {
                offers.push(Offer { rank: rank_proof(&proof, cited, &terms), proof });
            }
        }
        offers.sort_by(|one, other| other.rank.partial_cmp(&one.rank).unwrap_or(Ordering::Equal));
        let mut parts: Vec<_> = of_analysis.into_iter().collect();
        for Offer { rank, proof } in offers {
            let has_lines =
                !matches!(proof.content, ProofContent::Chart(_) | ProofContent::Picture);
            let is_new = parts.iter().all(|part| part.content != proof.content);
            if parts.is_empty() || (rank.standing == Standing::Picked && has_lines && is_new) {
                parts.push(proof);
            }
        }
        Proof::join(parts)
    }
}

fn rank_proof(proof: &Proof, cited: &CitedEvidence, terms: &ClaimTerms) -> Rank {
    let standing = match proof.content {
        ProofContent::NoMatchingLines => Standing::SizeOnly,
        ProofContent::Unreadable => Standing::Unreadable,
        _ if cited.lines.is_empty() => Standing::Whole,
        // The picked row is lost, or the result has none.
        ProofContent::Outcome => Standing::SizeOnly,
        _ => Standing::Picked,
    };
    let shown = format!("{}\n{}", proof.detail, proof.to_text());
    Rank { standing, score: terms.score(&shown), title_score: terms.score(&proof.title) }
}
