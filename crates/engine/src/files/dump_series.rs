//! Groups an incident's thread dumps into series, and compares the dumps of one.

use super::{StoredFile, dump_details};
use analysis::readers::thread_dump::{ContendedLock, Dump, Series, shorten_frame};
use analysis::selection::captured_at;
use analysis::{Analysis, Report};
use api::thread_dumps::{DumpCard, DumpComparison, LockSummary};
use evidence::time::Micros;
use ledger::id::EvidenceId;
use ledger::state::{Evidence, State};
use std::sync::Arc;

/// Dumps that are further apart belong to different series.
const MAX_GAP_SECS: i64 = 180;
const MAX_SERIES_LENGTH: usize = 12;

pub(super) struct StoredDump<'a> {
    pub key: String,
    pub record: &'a Evidence,
    pub dump: &'a Dump,
    title: &'a str,
    taken_at: Option<Micros>,
}

impl StoredDump<'_> {
    pub fn estimate_time(&self) -> Micros {
        self.taken_at.unwrap_or(self.record.recorded.at)
    }

    fn label_series(&self) -> (String, String) {
        let origin = self.dump.name_process().unwrap_or_else(|| self.title.to_owned());
        (self.key.clone(), format!("{origin}, {}", self.estimate_time().short()))
    }

    fn to_card(&self) -> DumpCard {
        DumpCard {
            key: self.key.clone(),
            evidence: self.record.id,
            title: self.title.to_owned(),
            line: self.dump.line,
            taken_at: self.taken_at,
            threads: self.dump.threads,
            shows_locks: self.dump.shows_locks,
            lock: self.dump.contended_locks.first().map(summarize_lock),
            deadlocks: self.dump.deadlocks.iter().map(|it| it.threads.clone()).collect(),
            warnings: [self.dump.describe_other_waits(), self.dump.warnings.clone()].concat(),
        }
    }
}

pub(super) fn compare(
    state: &State,
    files: &[(EvidenceId, Arc<Analysis>)],
    selected: &str,
) -> Option<DumpComparison> {
    let mut dumps: Vec<_> = files
        .iter()
        .filter_map(|(id, analysis)| list_dumps(state, *id, analysis))
        .flatten()
        .collect();
    let anchor = dumps.iter().find(|it| it.key == selected).or(dumps.last())?.key.clone();
    dumps.sort_by_key(|it| (it.dump.identify_process(), it.estimate_time()));
    let runs = dumps.chunk_by(|a, b| {
        a.dump.identify_process() == b.dump.identify_process()
            && b.estimate_time() <= a.estimate_time().plus_secs(MAX_GAP_SECS)
    });
    let all: Vec<_> = runs.flat_map(|run| run.chunks(MAX_SERIES_LENGTH)).collect();
    let members = all.iter().find(|members| members.iter().any(|it| it.key == anchor))?;
    let shown = members.iter().rev().max_by_key(|it| (it.key == selected, it.dump.severity()))?;
    let series = Series(members.iter().map(|it| it.dump).collect());
    let caption =
        [Some(describe_spacing(members)), series.describe_lock_change().map(str::to_owned)];
    Some(DumpComparison {
        series: all.iter().filter_map(|members| Some(members.first()?.label_series())).collect(),
        caption: caption.into_iter().flatten().collect::<Vec<_>>().join(" \u{b7} "),
        dumps: members.iter().map(StoredDump::to_card).collect(),
        details: dump_details::build(state, shown),
        pool_changes: series.compare_pools(),
        unchanged: series.list_unchanged_threads(),
        finding: series.describe(),
        stream: shown.record.stream.clone(),
    })
}

fn list_dumps<'a>(
    state: &'a State,
    id: EvidenceId,
    analysis: &'a Analysis,
) -> Option<Vec<StoredDump<'a>>> {
    let Report::ThreadDumps(report) = &analysis.report else { return None };
    let StoredFile { record, title, name, .. } = StoredFile::find(state, id).ok()?;
    let (stated, first) = (captured_at(state, record), report.dumps.first()?.taken_at);
    let dumps = (1..).zip(&report.dumps).map(|(number, dump)| {
        // A stated time is that of the first dump, and the others keep their distance from it.
        let delay = dump.taken_at.zip(first).map_or(0, |(own, first)| own.secs() - first.secs());
        StoredDump {
            key: if number == 1 { id.to_string() } else { format!("{id}.{number}") },
            record,
            dump,
            title: if name.is_empty() { title } else { name },
            taken_at: stated.map(|at| at.plus_secs(delay)).or(dump.taken_at),
        }
    });
    Some(dumps.collect())
}

fn describe_spacing(dumps: &[StoredDump<'_>]) -> String {
    let [first, .., last] = dumps else { return "1 dump".to_owned() };
    let span = first
        .taken_at
        .zip(last.taken_at)
        .map(|(first, last)| format!(" in {} s", last.secs() - first.secs()));
    format!("{} dumps{}", dumps.len(), span.unwrap_or_default())
}

fn summarize_lock(lock: &ContendedLock) -> LockSummary {
    LockSummary {
        id: lock.id.clone(),
        pool: lock.name_waiters(),
        pool_size: lock.pool_size,
        pool_waiters: lock.pool_waiters,
        other_waiters: lock.waiters - lock.pool_waiters,
        is_holder_in_pool: lock.is_owner_in_pool,
        holder: lock.owner.as_deref().or(lock.owner_note).unwrap_or_default().to_owned(),
        holder_frame: lock.owner_frame.as_deref().map(|frame| shorten_frame(frame).to_owned()),
    }
}
