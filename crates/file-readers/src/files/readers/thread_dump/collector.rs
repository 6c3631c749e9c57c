//! Gathers threads into dumps, and analyzes each dump when it ends, within a memory budget.

use super::page::Sources;
use super::thread::{Call, Thread};
use super::{Activity, Dump, Frames, Stack, ThreadState, locks, pools};
use evidence::display::format_count;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

/// The estimated size of the distinct stacks, the finished dumps and the current threads.
const MAX_BYTES: usize = 96 * 1024 * 1024;
/// The estimated size of a thread, pool, lock or dump without its texts.
const ITEM_BYTES: usize = 400;
/// Later dumps keep their locks, but not their pools and stacks.
const MAX_DETAILED_DUMPS: usize = 100;
const MAX_WARNINGS: usize = 10;

/// The dump that is being read.
#[derive(Default)]
pub(super) struct Draft {
    pub dump: Dump,
    pub threads: Vec<Thread>,
    /// Whether the holders of `java.util.concurrent` locks are printed.
    pub lists_synchronizers: bool,
    pub cut_stacks: usize,
    /// Whether the format never names the lock that a thread waits for.
    pub omits_waits: bool,
    names_locks: bool,
    bytes: usize,
}

#[derive(Default)]
pub(super) struct Collector {
    pub current: Draft,
    dumps: Vec<Dump>,
    stacks: HashMap<Arc<str>, Call>,
    source_lists: HashSet<Arc<str>>,
    kept_bytes: usize,
    dropped_threads: usize,
}

impl Collector {
    pub fn is_full(&self) -> bool {
        self.kept_bytes + self.current.bytes > MAX_BYTES
    }

    pub(crate) fn add_thread(&mut self, mut thread: Thread, frames: &Frames) {
        if self.is_full() {
            self.dropped_threads += 1;
            self.current.dump.truncated = true;
            return;
        }
        let (stack, call) = self.intern(&frames.names);
        thread.sources = self.intern_sources(&frames.sources);
        self.current.names_locks |= thread.wait.is_some() || !thread.held.is_empty();
        self.current.bytes += ITEM_BYTES * (1 + thread.held.len()) + thread.name.len();
        thread.stack = stack;
        thread.classify(call);
        self.current.threads.push(thread);
    }

    fn intern(&mut self, frames: &str) -> (Stack, Call) {
        if let Some((known, call)) = self.stacks.get_key_value(frames) {
            return (Stack(known.clone()), *call);
        }
        let stack = Stack(frames.into());
        let call = Call::identify(&stack);
        self.stacks.insert(stack.0.clone(), call);
        self.kept_bytes += frames.len();
        (stack, call)
    }

    fn intern_sources(&mut self, sources: &str) -> Arc<str> {
        if let Some(known) = self.source_lists.get(sources) {
            return known.clone();
        }
        let shared = Arc::<str>::from(sources);
        self.source_lists.insert(shared.clone());
        self.kept_bytes += sources.len();
        shared
    }

    pub(crate) fn finish_dump(&mut self) {
        let draft = std::mem::take(&mut self.current);
        let is_reportable = draft.dump.truncated || !draft.dump.deadlocks.is_empty();
        if draft.threads.is_empty() && (!is_reportable || self.is_full()) {
            return;
        }
        let is_detailed = self.dumps.len() < MAX_DETAILED_DUMPS;
        let detail_bytes = if is_detailed { draft.bytes } else { 0 };
        let dump = draft.analyze(is_detailed);
        let locks = dump
            .contended_locks
            .iter()
            .map(|it| ITEM_BYTES + measure(&it.stack) + measure(&it.owner_stack));
        let deadlocks = dump.deadlocks.iter().map(|it| ITEM_BYTES + measure(&it.threads));
        self.kept_bytes += 4 * ITEM_BYTES + detail_bytes + locks.chain(deadlocks).sum::<usize>();
        self.dumps.push(dump);
    }

    /// Returns the dumps, and the warnings for the whole file.
    pub fn finish(self) -> (Vec<Dump>, Vec<String>) {
        let is_single = self.dumps.len() == 1;
        let of_dumps = (1..).zip(&self.dumps).flat_map(|(number, dump)| {
            dump.warnings.iter().map(move |text| {
                if is_single { text.clone() } else { format!("Dump {number}: {text}") }
            })
        });
        let mut warnings: Vec<String> = of_dumps.take(MAX_WARNINGS).collect();
        if self.dumps.len() > MAX_DETAILED_DUMPS {
            warnings.push(format!(
                "Pools and stacks are listed only for the first {MAX_DETAILED_DUMPS} dumps."
            ));
        }
        if self.dropped_threads > 0 {
            warnings.push(format!(
                "The memory limit left {} unread. Split the file.",
                format_count(self.dropped_threads, "thread")
            ));
        }
        (self.dumps, warnings)
    }
}

fn measure(texts: &[String]) -> usize {
    texts.iter().map(|text| size_of::<String>() + text.len()).sum()
}

impl Draft {
    fn analyze(mut self, is_detailed: bool) -> Dump {
        self.assess_coverage();
        let Self { mut dump, threads, lists_synchronizers, .. } = self;
        let pools = pools::assign(&threads);
        locks::analyze(&threads, &pools, lists_synchronizers, &mut dump);
        dump.broker_id = pools::find_broker_id(&threads);
        dump.sources = Sources::of_worst_lock(&dump, &threads);
        if is_detailed {
            dump.pools = pools.into_sorted();
            (dump.stacks, dump.sources.stacks) = pools::group_stacks(threads);
        }
        dump
    }

    fn assess_coverage(&mut self) {
        let Self { dump, threads, .. } = self;
        dump.threads = threads.len();
        dump.headers_only = threads.iter().all(|thread| thread.stack.0.is_empty());
        for thread in threads.iter_mut() {
            *dump.states.entry(thread.state).or_default() += 1;
            if dump.headers_only && thread.activity == Activity::Idle {
                thread.activity = Activity::Unknown;
            }
        }
        let is_clear =
            |it: &Thread| it.state != ThreadState::Unknown && it.activity != Activity::Waiting;
        dump.shows_locks = self.names_locks || !dump.headers_only && threads.iter().all(is_clear);
        dump.shows_locks &= !self.omits_waits;
        let doubtful = threads.iter().filter(|thread| thread.is_doubtful).count();
        let warnings = [
            dump.truncated.then(|| {
                "The dump is truncated, so threads and lock holders may be missing.".to_owned()
            }),
            dump.headers_only.then(|| "The dump has headers only, without stacks.".to_owned()),
            (!dump.shows_locks && !dump.headers_only).then(|| {
                "This format omits locks and their holders. Use jcmd PID Thread.print -l."
                    .to_owned()
            }),
            (self.cut_stacks > 0).then(|| {
                format!(
                    "The tool cut off {}; JMX prints only 8 frames.",
                    format_count(self.cut_stacks, "stack")
                )
            }),
            (doubtful > 0).then(|| {
                format!(
                    "The dump is damaged: other output is mixed into {}.",
                    format_count(doubtful, "thread")
                )
            }),
        ];
        dump.warnings = warnings.into_iter().flatten().collect();
    }
}
