//! Chooses the proof of a claim.
//!
//! It has the proof of the analysis that the claim was made from, and the picked lines of all its
//! evidence. Without either, each whole result offers a proof. Anything that can be shown beats a mere
//! size, and then the proof that holds most of the claim's numbers and words wins.
//!
//! For example, `705 requests timed out` cites a chart of errors and a table of messages. Only a row of
//! the table has the 705, so the table is shown.

use super::excerpts::{prove_with_lines, prove_with_outcome};
use super::{ProofContext, analyses, charts};
use crate::parsing::hold_memory;
use analysis::excerpts::{ClaimTerms, Selection};
use api::error::ApiError;
use evidence::reading::Outcome;
use ledger::proof::{CitedEvidence, Claim, Proof, ProofContent};
use ledger::rules::incident_start;
use std::cmp::Ordering;

/// Each whole result parses a response, and the most specific ones come first.
const MAX_CANDIDATES: usize = 8;

/// A higher one wins.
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

pub(super) async fn prove_claim(context: ProofContext<'_>, claim: &Claim) -> Option<Proof> {
    if let Some(proof) = hold_memory(quote(context, claim)).await {
        return Some(proof);
    }
    let of_analysis = hold_memory(analyses::prove_with_analysis(context, claim)).await;
    let terms = ClaimTerms::new(&claim.text);
    let mut candidates: Vec<&CitedEvidence> = claim.evidence.iter().collect();
    candidates.sort_by_key(|cited| cited.lines.is_empty());
    let mut offers: Vec<(Rank, Proof)> = Vec::new();
    for (position, cited) in candidates.into_iter().enumerate() {
        let has_picked = offers.iter().any(|(rank, _)| rank.standing == Standing::Picked);
        let has_enough = has_picked || of_analysis.is_some() || position >= MAX_CANDIDATES;
        if has_enough && cited.lines.is_empty() {
            break;
        }
        let selection = Selection::new(terms.clone(), &cited.lines, claim.at)
            .with_incident_start(incident_start(context.stored.state));
        let Some(proof) = hold_memory(prove_with(context, claim, cited, selection)).await else {
            continue;
        };
        offers.push((rank_proof(&proof, cited, &terms), proof));
    }
    offers.sort_by(|(one, _), (other, _)| other.partial_cmp(one).unwrap_or(Ordering::Equal));
    let mut parts = Vec::from_iter(of_analysis);
    for (rank, proof) in offers {
        let has_lines = !matches!(proof.content, ProofContent::Chart(_) | ProofContent::Picture);
        let is_new = parts.iter().all(|part| part.content != proof.content);
        if parts.is_empty() || (rank.standing == Standing::Picked && has_lines && is_new) {
            parts.push(proof);
        }
    }
    Proof::join(parts)
}

/// `None` unless the claim asks for a quote, and its evidence has those lines.
async fn quote(context: ProofContext<'_>, claim: &Claim) -> Option<Proof> {
    let limit = claim.quoted_lines?;
    let cited = claim.evidence.first()?;
    // A text that has a view, such as a pasted trace, is read through that.
    if cited.lines.is_empty() && context.stored.state.find_file_view(cited.id).is_some() {
        return None;
    }
    let selection = Selection::new(ClaimTerms::new(&claim.text), &cited.lines, claim.at)
        .with_incident_start(incident_start(context.stored.state));
    let lines =
        Box::pin(prove_with_lines(context.stored, cited.id, selection.quote(limit))).await?;
    Some(lines.proof)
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

async fn prove_with(
    context: ProofContext<'_>,
    claim: &Claim,
    cited: &CitedEvidence,
    selection: Selection,
) -> Option<Proof> {
    let stored = context.stored;
    if let Some(proof) = Box::pin(analyses::prove_with_view(context, claim, cited)).await {
        return Some(proof);
    }
    let summary = stored.state.evidence.get(&cited.id)?.summary();
    let has_series = summary.is_some_and(|summary| summary.series > 0);
    if has_series {
        if summary.is_some_and(|summary| summary.outcome == Outcome::Zero) {
            return prove_with_outcome(stored.state, cited.id, true);
        }
        return match draw_chart(context, claim, cited).await {
            Ok(chart) => Some(chart),
            Err(error) => prove_with_outcome(stored.state, cited.id, error == ApiError::Missing),
        };
    }
    let lines = prove_with_lines(stored, cited.id, selection).await?;
    if lines.is_over_time && cited.lines.is_empty() {
        return Some(draw_chart(context, claim, cited).await.unwrap_or(lines.proof));
    }
    Some(lines.proof)
}

async fn draw_chart(
    context: ProofContext<'_>,
    claim: &Claim,
    cited: &CitedEvidence,
) -> Result<Proof, ApiError> {
    Box::pin(charts::prove_with_chart(context, claim, cited)).await
}
