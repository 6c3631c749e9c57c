//! Proofs that are an analysis's own row, table or chart.

use super::{ProofContext, apply_chosen_title};
use analysis::framework::proofs::{is_name_lookup, prove_with_file};
use analysis::framework::registry::Analysis;
use core_services::result_views::{self, View};
use ledger::claim::{CitedEvidence, Claim};
use ledger::model::state::{Evidence, State};
use views::proof::Proof;

/// The proof of a finding that the page of an analysis drafted, unless an editor chose other evidence
/// than it was recorded on. Only a page with settings records that it drafted a finding.
pub(crate) async fn prove_with_analysis(context: ProofContext<'_>, claim: &Claim) -> Option<Proof> {
    let state = context.stored.state;
    let finding = state.findings.get(&claim.finding?)?;
    state.find_drafting_analysis(finding.id)?;
    let chosen = claim.view.as_ref().and_then(|view| view.evidence);
    let recorded_on = finding.cites.first()?.id;
    if chosen.is_some_and(|id| recorded_on != id.into()) {
        return None;
    }
    ask_analyses(context, claim, claim).await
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
    let ProofContext { service, stored, .. } = context;
    let state = stored.state;
    let is_whole = cited.lines.is_empty();
    match View::find(state, cited.id) {
        Some(view) if is_whole || view.is_citable() => {
            let payload = result_views::load(&stored, Some(view)).await.ok()??;
            let mut drafted = claim.clone();
            if let Some(seen) = claim.find_view_of(cited.id).filter(|seen| !seen.draft.is_empty()) {
                drafted.text.clone_from(&seen.draft);
            }
            Some(finish(context, claim, payload.prove(&stored, &drafted, cited).await?))
        }
        None if is_whole && state.find_run(cited.id).is_none() => {
            prove_with_file(&service.analyzer.open_context(stored.ledger, state), claim, cited.id)
                .await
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
    let ProofContext { service, stored, .. } = context;
    let registry = service.analyzer.registry();
    let analyses = registry.all().iter().map(|analysis| &**analysis);
    let analyses: Vec<&dyn Analysis> =
        analyses.filter(|analysis| analysis.is_source_of(stored.state, origin)).collect();
    if analyses.is_empty() {
        return None;
    }
    let state = remove_later_evidence(stored.state, claim);
    let incident = service.analyzer.open_context(stored.ledger, &state).uncached();
    for analysis in analyses {
        if let Some(proof) = analysis.prove(&incident, claim).await {
            return Some(finish(context, claim, proof));
        }
    }
    None
}

/// Whether an analysis may give the proof of the claim, or of one piece of its evidence.
pub(super) fn is_analysis_input(context: ProofContext<'_>, claim: &Claim) -> bool {
    let state = context.stored.state;
    let registry = context.service.analyzer.registry();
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
fn finish(context: ProofContext<'_>, claim: &Claim, mut proof: Proof) -> Proof {
    if let Some(title) = context.stored.state.title(proof.evidence) {
        title.clone_into(&mut proof.title);
    }
    apply_chosen_title(claim, &mut proof);
    proof
}
