//! Reconstructs the state at any past time from an in-memory log.
//!
//! A lookup folds at most [`SNAPSHOT_EVERY`] entries onto the nearest earlier snapshot. Snapshots
//! share their items through `Arc`, so each costs only a few maps of pointers.

use crate::id::AnyId;
use crate::model::state::State;
use crate::replay::apply::{Entry, apply};
use evidence::time::Micros;

/// Number of entries between snapshots.
pub const SNAPSHOT_EVERY: usize = 125;

/// All entries of an incident, with periodic state snapshots.
#[derive(Clone, Debug, Default)]
pub struct ReplayLog {
    entries: Vec<Entry>,
    /// Element `i` is the state after `(i + 1) * SNAPSHOT_EVERY` entries.
    snapshots: Vec<State>,
    last: State,
}

impl ReplayLog {
    /// Appends `entry` if it is next in sequence. Returns `false` for a gap or a duplicate.
    pub fn push(&mut self, entry: Entry) -> bool {
        if entry.seq != self.seq().saturating_add(1) {
            return false;
        }
        apply(&mut self.last, &entry);
        self.entries.push(entry);
        if self.entries.len().is_multiple_of(SNAPSHOT_EVERY) {
            self.snapshots.push(self.last.clone());
        }
        true
    }

    /// The last sequence number, or 0 if the log is empty.
    pub fn seq(&self) -> u64 {
        self.last.seq
    }

    /// The times of the first and last entries.
    pub fn span(&self) -> Option<(Micros, Micros)> {
        Some((self.entries.first()?.at, self.entries.last()?.at))
    }

    /// The sequence number of the last entry recorded at or before `at`, or 0 if there is none.
    pub fn seq_at(&self, at: Micros) -> u64 {
        as_seq(self.entries.partition_point(|entry| entry.at <= at))
    }

    /// Returns the state after entry `seq`.
    pub fn at_seq(&self, seq: u64) -> State {
        let length = as_length(seq).min(self.entries.len());
        let snapshot_count = length / SNAPSHOT_EVERY;
        let mut state = snapshot_count
            .checked_sub(1)
            .and_then(|index| self.snapshots.get(index))
            .cloned()
            .unwrap_or_default();
        for entry in self.between(state.seq, as_seq(length)) {
            apply(&mut state, entry);
        }
        state
    }

    /// Returns the state after all entries recorded at or before `at`.
    pub fn as_of(&self, at: Micros) -> State {
        self.at_seq(self.seq_at(at))
    }

    /// Returns the entries with `after < seq <= upto`.
    pub fn between(&self, after: u64, upto: u64) -> &[Entry] {
        let upto = as_length(upto).min(self.entries.len());
        self.entries.get(as_length(after).min(upto)..upto).unwrap_or_default()
    }

    /// Steps back to the recording time that precedes the latest one at or before `at`.
    pub fn before(&self, at: Micros) -> Option<Micros> {
        let current = self.entry(self.seq_at(at))?.at;
        let earlier = self.entries.partition_point(|entry| entry.at < current);
        self.entry(as_seq(earlier)).map(|entry| entry.at)
    }

    /// Steps forward to the first recording time after `at`.
    pub fn after(&self, at: Micros) -> Option<Micros> {
        self.entry(self.seq_at(at).saturating_add(1)).map(|entry| entry.at)
    }

    fn entry(&self, seq: u64) -> Option<&Entry> {
        self.entries.get(as_length(seq).checked_sub(1)?)
    }
}

fn as_seq(length: usize) -> u64 {
    u64::try_from(length).unwrap_or(u64::MAX)
}

fn as_length(seq: u64) -> usize {
    usize::try_from(seq).unwrap_or(usize::MAX)
}

/// A cached log must be discarded when this count changes.
pub fn redaction_count(state: &State) -> usize {
    state.redactions.len()
}

/// Lists the claims that were active in `then` and are retracted in `now`.
pub fn retracted_since(then: &State, now: &State) -> Vec<AnyId> {
    let retracted = now.fallen.keys().filter(|claim| !then.is_retracted(**claim));
    retracted.filter(|claim| then.claimed_at(**claim).is_some()).copied().collect()
}
