//! Compares the latest scans with the incident's scope, so that no page claims a scope for a scan that
//! had another.

use super::view::list_latest_scans;
use crate::traces;
use analysis::framework::scan_scope::choose_default;
use evidence::time::Micros;
use ledger::model::state::{Progress, Run, State};
use log_explorer::LogScope;
use service_types::changes::{ScanKind, Windows};
use service_types::scope::ScopeCoverage;

pub fn measure_coverage(state: &State) -> ScopeCoverage {
    let scope = state.scope();
    let mut coverage =
        ScopeCoverage { is_scanning: state.is_first_look_running(), ..ScopeCoverage::default() };
    for scan in list_latest_scans(state) {
        let Some(run) = state.find_run(scan.evidence) else { continue };
        coverage.windows.get_or_insert(scan.windows);
        let has_scope = match scan.kind {
            ScanKind::Metrics => scan.matchers == scope.write_matchers_for(&scan.source),
            ScanKind::Logs => {
                let used = LogScope::find(&run.query);
                let unnamed = used.as_ref().and_then(|used| used.unnamed_place.as_ref());
                coverage.place_warnings.extend(unnamed.map(|place| {
                    let source = &scan.source;
                    format!("The lines of {source} could not be narrowed to {place}, because no field names it.")
                }));
                used.map_or(!scope.is_selective(), |used| used.stands_for(&scope))
            }
        };
        add_scan(&mut coverage, run, has_scope);
    }
    for (_, run) in traces::list_latest_scans(state) {
        add_scan(&mut coverage, run, traces::has_scope(&run.query, &scope));
    }
    coverage
}

fn add_scan(coverage: &mut ScopeCoverage, run: &Run, has_scope: bool) {
    match &run.progress {
        _ if !has_scope => coverage.differing_sources.extend([run.source.clone()]),
        Progress::Pending => coverage.is_scanning = true,
        Progress::Answered(answer) => coverage.is_scanned |= answer.summary.reason.is_none(),
        Progress::Ended { .. } => {}
    }
}

/// The windows of the latest scan, or else those that a scan would get by default.
pub fn choose_scope_windows(state: &State, now: Micros) -> Windows {
    list_latest_scans(state).first().map_or_else(|| choose_default(state, now), |scan| scan.windows)
}
