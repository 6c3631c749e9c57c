//! Finds the incidents between which a merge or a move has copied alerts.

use super::listing::Summary;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::state::{EvidenceKind, State};
use ledger::model::webhook::MOVED_NOTIFICATION_TITLE;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Empty for a query.
pub(crate) fn find_title(state: &State, id: EvidenceId) -> &str {
    match state.evidence.get(&id).map(|record| &record.what) {
        Some(EvidenceKind::Material { title, .. }) => title,
        _ => "",
    }
}

pub fn is_moved(state: &State, id: EvidenceId) -> bool {
    find_title(state, id) == MOVED_NOTIFICATION_TITLE
}

/// The incident and all that it is linked to, however many merges and moves lie between. The chain also
/// leads through a deleted incident, which both of its neighbours name.
pub fn list_linked<'a>(summaries: &'a [Arc<Summary>], start: &LedgerId) -> Vec<&'a Summary> {
    let mut neighbours: BTreeMap<&LedgerId, Vec<&LedgerId>> = BTreeMap::new();
    for summary in summaries {
        let transfers = &summary.alerts.transfers;
        let destinations = transfers.departures.iter().map(|departure| &departure.to);
        for other in destinations.chain(transfers.arrivals.iter().map(|arrival| &arrival.from)) {
            neighbours.entry(&summary.ledger).or_default().push(other);
            neighbours.entry(other).or_default().push(&summary.ledger);
        }
    }
    let (mut linked, mut waiting) = (BTreeSet::new(), vec![start]);
    while let Some(ledger) = waiting.pop() {
        linked.insert(ledger);
        waiting.extend(neighbours.remove(ledger).unwrap_or_default());
    }
    summaries.iter().map(Arc::as_ref).filter(|summary| linked.contains(&summary.ledger)).collect()
}
