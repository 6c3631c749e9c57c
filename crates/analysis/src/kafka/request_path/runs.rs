//! Recognizes which queries were sent together as an incident window and its baseline.

use evidence::kafka::RequestQueryKind;
use evidence::time::Window;
use ledger::id::EvidenceId;
use ledger::state::{Evidence, EvidenceKind, State};

/// The queries of one run are queued within this time.
const SAME_RUN_SECS: i64 = 5;

#[derive(Clone, Copy)]
pub(super) struct AnalysisRun {
    pub(super) incident: EvidenceId,
    pub(super) window: Window,
    pub(super) healthy: Option<EvidenceId>,
}

struct Sent<'a> {
    record: &'a Evidence,
    kind: RequestQueryKind,
    window: Window,
}

/// The unretracted runs, newest first, whether or not their queries succeeded. A run queues its
/// incident window, then its baseline, then the scrapes around the incident window.
pub(super) fn list_runs(state: &State) -> Vec<AnalysisRun> {
    let sent = state.primary_evidence().filter_map(|record| {
        let EvidenceKind::Run(run) = &record.what else { return None };
        let kind = RequestQueryKind::classify(&run.query)?;
        (kind != RequestQueryKind::Subset).then_some(Sent {
            record,
            kind,
            window: run.query.window,
        })
    });
    let mut sent: Vec<Sent<'_>> = sent.collect();
    sent.sort_by(|one, other| one.record.stream.0.cmp(&other.record.stream.0));
    let is_active = |id: &EvidenceId| !state.fallen.contains_key(&(*id).into());
    let mut runs = Vec::new();
    for stream in sent.chunk_by(|one, other| one.record.stream == other.record.stream) {
        let mut queries = stream.iter();
        while let Some(first) = queries.next() {
            if first.kind != RequestQueryKind::Complete {
                continue;
            }
            let healthy =
                if starts_with_baseline(queries.as_slice(), first) { queries.next() } else { None };
            runs.push(AnalysisRun {
                incident: first.record.id,
                window: first.window,
                healthy: healthy.map(|healthy| healthy.record.id).filter(is_active),
            });
        }
    }
    runs.retain(|run| is_active(&run.incident));
    runs.sort_by_key(|run| std::cmp::Reverse(run.incident));
    runs
}

fn starts_with_baseline(following: &[Sent<'_>], incident: &Sent<'_>) -> bool {
    let middle = |window: Window| window.start.0.midpoint(window.end.0);
    match following {
        [next, ..] if next.kind != RequestQueryKind::Complete => false,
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
