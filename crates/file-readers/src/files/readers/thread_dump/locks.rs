//! Finds contended locks, their holders and deadlocks.

use super::pools::{Pools, name_members};
use super::stack::is_application_frame;
use super::thread::Thread;
use super::{Dump, Stack, ThreadState, shorten_frame};
use crate::input::text::before;
use evidence::display::format_count;
use serde::Serialize;
use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap, HashSet};

const MAX_LOCKS: usize = 200;
const MAX_FRAMES: usize = 200;

#[derive(Clone, Debug, Default, Serialize)]
pub struct ContendedLock {
    /// As printed, without angle brackets.
    pub id: String,
    pub waiters: usize,
    /// The name of the thread that holds it.
    pub owner: Option<String>,
    /// Why there is no `owner`.
    pub owner_note: Option<&'static str>,
    pub class: String,
    /// Where most waiters ask for the lock.
    pub frame: Option<String>,
    /// How many waiters ask for it there.
    pub frame_waiters: usize,
    /// Where the holder took the monitor, or else what it runs under the lock.
    pub owner_frame: Option<String>,
    /// The pool with the most waiters.
    pub pool: String,
    pub pool_waiters: usize,
    pub pool_size: usize,
    pub is_owner_in_pool: bool,
    /// The line of a waiter with `stack`.
    pub line: u32,
    pub owner_line: Option<u32>,
    /// The most common stack of the waiters, innermost frame first.
    pub stack: Vec<String>,
    /// How many waiters have exactly that stack.
    pub stack_waiters: usize,
    pub owner_stack: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Deadlock {
    /// In alphabetical order.
    pub threads: Vec<String>,
    pub reported_by_jvm: bool,
}

impl ContendedLock {
    /// What to call the threads of its pool in a sentence.
    pub(crate) fn name_waiters(&self) -> String {
        name_members(&self.pool)
    }

    pub(super) fn describe(&self, lock: &str) -> String {
        let waiters = match (self.pool_size, self.waiters - self.pool_waiters) {
            (1, _) => format_count(self.waiters, "thread"),
            (size, 0) => format!("{} of {size} {}", self.pool_waiters, self.name_waiters()),
            (size, others) => format!(
                "{} of {size} {} and {}",
                self.pool_waiters,
                self.name_waiters(),
                format_count(others, "other thread")
            ),
        };
        let verb = if self.waiters == 1 { "waits" } else { "wait" };
        let frame =
            self.frame.as_deref().map(shorten_frame).map(|frame| match self.frame_waiters {
                count if count < self.waiters => format!(" ({count} in {frame})"),
                _ => format!(" in {frame}"),
            });
        let place = self
            .owner_frame
            .as_deref()
            .map(|frame| format!(" in {}", shorten_frame(frame)))
            .unwrap_or_default();
        let owner = self.owner.as_ref().map(|owner| format!(", held by {owner}{place}"));
        let work = self.describe_holder().map(|work| format!(" The holder is {work}."));
        format!(
            "{waiters} {verb} for {lock}{}{}.{}",
            frame.unwrap_or_default(),
            owner.unwrap_or_default(),
            work.unwrap_or_default()
        )
    }
}

/// A thread with its position in the dump.
type Indexed<'a> = (usize, &'a Thread);

/// Adds the contended locks and the deadlocks to `dump`.
pub(super) fn analyze(
    threads: &[Thread],
    pools: &Pools,
    lists_synchronizers: bool,
    dump: &mut Dump,
) {
    let mut queues: BTreeMap<&str, Vec<Indexed<'_>>> = BTreeMap::new();
    for (index, thread) in threads.iter().enumerate() {
        if let Some(wait) = &thread.wait {
            queues.entry(&wait.id).or_default().push((index, thread));
        }
    }
    if queues.is_empty() {
        return;
    }
    let holders = Holders::new(threads);
    let mut queues: Vec<_> = queues.into_values().collect();
    queues.sort_by_key(|waiters| Reverse(waiters.len()));
    if queues.len() > MAX_LOCKS {
        dump.warnings
            .push(format!("Only {MAX_LOCKS} of {} contended locks are listed.", queues.len()));
    }
    for mut lock in
        queues.iter().take(MAX_LOCKS).filter_map(|waiters| build_lock(waiters, &holders, pools))
    {
        if lock.owner.is_none() {
            lock.owner_note =
                Some(explain_missing_owner(&lock.class, lists_synchronizers, dump.truncated));
        }
        dump.contended_locks.push(lock);
    }
    let reported: HashSet<&String> = dump.deadlocks.iter().flat_map(|it| &it.threads).collect();
    let mut cycles = find_cycles(threads, &holders);
    cycles.retain(|cycle| !cycle.threads.iter().any(|name| reported.contains(name)));
    dump.deadlocks.extend(cycles);
}

#[derive(Default)]
struct Holders<'a> {
    by_lock: HashMap<&'a str, Indexed<'a>>,
    by_id: HashMap<u64, Indexed<'a>>,
    /// `None` for a name that several threads have.
    by_name: HashMap<&'a str, Option<Indexed<'a>>>,
}

impl<'a> Holders<'a> {
    fn new(threads: &'a [Thread]) -> Self {
        let mut holders = Self::default();
        for (index, thread) in threads.iter().enumerate() {
            holders
                .by_name
                .entry(&thread.name)
                .and_modify(|it| *it = None)
                .or_insert(Some((index, thread)));
            holders.by_id.extend(thread.id.map(|id| (id, (index, thread))));
            for lock in &thread.held {
                let holder = holders.by_lock.entry(&lock.id).or_insert((index, thread));
                // HotSpot may list a monitor as locked by a thread that is still entering it.
                if holder.1.state == ThreadState::Blocked && holder.1.wait.is_none() {
                    *holder = (index, thread);
                }
            }
        }
        holders
    }

