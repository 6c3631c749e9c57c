//! Finds recorded thread dumps, which show what request handlers wait for.

use super::MAX_PASTES;
use super::kinds::is_text;
use analysis::framework::registry::EvidenceStore;
use evidence::time::Micros;
use file_readers::{Options, Report, analyze};
use kafka::called;
use ledger::id::{AnyId, EvidenceId};
use ledger::model::event::Material;
use ledger::model::state::{Evidence, EvidenceKind, State};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A dump added further away than this belongs to another stall. Many are added hours after
/// capture.
const NEAR_SECS: u64 = 12 * 3_600;

/// Lists the thread dumps recorded around a time, oldest first, optionally for one broker.
pub(crate) async fn dumps_near(
    store: &dyn EvidenceStore,
    at: Micros,
    broker: Option<&str>,
) -> Vec<EvidenceId> {
    let state = store.state();
    let is_candidate = |record: &&Arc<Evidence>| {
        let is_near = record.recorded.at.0.abs_diff(at.0) <= NEAR_SECS * 1_000_000;
        is_near
            && is_text(record)
            && !state.is_retracted(record.id)
            && broker.is_none_or(|broker| mentions_broker(record, broker))
    };
    let mut found = Vec::new();
    for record in state.evidence.values().rev().filter(is_candidate).take(MAX_PASTES) {
        if store.test_file(record.id, "thread dump", is_dump).await {
            found.push(record.id);
        }
    }
    found.reverse();
    found
}

fn is_dump(text: &[u8]) -> bool {
    analyze(text, &Options::default())
        .is_ok_and(|analysis| matches!(analysis.report, Report::ThreadDumps(_)))
}

/// Whether the title of evidence or the name of its file names a broker, in any spelling: `broker
/// A`, `broker-a-1.txt`.
fn mentions_broker(record: &Evidence, broker: &str) -> bool {
    let EvidenceKind::Material { title, material, .. } = &record.what else { return false };
    let file = if let Material::File { name } = material { name.as_str() } else { "" };
    let normalize = |text: &str| {
        let words: Vec<&str> = text
            .split(|char: char| !char.is_alphanumeric())
            .filter(|word| !word.is_empty())
            .collect();
        format!(" {} ", words.join(" ").to_lowercase())
    };
    normalize(&format!("{title} {file}")).contains(&normalize(&called(broker)))
}

/// The unretracted findings that depend on any of this evidence.
pub(super) fn find_dependent_findings(state: &State, evidence: &[EvidenceId]) -> Vec<AnyId> {
    let citing = evidence.iter().filter_map(|id| state.cited_by.get(&(*id).into())).flatten();
    let findings =
        citing.filter(|id| matches!(id, AnyId::FindingId(_)) && !state.is_retracted(**id));
    findings.copied().collect::<BTreeSet<_>>().into_iter().collect()
}
