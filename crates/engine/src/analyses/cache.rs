//! Keeps the last values that analyses computed, for the requests that follow a page.

use analysis::registry::Shared;
use ledger::id::LedgerId;
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::OnceCell;

const MAX_VALUES: usize = 8;

/// A ledger, its sequence number and the analysis's own key.
type Key = (LedgerId, u64, String);
/// Empty until the value is built. Concurrent requests wait for it.
type Slot = Arc<OnceCell<Shared>>;

#[derive(Default)]
pub(crate) struct ResultCache(Mutex<Slots>);

#[derive(Default)]
struct Slots {
    /// Oldest first.
    slots: VecDeque<(Key, Slot)>,
    /// How often the cache has been cleared.
    generation: u64,
}

impl ResultCache {
    fn cache(&self) -> MutexGuard<'_, Slots> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn slot(&self, key: Key) -> Slot {
        let mut cache = self.cache();
        if let Some((_, slot)) = cache.slots.iter().find(|(other, _)| *other == key) {
            return slot.clone();
        }
        if cache.slots.len() == MAX_VALUES {
            cache.slots.pop_front();
        }
        let slot = Slot::default();
        cache.slots.push_back((key, slot.clone()));
        slot
    }

    /// Read before building a value, so that [`Self::insert`] can detect a redaction in between.
    pub(super) fn generation(&self) -> u64 {
        self.cache().generation
    }

    /// Caches a value unless the cache was cleared while it was built: it may contain redacted text.
    pub(super) fn insert(&self, generation: u64, key: Key, value: Shared) {
        // The order matters: a slot cleared after this point can no longer be found.
        let slot = self.slot(key);
        if self.generation() == generation {
            // The same value may be there already.
            let _ = slot.set(value);
        }
    }

    /// Must be called after a redaction, because cached values may contain the redacted text.
    pub fn clear(&self) {
        let mut cache = self.cache();
        cache.slots.clear();
        cache.generation += 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key() -> Key {
        (LedgerId("0199-test".to_owned()), 7, String::new())
    }

    #[test]
    fn a_value_is_cached_until_a_redaction() {
        let cache = ResultCache::default();
        cache.insert(cache.generation(), key(), Arc::new(()));
        assert!(cache.slot(key()).initialized());
        cache.clear();
        assert!(!cache.slot(key()).initialized());
    }

    #[test]
    fn a_value_started_before_a_redaction_is_not_cached() {
        let cache = ResultCache::default();
        let generation = cache.generation();
        cache.clear();
        cache.insert(generation, key(), Arc::new(()));
        assert!(!cache.slot(key()).initialized());
    }
}
