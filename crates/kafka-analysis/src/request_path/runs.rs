//! Recognizes which queries were sent together as an incident window and its baseline.

use evidence::time::Window;
use kafka::RequestQueryKind;
use ledger::id::EvidenceId;
use ledger::model::state::{Evidence, EvidenceKind, State};

/// The part of a run that covers the healthy window.
pub(super) const BASELINE: &str = "healthy";
/// Stored queries that are not linked belong to one run if they were queued within this time.
const SAME_RUN_SECS: i64 = 5;

#[derive(Clone, Copy)]
pub(super) struct AnalysisRun {
    pub(super) incident: EvidenceId,
    pub(super) window: Window,
    pub(super) healthy: Option<EvidenceId>,
}

struct Sent<'a> {
    record: &'a Evidence,
    is_linked: bool,
    /// The first query of the run whose baseline this is.
    baseline_of: Option<EvidenceId>,
    kind: RequestQueryKind,
    window: Window,
}

/// The unretracted runs, newest first, whether or not their queries succeeded.
pub(super) fn list_runs(state: &State) -> Vec<AnalysisRun> {
    let sent = state.primary_evidence_except_checks().filter_map(|record| {
        let EvidenceKind::Run(run) = &record.what else { return None };
        let kind = RequestQueryKind::classify(&run.query)?;
        let link = state.find_analysis_run(record.id);
        let is_linked = link.is_some();
        let baseline_of = link.filter(|link| link.part == BASELINE).map(|link| link.first);
        let sent = Sent { record, is_linked, baseline_of, kind, window: run.query.window };
        (kind != RequestQueryKind::Subset).then_some(sent)
    });
    let mut sent: Vec<Sent<'_>> = sent.collect();
    sent.sort_by(|one, other| one.record.stream.0.cmp(&other.record.stream.0));
    let is_active = |id: &EvidenceId| !state.is_retracted(*id);
    let mut runs = Vec::new();
    for stream in sent.chunk_by(|one, other| one.record.stream == other.record.stream) {
        let mut queries = stream.iter();
        while let Some(first) = queries.next() {
            let id = first.record.id;
            if first.kind != RequestQueryKind::Complete
                || first.baseline_of.is_some_and(|of| of != id)
            {
                continue;
            }
            let healthy = if first.is_linked {
                queries.clone().find(|next| next.baseline_of == Some(id))
            } else {
                starts_with_baseline(queries.as_slice(), first).then(|| queries.next()).flatten()
            };
            runs.push(AnalysisRun {
                incident: id,
                window: first.window,
                healthy: healthy.map(|healthy| healthy.record.id).filter(is_active),
            });
        }
    }
    runs.retain(|run| is_active(&run.incident));
    runs.sort_by_key(|run| std::cmp::Reverse(run.incident));
    runs
}

/// For unlinked queries: a run queued its incident window, its baseline, then the scrapes.
fn starts_with_baseline(following: &[Sent<'_>], incident: &Sent<'_>) -> bool {
    let middle = |window: Window| window.start.0.midpoint(window.end.0);
    match following {
        [next, ..] if next.kind != RequestQueryKind::Complete || next.is_linked => false,
        [_, scrapes, ..] if scrapes.kind == RequestQueryKind::Scrapes => {
            middle(scrapes.window) == middle(incident.window)
        }
        // The source's policy may forbid the list of scrapes.
        [next, ..] => {
            next.window.end <= incident.window.start
                && next.record.recorded.at <= incident.record.recorded.at.plus_secs(SAME_RUN_SECS)
        }
        [] => false,
    }
}
