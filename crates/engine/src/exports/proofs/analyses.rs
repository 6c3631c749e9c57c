//! Proofs that are an analysis's own row, table or chart.

use super::ProofContext;
use super::charts::finish_chart;
use analysis::excerpts::ClaimTerms;
use analysis::numbers::has_measurements;
use analysis::proofs::{is_name_lookup, prove_with_file};
use analysis::registry::Analysis;
use analysis::views::{self, View};
use ledger::proof::{CitedEvidence, Claim, Proof};
use ledger::state::{Evidence, State};

/// The proof of a claim that was made from an analysis. It wins over any other.
///
/// Only an analysis page with settings records that it drafted a finding. Any other claim counts as
/// made from an analysis if the analysis reads its first evidence, and no other evidence could show
/// its numbers better.
pub(super) async fn prove_with_analysis(context: ProofContext<'_>, claim: &Claim) -> Option<Proof> {
    let state = context.stored.state;
    if claim.finding.is_some_and(|finding| state.find_drafting_analysis(finding).is_some()) {
        return ask_analyses(context, claim, claim).await;
    }
    let first = claim.evidence.first()?;
    let proof = prove_with_input(context, claim, first).await?;
    let is_best = claim.evidence.len() == 1
        || !has_measurements(&claim.text)
        || ClaimTerms::new(&claim.text).holds_number(&proof.to_text());
    if is_best { Some(proof) } else { None }
}

/// The proof that one piece of evidence gives through an analysis, its view or its file reader.
/// `None` if it has none of these, and is shown as a chart or as lines.
pub(super) async fn prove_with_view(
    context: ProofContext<'_>,
    claim: &Claim,
    cited: &CitedEvidence,
) -> Option<Proof> {
    if let Some(proof) = prove_with_input(context, claim, cited).await {
        return Some(proof);
    }
    let ProofContext { engine, stored, .. } = context;
    let state = stored.state;
    let is_whole = cited.lines.is_empty();
    match View::find(state, cited.id) {
        Some(view) if is_whole || view.is_citable() => {
            let payload = views::load(&stored, Some(view)).await.ok()??;
            Some(finish(context, payload.prove(&stored, claim, cited).await?))
        }
        None if is_whole && state.find_run(cited.id).is_none() => {
            prove_with_file(&engine.open_context(stored.ledger, state), claim, cited.id).await
        }
        _ => None,
    }
}

/// The proof of the analysis that reads `cited`. It may draw on the claim's other evidence.
async fn prove_with_input(
    context: ProofContext<'_>,
    claim: &Claim,
    cited: &CitedEvidence,
) -> Option<Proof> {
    if !cited.lines.is_empty() {
        return None;
    }
    let alone = narrow_to(claim, cited);
    let mut ordered = alone.clone();
    ordered.evidence.extend(claim.evidence.iter().filter(|other| *other != cited).cloned());
    let proof = ask_analyses(context, &alone, &ordered).await?;
    if proof.evidence == cited.id { Some(proof) } else { None }
}

/// Asks the analyses that `origin` may come from for a proof of `claim`.
async fn ask_analyses(context: ProofContext<'_>, origin: &Claim, claim: &Claim) -> Option<Proof> {
    let ProofContext { engine, stored, .. } = context;
    let registry = engine.registry();
    let analyses = registry.all().iter().map(|analysis| &**analysis);
    let analyses: Vec<&dyn Analysis> =
        analyses.filter(|analysis| analysis.is_source_of(stored.state, origin)).collect();
    if analyses.is_empty() {
        return None;
    }
    let state = remove_later_evidence(stored.state, claim);
    let incident = engine.open_context(stored.ledger, &state).uncached();
    for analysis in analyses {
        if let Some(proof) = analysis.prove(&incident, claim).await {
            return Some(finish(context, proof));
        }
    }
    None
}

/// Whether an analysis may give the proof of the claim, or of one piece of its evidence.
pub(super) fn is_analysis_input(context: ProofContext<'_>, claim: &Claim) -> bool {
    let state = context.stored.state;
    let registry = context.engine.registry();
    let is_read =
        |origin: &Claim| registry.all().iter().any(|analysis| analysis.is_source_of(state, origin));
    is_read(claim) || claim.evidence.iter().any(|cited| is_read(&narrow_to(claim, cited)))
}

fn narrow_to(claim: &Claim, cited: &CitedEvidence) -> Claim {
    let mut alone = claim.clone();
    alone.evidence = vec![cited.clone()];
    alone
}

fn remove_later_evidence(state: &State, claim: &Claim) -> State {
    let mut earlier = state.clone();
    earlier.evidence.retain(|_, record| is_known_to_author(state, claim, record));
    earlier
}

/// Whether an analysis may use `record` to prove `claim`. An analysis defaults to the newest
/// evidence, so it gets only evidence older than the finding, evidence collected with the cited
/// evidence, and name lookups.
pub(super) fn is_known_to_author(state: &State, claim: &Claim, record: &Evidence) -> bool {
    let Some(finding) = claim.finding.and_then(|id| state.findings.get(&id)) else { return true };
    let mut cited = claim.evidence.iter().filter_map(|cited| state.evidence.get(&cited.id));
    record.recorded.seq < finding.recorded.seq
        || is_name_lookup(record)
        || cited.any(|one| one.id == record.id || state.are_from_one_run(one, record))
}

/// A title that someone typed wins over the analysis's own.
fn finish(context: ProofContext<'_>, mut proof: Proof) -> Proof {
    if let Some(title) = context.stored.state.title(proof.evidence) {
        title.clone_into(&mut proof.title);
    }
    finish_chart(context, proof)
}
