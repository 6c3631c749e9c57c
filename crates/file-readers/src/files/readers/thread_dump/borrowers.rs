//! Threads that wait to borrow a connection or another object from a pool.
//!
//! They park like idle workers, so only the frames below the wait tell them apart. Pools are
//! recognized by the way libraries name them, not by a list of libraries.

use super::pools::{name_members, name_pool};
use super::stack::{is_library_frame, is_wait_frame};
use super::{Activity, Dump, shorten_frame};
use crate::input::text::{contains_any, starts_with_any};
use evidence::display::format_count;
use serde::Serialize;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// How many frames outside the JDK may lead from the wait to the pool, through its own queues.
const MAX_DEPTH: usize = 4;
/// How many frames outside the JDK are searched for what the pool holds.
const CONTEXT_DEPTH: usize = 8;

/// The threads of one thread pool that wait in the same borrowing method.
#[derive(Serialize)]
pub(super) struct PoolWait<'a> {
    /// `a connection` or `an object`.
    waits_for: &'static str,
    frame: &'a str,
    pub waiters: usize,
    thread_pool: String,
    thread_pool_size: usize,
    line: u32,
}

impl PoolWait<'_> {
    pub fn describe(&self) -> String {
        let threads = match self.thread_pool_size {
            ..=1 => format_count(self.waiters, "thread"),
            size => format!("{} of {size} {}", self.waiters, name_members(&self.thread_pool)),
        };
        let verb = if self.waiters == 1 { "waits" } else { "wait" };
        let frame = shorten_frame(self.frame);
        format!("{threads} {verb} for {} from a pool in {frame}.", self.waits_for)
    }
}

/// The largest group comes first.
pub(super) fn list_waits(dump: &Dump) -> Vec<PoolWait<'_>> {
    let sizes: BTreeMap<&str, usize> =
        dump.pools.iter().map(|pool| (pool.name.as_str(), pool.threads)).collect();
    let mut waits = BTreeMap::new();
    for group in dump.stacks.iter().filter(|group| group.activity == Activity::Waiting) {
        let Some(frame) = find_borrow_frame(group.frames.frames()) else { continue };
        let mut context =
            group.frames.frames().filter(|it| !is_library_frame(it)).take(CONTEXT_DEPTH);
        let is_connection = context
            .any(|it| contains_any(it, &["Conn", "DataSource", "jdbc", "Jedis", "redis", "mongo"]));
        for name in &group.threads {
            let pool = name_pool(name);
            let size = sizes.get(pool.as_str()).copied().unwrap_or(1);
            // Threads that belong to no pool are counted together.
            let thread_pool = if size > 1 { pool } else { String::new() };
            let wait = waits.entry((frame, thread_pool.clone())).or_insert(PoolWait {
                waits_for: if is_connection { "a connection" } else { "an object" },
                frame,
                waiters: 0,
                thread_pool,
                thread_pool_size: size,
                line: group.line,
            });
            wait.waiters += 1;
        }
    }
    let mut waits: Vec<_> = waits.into_values().collect();
    waits.sort_by_key(|wait| Reverse(wait.waiters));
    waits
}

/// The pool's method in which a thread waits. `frames` starts with the innermost.
pub(super) fn find_borrow_frame<'a>(frames: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    let mut frames = frames.peekable();
    frames.peek().filter(|top| is_wait_frame(top))?;
    while let Some(frame) = frames.next_if(|frame| is_library_frame(frame)) {
        if contains_any(frame, &["Lock.lock", "Lock.tryLock", "Socket", "Executor.getTask"]) {
            return None;
        }
    }
    let callers = frames.filter(|frame| !is_library_frame(frame)).take(MAX_DEPTH);
    let mut callers = callers.take_while(|frame| !is_worker_frame(frame));
    callers.find(|frame| is_borrow_frame(frame))
}

/// Whether the frame belongs to a pool of threads, or waits for something to do.
fn is_worker_frame(frame: &str) -> bool {
    const CLASSES: &[&str] =
        &["ThreadPool", "Worker", "WorkPool", "Executor", "ForkJoin", "Task", "Job", "Scheduler"];
    const METHODS: &[&str] = &["Task", "Job", "Work", "Message", "Event", "Runnable"];
    let (class, method) = shorten_frame(frame).split_once('.').unwrap_or_default();
    contains_any(class, CLASSES) || contains_any(method, METHODS)
}

fn is_borrow_frame(frame: &str) -> bool {
    const ENDINGS: &[&str] = &[
        "Pool",
        "PoolImpl",
        "PoolBase",
        "PoolManager",
        "DataSource",
        "ConnectionManager",
        "ConnectionProvider",
    ];
    const VERBS: &[&str] = &[
        "acquire",
        "allocate",
        "awaitAvailable",
        "borrow",
        "checkOut",
        "checkout",
        "claim",
        "doAcquire",
        "doGet",
        "get",
        "lease",
        "obtain",
        "poll",
        "pop",
        "rent",
        "reserve",
        "take",
        "waitAvailable",
        "waitForAvailable",
        "waitForConnection",
        "waitForFree",
    ];
    let (class, method) = shorten_frame(frame).split_once('.').unwrap_or_default();
    // A pool may be a nested class, or have some.
    let mut names = class.split('$').map(|it| it.trim_end_matches(|ch: char| ch.is_ascii_digit()));
    let is_pool = names.any(|name| ENDINGS.iter().any(|ending| name.ends_with(ending)))
        || contains_any(class, &["ConnPool", "ConnectionPool", "ObjectPool", "Pooling"])
        || frame.contains(".pool.") && !contains_any(class, &["Queue", "Deque", "Future"]);
    is_pool && starts_with_any(method, VERBS)
}
