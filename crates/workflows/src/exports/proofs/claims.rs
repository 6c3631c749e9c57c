//! Builds the proof of a claim from its first evidence, followed by the lines that it picks from others.
//!
//! For example, a finding is recorded on a commit, and mentions a search and line 4 of a log. Its proof
//! is the commit and that line, however well the search matches its words.

use super::excerpts::{prove_with_lines, prove_with_outcome};
use super::{ProofContext, analyses, charts};
use analysis::framework::excerpts::{ClaimTerms, Selection};
use analysis::framework::proofs::add_detail;
use core_services::parsing::hold_memory;
use evidence::display::format_count;
use evidence::reading::Outcome;
use ledger::claim::{CitedEvidence, Claim};
use ledger::rules::incident_start;
use service_types::error::ApiError;
use views::proof::{Proof, ProofContent};

/// `claim` has had its view applied.
pub(super) async fn prove_claim(context: ProofContext<'_>, claim: &Claim) -> Option<Proof> {
    if let Some(proof) = hold_memory(quote(context, claim)).await {
        return Some(proof);
    }
    if claim.has_legacy_proof {
        return Box::pin(context.prove_by_rank(claim)).await;
    }
    let first = claim.evidence.first()?;
    let view = claim.find_view_of(first.id);
    let mut parts: Vec<Proof> = Vec::new();
    let mut remaining = claim.evidence.iter();
    if view.is_some_and(|view| !view.lines.is_empty()) {
        let mut proof = hold_memory(prove_with(context, claim, remaining.next()?)).await?;
        proof.remove_context();
        parts.push(proof);
    } else {
        parts.extend(hold_memory(analyses::prove_with_analysis(context, claim)).await);
    }
    let is_alone = view.is_some_and(|view| view.is_alone);
    for cited in remaining {
        // A whole result only stands in for evidence with nothing to show, such as a link.
        if !parts.is_empty() && (is_alone || cited.lines.is_empty()) {
            continue;
        }
        let Some(proof) = hold_memory(prove_with(context, claim, cited)).await else { continue };
        let is_new = parts.iter().all(|part| part.content != proof.content);
        if parts.is_empty() || (has_lines(&proof) && is_new) {
            // Beside picked lines, the mere size of a result tells the reader nothing.
            parts.retain(|part| part.content != ProofContent::NoMatchingLines);
            parts.push(proof);
        }
    }
    Proof::join(parts)
}

fn has_lines(proof: &Proof) -> bool {
    use ProofContent::{Code, Log, Reported, Table, Trace};
    matches!(proof.content, Code(_) | Log(_) | Reported(_) | Table(_) | Trace(_))
}

fn select_lines(context: ProofContext<'_>, claim: &Claim, cited: &CitedEvidence) -> Selection {
    Selection::new(ClaimTerms::new(&claim.text), &cited.lines, claim.at)
        .with_incident_start(incident_start(context.stored.state))
}

/// `None` unless the claim asks for a quote, and its evidence has those lines.
async fn quote(context: ProofContext<'_>, claim: &Claim) -> Option<Proof> {
    let limit = claim.quoted_lines?;
    let cited = claim.evidence.first()?;
    // A text that has a view, such as a pasted trace, is read through that.
    if cited.lines.is_empty() && context.stored.state.find_file_view(cited.id).is_some() {
        return None;
    }
    let selection = select_lines(context, claim, cited);
    let lines =
        Box::pin(prove_with_lines(context.stored, cited.id, selection.quote(limit))).await?;
    Some(lines.proof)
}

pub(crate) async fn prove_with(
    context: ProofContext<'_>,
    claim: &Claim,
    cited: &CitedEvidence,
) -> Option<Proof> {
    let stored = context.stored;
    let summary = stored.state.evidence.get(&cited.id)?.summary();
    let has_series = summary.is_some_and(|summary| summary.series > 0);
    // Its author saw the series themselves, even if an analysis can read them.
    let was_chart =
        has_series && claim.find_view_of(cited.id).is_some_and(|view| view.find_range().is_some());
    // Without words, an analysis has no row to choose for series that an author placed.
    let needs_chart = has_series
        && claim.text.is_empty()
        && context.presentation.is_some_and(|presentation| presentation.figure.is_some());
    if !was_chart
        && let Some(proof) = Box::pin(analyses::prove_with_view(context, claim, cited)).await
        && (matches!(proof.content, ProofContent::Chart(_)) || !needs_chart)
    {
        return Some(proof);
    }
    if has_series {
        if summary.is_some_and(|summary| summary.outcome == Outcome::Zero) {
            return prove_with_outcome(stored.state, cited.id, true);
        }
        return match draw_chart(context, claim, cited).await {
            Ok(chart) => Some(chart),
            Err(error) => prove_with_outcome(stored.state, cited.id, error == ApiError::Missing),
        };
    }
    let lines = prove_with_lines(stored, cited.id, select_lines(context, claim, cited)).await?;
    if lines.is_over_time && cited.lines.is_empty() {
        return Some(draw_chart(context, claim, cited).await.unwrap_or(lines.proof));
    }
    let mut proof = lines.proof;
    let has_exact_lines = claim.find_view_of(cited.id).is_some_and(|view| !view.lines.is_empty());
    if !(cited.lines.is_empty() || claim.keeps_hunks || has_exact_lines) {
        let removed = proof.remove_other_changes(&claim.text);
        if removed > 0 {
            add_detail(
                &mut proof,
                &format!("{} not shown", format_count(removed, "nearby changed line")),
            );
        }
    }
    Some(proof)
}

async fn draw_chart(
    context: ProofContext<'_>,
    claim: &Claim,
    cited: &CitedEvidence,
) -> Result<Proof, ApiError> {
    Box::pin(charts::prove_with_chart(context, claim, cited)).await
}
