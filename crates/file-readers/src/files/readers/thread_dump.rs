//! JVM thread dumps: contended locks, deadlocks, pools and stacks.

mod borrowers;
mod collector;
mod holder;
mod json;
mod locks;
mod output;
mod page;
mod pools;
mod series;
mod stack;
mod syntax;
mod text;
mod thread;

pub use locks::{ContendedLock, Deadlock};
pub use pools::{Pool, StackGroup};
pub use series::Series;
pub use stack::Stack;
pub(crate) use stack::shorten_frame;
pub(super) use stack::{Frames, is_application_frame, locate_frame};
pub(super) use syntax::is_bare_frame;
pub use thread::{Activity, ThreadState};

use super::Reader;
use crate::files::report::{Content, Present, Report, Section, row};
use crate::input::{Input, Sample};
use collector::Collector;
use evidence::display::format_count;
use evidence::time::Micros;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::io;

pub(crate) const TITLE: &str = "Full thread dump";
const MAX_DESCRIBED: usize = 3;
pub(crate) const OUTSIDE_DUMP: &str = "outside a thread dump";

#[derive(Clone, Debug, Default, Serialize)]
pub struct ThreadDumps {
    /// In the order of the file.
    #[serde(serialize_with = "output::serialize_dumps")]
    pub dumps: Vec<Dump>,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Dump {
    /// Where it starts in the file.
    pub line: u32,
    #[serde(serialize_with = "crate::input::time::serialize")]
    pub taken_at: Option<Micros>,
    pub jvm: Option<String>,
    /// The node ID in the names of Kafka's network threads.
    pub broker_id: Option<u32>,
    /// Java threads.
    pub threads: usize,
    /// Internal threads of the JVM, such as the garbage collector's.
    pub vm_threads: usize,
    pub states: BTreeMap<ThreadState, usize>,
    pub truncated: bool,
    pub headers_only: bool,
    /// If not, an empty `contended_locks` proves nothing.
    pub shows_locks: bool,
    pub warnings: Vec<String>,
    /// The lock with the most waiters comes first.
    #[serde(serialize_with = "output::serialize_locks")]
    pub contended_locks: Vec<ContendedLock>,
    pub deadlocks: Vec<Deadlock>,
    pub pools: Vec<Pool>,
    /// Threads with identical stacks: waiting ones first, then by size.
    #[serde(serialize_with = "output::serialize_stacks")]
    pub stacks: Vec<StackGroup>,
    #[serde(skip)]
    sources: page::Sources,
}

pub(crate) const READER: Reader = Reader {
    list_dumps: Some(page::list_dumps),
    ..Reader::new("thread-dump", "Thread dump", detect, read)
};

fn detect(sample: &Sample<'_>) -> bool {
    json::detect(sample.text) || text::detect(sample.contents())
}

fn read(input: &mut Input<'_>) -> io::Result<Option<Content>> {
    let mut collector = Collector::default();
    if input.peek().contains("Unknown diagnostic command") {
        input.warn("jcmd reported an unknown command. Before JDK 21, use Thread.print -l.");
    }
    if json::detect(input.peek()) {
        let text = input.read_document()?;
        json::read(&text, &input.times, &mut collector);
        for (number, _) in (1..).zip(text.lines()).filter(|(_, line)| json::is_outside(line)) {
            input.skipped.add(number, OUTSIDE_DUMP);
        }
    } else {
        let mut parser = text::Parser::new(&mut collector);
        input.read_lines(|line| parser.read_line(line))?;
        parser.finish_dump();
    }
    let (dumps, warnings) = collector.finish();
    input.warnings.extend(warnings);
    Ok((!dumps.is_empty()).then(|| Report::ThreadDumps(ThreadDumps { dumps }).into()))
}

impl Dump {
    /// Orders dumps by deadlocks, then by the waiters of their worst lock.
    pub fn severity(&self) -> (usize, usize) {
        (self.deadlocks.len(), self.contended_locks.first().map_or(0, |lock| lock.waiters))
    }

    /// Splits the `Class.method` names in `text` into those that a busy thread or a lock holder is
    /// in, and the rest.
    pub fn match_frames(&self, text: &str) -> (Vec<String>, Vec<String>) {
        let busy = self.stacks.iter().filter(|group| group.activity != Activity::Idle);
        let of_locks =
            self.contended_locks.iter().flat_map(|it| it.stack.iter().chain(&it.owner_stack));
        let frames =
            busy.flat_map(|group| group.frames.frames()).chain(of_locks.map(String::as_str));
        let present: BTreeSet<&str> = frames.map(shorten_frame).collect();
        stack::find_frame_names(text)
            .into_iter()
            .map(str::to_owned)
            .partition(|name| present.contains(name.as_str()))
    }

