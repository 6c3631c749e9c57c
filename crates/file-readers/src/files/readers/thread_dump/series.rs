//! Compares dumps of one process.

use super::{Activity, ContendedLock, Dump, Stack, StackGroup, shorten_frame};
use crate::files::report::{build_table, row};
use evidence::display::format_count;
use evidence::reading::{Cell, Column, ColumnRole, Table};
use std::collections::{BTreeSet, HashSet};

const MAX_LISTED_COUNTS: usize = 12;
const MAX_ROWS: usize = 100;

/// Dumps in time order.
pub struct Series<'a>(pub Vec<&'a Dump>);

impl Series<'_> {
    /// States what the dumps show for the pool with the worst lock.
    pub fn describe(&self) -> String {
        let Some(worst) = self.0.iter().rev().max_by_key(|dump| rank(dump)) else {
            return "No thread dumps.".to_owned();
        };
        let origin = worst.broker_id.map(|id| format!(" of broker {id}")).unwrap_or_default();
        let subject = format!("{}{origin}", format_count(self.0.len(), "thread dump"));
        let is_complete = self.0.iter().all(|dump| dump.shows_locks && !dump.truncated);
        let result = match worst.contended_locks.first() {
            _ if self.0.len() == 1 => worst.describe(),
            _ if worst.count_borrowers() > 0 => {
                let count = self.0.iter().filter(|dump| dump.count_borrowers() > 0).count();
                let waits = format!("{subject}, {count} with threads that wait for a pool");
                return format!("{waits}. In the worst: {}", worst.describe());
            }
            Some(lock) if is_complete && worst.deadlocks.is_empty() && lock.pool_size > 1 => {
                self.describe_waiters(lock)
            }
            None if is_complete && worst.deadlocks.is_empty() => worst.describe(),
            _ => return format!("In one of {subject}: {}", worst.describe()),
        };
        format!("{subject}: {result}")
    }

    fn describe_waiters(&self, worst: &ContendedLock) -> String {
        let locks: Vec<_> = self.0.iter().map(|dump| dump.list_locks_of(&worst.pool)).collect();
        let totals =
            locks.iter().map(|locks| locks.iter().map(|it| it.pool_waiters).sum::<usize>());
        let counts: Vec<_> = totals.clone().map(|total| total.to_string()).collect();
        let counts = match counts.split_last() {
            Some((last, others)) if counts.len() <= MAX_LISTED_COUNTS => {
                format!("{} and {last}", others.join(", "))
            }
            _ => format!("up to {}", totals.max().unwrap_or_default()),
        };
        // A frame is named only if it applies to every dump.
        let found = || locks.iter().flatten();
        let frame = if found().all(|it| it.frame == worst.frame && it.frame_waiters == it.waiters) {
            worst.frame.as_deref().map(|frame| format!(" in {}", shorten_frame(frame)))
        } else if found().all(|it| it.owner_frame == worst.owner_frame) {
            worst.owner_frame.as_deref().map(|frame| format!(", held in {}", shorten_frame(frame)))
        } else {
            None
        };
        let target = match locks.iter().map(Vec::len).max() {
            Some(most @ 2..) => format!("up to {most} locks"),
            _ => "one lock".to_owned(),
        };
        let work = worst.describe_holder().map(|it| format!(" In the worst, the holder is {it}."));
        format!(
            "{counts} of {} {} wait for {target}{}.{}",
            worst.pool_size,
            worst.name_waiters(),
            frame.unwrap_or_default(),
            work.unwrap_or_default()
        )
    }

    /// Whether the worst lock stays the same, if every dump has one.
    pub(crate) fn describe_lock_change(&self) -> Option<&'static str> {
        let ids: Option<BTreeSet<_>> =
            self.0.iter().map(|dump| Some(&dump.contended_locks.first()?.id)).collect();
        match (ids?.len(), self.0.len()) {
            (_, ..=1) => None,
            (1, _) => Some("the same lock in each"),
            (distinct, all) => (distinct == all).then_some("a different lock ID in each"),
        }
    }

    pub fn list_locks(&self) -> Table {
        let rows = (1_usize..).zip(&self.0).flat_map(|(number, dump)| {
            let number = (self.0.len() > 1).then_some(number);
            dump.contended_locks.iter().map(move |it| {
                let (holder, frame) =
                    (it.owner.as_deref().or(it.owner_note), it.frame.as_deref().map(shorten_frame));
                row![number, it.id, it.waiters, frame, holder, it.line]
            })
        });
        build_table(["Dump", "Lock", "Waiters", "Waiting in", "Holder", "Line"], rows)
    }

    /// One row for each pool that has waiting threads or that differs between the dumps.
    pub(crate) fn compare_pools(&self) -> Table {
        let mut seen = HashSet::new();
        let pools = self.0.iter().flat_map(|dump| dump.pools.iter().take(MAX_ROWS));
        let rows = pools.filter(|pool| seen.insert(pool.name.as_str())).filter_map(|pool| {
            let cells: Vec<Cell> =
                self.0.iter().map(|dump| describe_pool(dump, &pool.name)).collect();
            let is_notable =
                pool.waiting > 0 || cells.iter().any(|cell| Some(cell) != cells.first());
            is_notable.then(|| [vec![Cell::Text(pool.name.clone())], cells].concat())
        });
        let names = ["Pool".to_owned()]
            .into_iter()
            .chain((1..=self.0.len()).map(|number| format!("Dump {number}")));
        Table {
            columns: names.map(|name| Column::new(name, ColumnRole::Key)).collect(),
            rows: rows.collect(),
            total: None,
        }
    }

    /// The waiting and running threads whose stack is the same in every dump.
    pub(crate) fn list_unchanged_threads(&self) -> Table {
        let all: Vec<HashSet<(&String, &Stack)>> = self
            .0
            .iter()
            .map(|dump| {
                list_busy(dump)
                    .flat_map(|group| group.threads.iter().map(|name| (name, &group.frames)))
                    .collect()
            })
            .collect();
        let rows = self.0.iter().take(1).flat_map(|dump| list_busy(dump)).filter_map(|group| {
            let mut names = group
                .threads
                .iter()
                .filter(|name| all.iter().all(|it| it.contains(&(*name, &group.frames))));
            let example = names.next()?;
            let activity = if group.activity == Activity::Waiting { "Waiting" } else { "Running" };
            Some(row![
                shorten_frame(group.frames.find_application_frame()?),
                activity,
                1 + names.count(),
                *example
            ])
        });
        build_table(["Frame", "State", "Threads", "Example"], rows.take(MAX_ROWS))
    }
}

/// Like [`Dump::severity`], but threads that wait for a pool count too.
fn rank(dump: &Dump) -> (usize, usize) {
    let (deadlocks, waiters) = dump.severity();
    (deadlocks, waiters.max(dump.count_borrowers()))
}

fn list_busy(dump: &Dump) -> impl Iterator<Item = &StackGroup> {
    dump.stacks.iter().filter(|group| group.activity <= Activity::Running)
}

fn describe_pool(dump: &Dump, name: &str) -> Cell {
    let Some(pool) = dump.pools.iter().find(|pool| pool.name == name) else { return Cell::None };
    let unknown = pool.threads - pool.waiting - pool.running - pool.idle;
    let counts = [
        (pool.waiting, "waiting"),
        (pool.running, "running"),
        (pool.idle, "idle"),
        (unknown, "unknown"),
    ];
    let parts = counts
        .iter()
        .filter(|(count, _)| *count > 0)
        .map(|(count, label)| format!("{count} {label}"));
    Cell::Text(parts.collect::<Vec<_>>().join(", "))
}
