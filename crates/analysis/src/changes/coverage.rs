//! Compares the latest scans with the incident's scope, so that no page claims a scope for a scan that
//! had another.

use super::view::list_latest_scans;
use crate::framework::scan_scope::choose_default;
use api::changes::{ScanKind, Windows};
use api::scope::ScopeCoverage;
use evidence::time::Micros;
use ledger::model::state::{Progress, State};

pub fn measure_coverage(state: &State) -> ScopeCoverage {
    let scope = state.scope();
    let mut coverage = ScopeCoverage::default();
    coverage.is_scanning = state.is_first_look_running();
    for scan in list_latest_scans(state) {
        let Some(record) = state.evidence.get(&scan.evidence) else { continue };
        coverage.windows.get_or_insert(scan.windows);
        let has_scope = match scan.kind {
            ScanKind::Metrics => scan.matchers == scope.write_matchers_for(&scan.source),
            ScanKind::Logs => record.recorded.seq > scope.changed_after,
        };
        match record.run().map(|run| &run.progress) {
            _ if !has_scope => coverage.differing_sources.extend([scan.source]),
            Some(Progress::Pending) => coverage.is_scanning = true,
            Some(Progress::Answered(answer)) => {
                coverage.is_scanned |= answer.summary.reason.is_none()
            }
            _ => {}
        }
    }
    coverage
}

/// The windows of the latest scan, or else those that a scan would get by default.
pub fn choose_scope_windows(state: &State, now: Micros) -> Windows {
    list_latest_scans(state).first().map_or_else(|| choose_default(state, now), |scan| scan.windows)
}