    /// What a figure for the worst lock leaves out: more locks that its thread pool waits for, and
    /// threads that wait to borrow from a connection or object pool.
    pub(crate) fn describe_other_waits(&self) -> Vec<String> {
        self.describe_lock_total().into_iter().chain(self.describe_pool_waits()).collect()
    }

    fn describe_pool_waits(&self) -> Vec<String> {
        borrowers::list_waits(self).iter().take(MAX_DESCRIBED).map(|it| it.describe()).collect()
    }

    fn count_borrowers(&self) -> usize {
        borrowers::list_waits(self).iter().map(|it| it.waiters).sum()
    }

    /// The locks for which mainly the threads of `pool` wait, worst first.
    fn list_locks_of(&self, pool: &str) -> Vec<&ContendedLock> {
        self.contended_locks.iter().filter(|lock| lock.pool == pool).collect()
    }

    /// `None` unless the thread pool of the worst lock waits for several locks.
    fn describe_lock_total(&self) -> Option<String> {
        let worst = self.contended_locks.first()?;
        let locks = self.list_locks_of(&worst.pool);
        let waiters: usize = locks.iter().map(|lock| lock.pool_waiters).sum();
        let (size, members, count) = (worst.pool_size, worst.name_waiters(), locks.len());
        (count > 1).then(|| format!("{waiters} of {size} {members} wait for {count} locks."))
    }

    /// The worst lock, and the next one if the same thread pool or several threads wait for it.
    fn describe_locks(&self, worst: &ContendedLock) -> String {
        let mut others = self.contended_locks.iter().skip(1);
        let next = others.find(|lock| lock.pool == worst.pool || lock.waiters > 1);
        let sentences = [
            self.describe_lock_total(),
            Some(worst.describe("one lock")),
            next.map(|lock| lock.describe("another lock")),
        ];
        sentences.into_iter().flatten().collect::<Vec<_>>().join(" ")
    }

    /// States the deadlock and the waits for locks, pools and full queues, or that there are none.
    pub fn describe(&self) -> String {
        let deadlock = self
            .deadlocks
            .first()
            .map(|it| format!("Deadlock between {}.", it.threads.join(" and ")));
        let lock = match self.contended_locks.first() {
            Some(lock) => self.describe_locks(lock),
            None if !self.shows_locks => "This dump cannot show lock contention.".to_owned(),
            None if self.truncated => "No contended locks in the part that is present.".to_owned(),
            None => "No contended locks.".to_owned(),
        };
        let queues = self.pools.iter().filter(|pool| pool.on_full_queue > 0).take(MAX_DESCRIBED);
        let queues = queues.map(|it| {
            format!(
                "Blocked on a full queue: {} of {} {}.",
                it.on_full_queue,
                it.threads,
                pools::name_members(&it.name)
            )
        });
        let mut waits = self.describe_pool_waits();
        let is_lock_worse = self.severity().1 >= self.count_borrowers();
        waits.insert(if is_lock_worse { 0 } else { waits.len() }, lock);
        deadlock.into_iter().chain(waits).chain(queues).collect::<Vec<_>>().join(" ")
    }
}

impl Present for ThreadDumps {
    fn summarize(&self) -> String {
        match self.dumps.as_slice() {
            [dump] => format!("{}. {}", format_count(dump.threads, "thread"), dump.describe()),
            dumps => Series(dumps.iter().collect()).describe(),
        }
    }

    fn last_time(&self) -> Option<Micros> {
        self.dumps.last()?.taken_at
    }

    fn build_sections(&self) -> Vec<Section<'_>> {
        let series = Series(self.dumps.iter().collect());
        let pools = (1_usize..).zip(&self.dumps).flat_map(|(number, dump)| {
            let number = (self.dumps.len() > 1).then_some(number);
            dump.pools
                .iter()
                .map(move |it| row![number, it.name, it.threads, it.waiting, it.running, it.idle])
        });
        vec![
            Section::from_table("Contended locks", series.list_locks()),
            Section::table(
                "Thread pools",
                ["Dump", "Pool", "Threads", "Waiting", "Running", "Idle"],
                pools,
            ),
        ]
    }
}
