//! Presents JVM dumps with the types of the Thread dumps page.

use super::thread::Thread;
use super::{Activity, ContendedLock, Dump, Series, StackGroup, locate_frame, shorten_frame};
use crate::files::dumps::{self, Changes, MAX_ROWS, downcast};
use crate::files::report::{FileAnalysis, Report};
use evidence::time::Micros;
use ledger::id::EvidenceId;
use service_types::thread_dumps::{
    DumpCard, DumpDetails, LockSummary, MarkedStack, PoolRow, StackRow,
};
use std::any::Any;
use std::sync::Arc;

const MAX_NAMES: usize = 200;
const MAX_FRAMES: usize = 300;

/// The [files and lines](super::Frames::sources) of the stacks that the page shows. They belong to
/// one thread each, because stacks are compared without them.
#[derive(Clone, Debug, Default)]
pub(super) struct Sources {
    /// In the order of [`Dump::stacks`].
    pub stacks: Vec<Arc<str>>,
    waiter: Arc<str>,
    holder: Arc<str>,
}

impl Sources {
    pub(crate) fn of_worst_lock(dump: &Dump, threads: &[Thread]) -> Self {
        let Some(lock) = dump.contended_locks.first() else { return Self::default() };
        // In JSON, all threads may be on one line.
        let waiter = threads.iter().find(|thread| {
            let frames = thread.stack.frames().take(lock.stack.len());
            thread.line == lock.line && thread.wait.is_some() && frames.eq(&lock.stack)
        });
        let holder = threads.iter().find(|thread| {
            Some(thread.line) == lock.owner_line && Some(&thread.name) == lock.owner.as_ref()
        });
        let [waiter, holder] =
            [waiter, holder].map(|thread| thread.map(|it| it.sources.clone()).unwrap_or_default());
        Self { stacks: Vec::new(), waiter, holder }
    }
}

pub(super) fn list_dumps(analysis: &FileAnalysis) -> Vec<Box<dyn dumps::Dump + '_>> {
    let Report::ThreadDumps(report) = &analysis.report else { return Vec::new() };
    report.dumps.iter().map(|dump| Box::new(dump) as Box<dyn dumps::Dump>).collect()
}

impl dumps::Dump for &Dump {
    fn taken_at(&self) -> Option<Micros> {
        self.taken_at
    }

    fn max_gap_secs(&self) -> i64 {
        180
    }

    fn identify_process(&self) -> (Option<u32>, Option<&str>) {
        (self.broker_id, self.jvm.as_deref())
    }

    fn name_process(&self) -> Option<String> {
        self.broker_id.map(|id| format!("Broker {id}"))
    }

    fn severity(&self) -> (usize, usize) {
        Dump::severity(self)
    }

    fn build_card(&self, evidence: EvidenceId) -> DumpCard {
        let dump = *self;
        DumpCard {
            key: String::new(),
            evidence,
            title: String::new(),
            taken_at: dump.taken_at,
            line: dump.line,
            threads: dump.threads,
            shows_locks: dump.shows_locks,
            lock: dump.contended_locks.first().map(summarize_lock),
            deadlocks: dump.deadlocks.iter().map(|it| it.threads.clone()).collect(),
            warnings: [dump.describe_other_waits(), dump.warnings.clone()].concat(),
        }
    }

    fn build_details(&self, evidence: EvidenceId) -> DumpDetails {
        let (dump, sources) = (*self, &self.sources);
        let lock = dump.contended_locks.first();
        let pools = dump.pools.iter().take(MAX_ROWS).map(|it| PoolRow {
            name: it.name.clone(),
            threads: it.threads,
            waiting: it.waiting,
            running: it.running,
            idle: it.idle,
        });
        let stacks = dump.stacks.iter().zip(&sources.stacks).take(MAX_ROWS);
        DumpDetails {
            key: String::new(),
            evidence,
            waiters: lock.map(|it| MarkedStack {
                caption: format!("{} of {} waiting threads", it.stack_waiters, it.waiters),
                line: it.line,
                frames: format_frames(it.stack.iter().map(String::as_str), &sources.waiter),
                marked: it.stack.iter().position(|frame| Some(frame) == it.frame.as_ref()),
            }),
            holder: lock.and_then(|it| {
                let frames = &it.owner_stack;
                Some(MarkedStack {
                    caption: it.owner.clone()?,
                    line: it.owner_line?,
                    frames: format_frames(frames.iter().map(String::as_str), &sources.holder),
                    marked: frames.iter().position(|frame| Some(frame) == it.owner_frame.as_ref()),
                })
            }),
            prediction: None,
            locks: Series(vec![dump]).list_locks(),
            pools: pools.collect(),
            stacks: stacks.map(|(group, sources)| convert_stack(group, sources)).collect(),
            omitted_stacks: dump.stacks.len().saturating_sub(MAX_ROWS),
        }
    }

    fn match_frames(&self, text: &str) -> (Vec<String>, Vec<String>) {
        Dump::match_frames(self, text)
    }

    fn compare(&self, series: &[&dyn dumps::Dump]) -> Changes {
        let series = Series(downcast(series));
        Changes {
            pools: series.compare_pools(),
            unchanged: series.list_unchanged_threads(),
            finding: series.describe(),
            remark: series.describe_lock_change(),
        }
    }

    fn as_any(&self) -> &dyn Any {
        *self
    }
}

impl From<Activity> for service_types::thread_dumps::Activity {
    fn from(activity: Activity) -> Self {
        match activity {
            Activity::Waiting => Self::Waiting,
            Activity::Running => Self::Running,
            Activity::Idle => Self::Idle,
            Activity::Unknown => Self::Unknown,
        }
    }
}

fn format_frames<'a>(frames: impl Iterator<Item = &'a str>, sources: &str) -> Vec<String> {
    let mut sources = sources.lines();
    let format = |frame| match sources.next().and_then(|source| locate_frame(frame, source)) {
        Some(place) => format!("{} ({place})", shorten_frame(frame)),
        None => shorten_frame(frame).to_owned(),
    };
    frames.take(MAX_FRAMES).map(format).collect()
}

fn convert_stack(group: &StackGroup, sources: &str) -> StackRow {
    StackRow {
        activity: group.activity.into(),
        count: group.threads.len(),
        names: group.threads.iter().take(MAX_NAMES).cloned().collect(),
        line: group.line,
        title: group.frames.find_application_frame().map_or("No stack", shorten_frame).to_owned(),
        frames: format_frames(group.frames.frames(), sources),
    }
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
