//! Groups threads by pool and by stack.

use super::thread::Thread;
use super::{Activity, Stack, ThreadState};
use crate::input::text::{after, before};
use serde::Serialize;
use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;

const HANDLERS: &str = "Request handlers";
const CONTROLLER_HANDLERS: &str = "Controller handlers";
const NETWORK_THREAD: &str = "kafka-network-thread-";

/// Threads whose names differ only in their last number.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Pool {
    pub name: String,
    pub threads: usize,
    pub waiting: usize,
    pub running: usize,
    pub idle: usize,
    /// The waiting threads that cannot add to a queue.
    pub on_full_queue: usize,
    pub states: BTreeMap<ThreadState, usize>,
}

#[derive(Clone, Debug, Serialize)]
pub struct StackGroup {
    pub activity: Activity,
    /// The line of the first thread.
    pub line: u32,
    pub threads: Vec<String>,
    pub frames: Stack,
}

#[derive(Default)]
pub(super) struct Pools {
    pools: Vec<Pool>,
    /// The index of each thread's pool.
    by_thread: Vec<usize>,
}

impl Pools {
    pub fn find(&self, thread: usize) -> Option<&Pool> {
        self.pools.get(*self.by_thread.get(thread)?)
    }

    pub(crate) fn into_sorted(mut self) -> Vec<Pool> {
        self.pools.sort_by_key(|pool| {
            Reverse((pool.waiting, pool.name == HANDLERS, pool.running, pool.threads))
        });
        self.pools
    }
}

impl Pool {
    fn add(&mut self, thread: &Thread) {
        self.threads += 1;
        self.waiting += usize::from(thread.activity == Activity::Waiting);
        self.running += usize::from(thread.activity == Activity::Running);
        self.idle += usize::from(thread.activity == Activity::Idle);
        self.on_full_queue += usize::from(thread.is_on_full_queue);
        *self.states.entry(thread.state).or_default() += 1;
    }
}

pub(super) fn assign(threads: &[Thread]) -> Pools {
    let controllers = find_controller_handlers(threads);
    let mut result = Pools::default();
    let mut indexes = HashMap::with_capacity(threads.len().min(128));
    for (position, thread) in threads.iter().enumerate() {
        let name = if controllers.contains(&position) {
            CONTROLLER_HANDLERS.to_owned()
        } else {
            name_pool(&thread.name)
        };
        let index = *indexes.entry(name).or_insert_with_key(|name| {
            result.pools.push(Pool { name: name.clone(), ..Pool::default() });
            result.pools.len() - 1
        });
        result.by_thread.push(index);
        if let Some(pool) = result.pools.get_mut(index) {
            pool.add(thread);
        }
    }
    result
}

fn is_handler(name: &str) -> bool {
    name.contains("kafka-request-handler-")
}

/// A node that is both broker and controller has two pools with the same thread names. The
/// controller starts first, so its pool ends where a name repeats.
fn find_controller_handlers(threads: &[Thread]) -> HashSet<usize> {
    let mut handlers: Vec<_> =
        threads.iter().enumerate().filter(|(_, it)| is_handler(&it.name)).collect();
    handlers.sort_by_key(|(_, thread)| thread.id);
    let mut names = HashSet::new();
    let repeat = handlers.iter().position(|(_, thread)| !names.insert(&thread.name));
    let (first, second) = handlers.split_at(repeat.unwrap_or(0));
    let is_broker_first = first.iter().any(|(_, thread)| thread.stack.0.contains(".KafkaApis."));
    let controllers = if is_broker_first { second } else { first };
    controllers.iter().map(|(position, _)| *position).collect()
}

pub(super) fn name_pool(thread: &str) -> String {
    let is_digit = |ch: char| ch.is_ascii_digit();
    if is_handler(thread) {
        return if thread.starts_with("control") { CONTROLLER_HANDLERS } else { HANDLERS }
            .to_owned();
    }
    // The name continues with `2-ListenerName(CLIENT)-SSL-3`, or `2-CLIENT-SSL-3`.
    if let Some(listener) =
        after(thread, NETWORK_THREAD).and_then(|rest| after(rest, "-")?.rsplitn(3, '-').nth(2))
    {
        return format!(
            "Network: {}",
            listener.trim_start_matches("ListenerName(").trim_end_matches(')')
        );
    }
    // IntelliJ appends an object ID.
    let thread = thread.trim_end_matches(is_digit).strip_suffix('@').unwrap_or(thread);
    match thread.rsplit_once(is_digit) {
        Some((start, end)) => format!("{}*{end}", start.trim_end_matches(is_digit)),
        None if thread.is_empty() => "(unnamed)".to_owned(),
        None => thread.to_owned(),
    }
}

/// What to call the threads of a pool in a sentence.
pub(super) fn name_members(pool: &str) -> String {
    match (pool, pool.strip_prefix("Network: ")) {
        (HANDLERS | CONTROLLER_HANDLERS, _) => pool.to_lowercase(),
        // `jstack -F` prints numbers instead of names.
        ("Thread *", _) => "threads".to_owned(),
        (_, Some(listener)) => format!("{listener} network threads"),
        _ => format!("{} threads", pool.trim_end_matches(['*', '-', '#', ' '])),
    }
}

pub(super) fn find_broker_id(threads: &[Thread]) -> Option<u32> {
    threads.iter().find_map(|thread| before(after(&thread.name, NETWORK_THREAD)?, "-").parse().ok())
}

/// Also returns the sources of each group's first thread.
pub(super) fn group_stacks(threads: Vec<Thread>) -> (Vec<StackGroup>, Vec<Arc<str>>) {
    let mut groups = HashMap::new();
    for (position, thread) in threads.into_iter().enumerate() {
        let Thread { name, line, stack, sources, activity, .. } = thread;
        let entry = groups.entry((stack.address(), activity));
        let (_, group, _) = entry.or_insert((
            position,
            StackGroup { activity, line, threads: Vec::new(), frames: stack },
            sources,
        ));
        group.threads.push(name);
    }
    let mut groups: Vec<_> = groups.into_values().collect();
    groups.sort_by_key(|(position, group, _)| {
        (group.activity, Reverse(group.threads.len()), *position)
    });
    groups.into_iter().map(|(_, group, sources)| (group, sources)).unzip()
}
