//! Proofs as the text excerpts of a [`Document`].

use super::excerpts::prove_with_lines;
use crate::parsing::{StoredEvidence, hold_memory};
use analysis_base::framework::excerpts::{ClaimTerms, Selection};
use ledger::id::{AnyId, LedgerId};
use ledger::model::state::State;
use ledger::post_mortem::Document;
use std::collections::BTreeMap;
use store::blobs::BlobStore;

/// The text of each quote in a document.
pub(in crate::exports) async fn load_excerpts(
    blobs: &dyn BlobStore,
    ledger: &LedgerId,
    state: &State,
    document: &Document,
) -> BTreeMap<AnyId, String> {
    let stored = StoredEvidence { blobs, ledger, state };
    let mut excerpts = BTreeMap::<AnyId, String>::new();
    for (item, quote) in document.list_quotes(state) {
        let finding = match item {
            AnyId::FindingId(id) => state.findings.get(&id),
            _ => None,
        };
        let terms = finding.map(|finding| ClaimTerms::new(&finding.text)).unwrap_or_default();
        let selection = Selection::new(terms, &quote.lines, quote.at);
        if let Some(lines) = hold_memory(prove_with_lines(stored, quote.evidence, selection)).await
        {
            let earlier = excerpts.remove(&item).map(|text| text + "\n").unwrap_or_default();
            excerpts.insert(item, earlier + &lines.proof.to_text());
        }
    }
    excerpts
}