    /// The thread that `waiter` waits for.
    fn find(&self, waiter: &Thread) -> Option<Indexed<'a>> {
        let wait = waiter.wait.as_ref()?;
        let named = wait.owner.as_deref().and_then(|name| *self.by_name.get(name)?);
        let named = named.or_else(|| self.by_id.get(&wait.owner_id?).copied());
        named.or_else(|| self.by_lock.get(wait.id.as_str()).copied())
    }
}

fn build_lock(
    waiters: &[Indexed<'_>],
    holders: &Holders<'_>,
    pools: &Pools,
) -> Option<ContendedLock> {
    let ((_, typical), stack_waiters) =
        find_most_common(waiters, |(_, thread)| thread.stack.address())?;
    let ((member, _), pool_waiters) =
        find_most_common(waiters, |(index, _)| pools.find(index).map(|pool| &pool.name))?;
    let (wait, pool) = (typical.wait.as_ref()?, pools.find(member)?);
    let (owner_index, owner) = holders.find(typical).unzip();
    let frame = typical.stack.find_application_frame();
    let list = |thread: &Thread| {
        thread.stack.frames().take(MAX_FRAMES).map(str::to_owned).collect::<Vec<_>>()
    };
    Some(ContendedLock {
        id: wait.id.clone(),
        waiters: waiters.len(),
        owner: owner.map(|owner| owner.name.clone()).or_else(|| wait.owner.clone()),
        owner_note: None,
        class: wait.class.clone(),
        frame: frame.map(str::to_owned),
        frame_waiters: waiters
            .iter()
            .filter(|(_, it)| it.stack.find_application_frame() == frame)
            .count(),
        owner_frame: owner.and_then(|owner| {
            let held = owner.held.iter().find(|lock| lock.id == wait.id);
            let taken_in =
                held.and_then(|lock| lock.frame.clone()).filter(|it| is_application_frame(it));
            taken_in.or_else(|| find_owner_frame(&owner.stack, frame?).map(str::to_owned))
        }),
        pool: pool.name.clone(),
        pool_waiters,
        pool_size: pool.threads,
        is_owner_in_pool: owner_index
            .and_then(|index| pools.find(index))
            .is_some_and(|it| it.name == pool.name),
        line: typical.line,
        owner_line: owner.map(|owner| owner.line),
        stack: list(typical),
        stack_waiters,
        owner_stack: owner.map(list).unwrap_or_default(),
    })
}

/// Returns the first thread with the most common key, and how many have that key.
fn find_most_common<'a, K: Ord>(
    threads: &[Indexed<'a>],
    key: impl Fn(Indexed<'a>) -> K,
) -> Option<(Indexed<'a>, usize)> {
    let mut counts = BTreeMap::new();
    for thread in threads {
        counts.entry(key(*thread)).or_insert((*thread, 0)).1 += 1;
    }
    counts.into_values().max_by_key(|((index, _), count)| (*count, Reverse(*index)))
}

/// The holder's first call out of the class in which the others wait, or else its innermost frame.
fn find_owner_frame<'a>(stack: &'a Stack, waiting_frame: &str) -> Option<&'a str> {
    let class_of =
        |frame: &str| before(frame.rsplit_once('.').map_or(frame, |it| it.0), "$").to_owned();
    let inner: Vec<&str> = stack.frames().take_while(|frame| *frame != waiting_frame).collect();
    let passes_through = inner.len() < stack.frames().count();
    let callee = inner
        .into_iter()
        .rfind(|frame| is_application_frame(frame) && class_of(frame) != class_of(waiting_frame));
    callee.filter(|_| passes_through).or_else(|| stack.find_application_frame())
}

fn explain_missing_owner(
    class: &str,
    lists_synchronizers: bool,
    is_truncated: bool,
) -> &'static str {
    if class.ends_with("Sync") && !lists_synchronizers {
        "Omitted by this format; use jstack -l"
    } else if class.contains("ReadWriteLock") || class.contains("StampedLock") {
        "Not listed; it may be held for reading"
    } else if is_truncated {
        "Not in the truncated dump"
    } else {
        "None listed; it may just have been released"
    }
}

/// Each thread waits for at most one other, so one walk from each finds every cycle.
fn find_cycles(threads: &[Thread], holders: &Holders<'_>) -> Vec<Deadlock> {
    let mut visited = HashSet::new();
    let mut deadlocks = Vec::new();
    // A timed attempt to lock ends by itself.
    let is_stuck = |(_, it): &Indexed<'_>| {
        it.wait.is_some() && !it.is_doubtful && it.state != ThreadState::TimedWaiting
    };
    for start in threads.iter().enumerate().filter(is_stuck) {
        let mut path = Vec::new();
        let mut next = Some(start);
        while let Some((index, thread)) = next.filter(|(index, _)| visited.insert(*index)) {
            path.push((index, thread));
            next = holders.find(thread).filter(is_stuck);
        }
        let cycle = path.iter().skip_while(|(index, _)| next.is_none_or(|(end, _)| end != *index));
        let mut names: Vec<String> = cycle.map(|(_, thread)| thread.name.clone()).collect();
        if names.len() > 1 {
            names.sort();
            deadlocks.push(Deadlock { threads: names, reported_by_jvm: false });
        }
    }
    deadlocks
}
