//! Loads the changes before the first episode or the start of a climb, which the latest scans may not
//! reach.

use super::{Report, ScanRequest, timeline};
use crate::changes::EarlierSearch;
use crate::changes::relate::Origin;
use analysis::framework::registry::Context;
use evidence::time::Window;
use service_types::changes::{Event, EventKind, Scan, Start};
use service_types::error::ApiError;
use std::collections::BTreeSet;

/// Two scans may date one change this far apart, beyond its uncertainty.
const SAME_SECS: i64 = 60;

/// Reads each source's last search, or else its last scan of that time, unless that is among the
/// `latest`. `None` if the fault neither recurs nor creeps.
pub(super) async fn load(
    context: &dyn Context,
    latest: &[Scan],
) -> Result<Option<Origin>, ApiError> {
    let store = context.evidence();
    let state = store.state();
    let Some(start) = Start::find_origin(state) else { return Ok(None) };
    let mut scans = Vec::new();
    for record in state.primary_evidence().rev() {
        if let Some(run) = record.run().filter(|run| run.answer().is_some())
            && start.is_scanned_in(run.query.window)
            && ScanRequest::from_query(&run.query).is_some()
            && state.retraction_of(record.id).is_none()
            && latest.iter().all(|scan| scan.evidence != record.id)
        {
            scans.push((record.id, run));
        }
    }
    scans.sort_by_key(|(_, run)| EarlierSearch::from_query(&run.query).is_none());
    let mut sources = BTreeSet::new();
    scans.retain(|(_, run)| sources.insert(run.source.clone()));

    let mut events = Vec::new();
    for (id, _) in scans {
        let found = match store.parse(id, |body| Report::from_body(body.bytes)).await {
            Err(ApiError::Missing) => continue,
            report => report?.list_events(),
        };
        // The last deploy of that time may have been replaced since.
        events.extend(found.into_iter().map(|event| Event {
            evidence: Some(id),
            is_live: false,
            ..event
        }));
    }
    let window = Window { start: start.at, end: start.at.plus_secs(start.error_secs()) };
    timeline::add_entries(state, window, &mut events);
    events.retain(|event| event.kind != EventKind::Alert);
    Ok(Some(Origin { start, events }))
}

/// Whether two scans have found the same change.
pub(super) fn is_same(one: &Event, other: &Event) -> bool {
    if one.kind == EventKind::Timeline {
        return one.entry == other.entry;
    }
    let is_job = |kind| matches!(kind, EventKind::JobStart | EventKind::JobUnfinished);
    let margin = SAME_SECS + one.uncertainty_secs.max(other.uncertainty_secs);
    (one.kind == other.kind || is_job(one.kind) && is_job(other.kind))
        && one.subject == other.subject
        && one.after == other.after
        && (one.at.secs() - other.at.secs()).abs() <= margin
}
