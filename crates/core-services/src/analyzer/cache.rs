//! Keeps the last values that analyses computed, for the requests that follow a page.

use crate::caches::Derived;
use analysis::framework::registry::Shared;
use ledger::id::LedgerId;
use std::collections::VecDeque;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::OnceCell;

const MAX_VALUES: usize = 8;

/// A ledger, its sequence number and the analysis's own key.
type Key = (LedgerId, u64, String);
/// Empty until the value is built. Concurrent requests wait for it.
type Slot = Arc<OnceCell<Shared>>;

#[derive(Default)]
pub(crate) struct ResultCache {
    /// The most recently used is last. Values can be large, so they are evicted at once.
    slots: Mutex<VecDeque<(Key, Slot)>>,
    /// How often the cache has been cleared.
    generation: AtomicU64,
}

impl ResultCache {
    pub(super) fn slot(&self, key: Key) -> Slot {
        let mut slots = self.lock();
        let position = slots.iter().position(|(own, _)| *own == key);
        let found = position.and_then(|position| slots.remove(position));
        let slot = found.map(|(_, slot)| slot).unwrap_or_default();
        slots.push_back((key, slot.clone()));
        if slots.len() > MAX_VALUES {
            slots.pop_front();
        }
        slot
    }

    /// Read before building a value, so that [`Self::insert`] can detect a redaction in between.
    pub(super) fn generation(&self) -> u64 {
        self.generation.load(Ordering::SeqCst)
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

    fn lock(&self) -> MutexGuard<'_, VecDeque<(Key, Slot)>> {
        self.slots.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Derived for ResultCache {
    fn forget(&self, _: &LedgerId) {
        let mut slots = self.lock();
        self.generation.fetch_add(1, Ordering::SeqCst);
        slots.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key() -> Key {
        (LedgerId("0199-test".to_owned()), 7, String::new())
    }

    #[test]
    fn a_new_value_evicts_the_oldest() {
        let cache = ResultCache::default();
        let key_at = |seq: usize| (key().0, seq as u64, String::new());
        for seq in 0..=MAX_VALUES {
            cache.insert(cache.generation(), key_at(seq), Arc::new(()));
        }
        assert!(cache.slot(key_at(MAX_VALUES)).initialized());
        assert!(!cache.slot(key_at(0)).initialized());
    }

    #[test]
    fn a_value_is_cached_until_a_redaction() {
        let cache = ResultCache::default();
        cache.insert(cache.generation(), key(), Arc::new(()));
        assert!(cache.slot(key()).initialized());
        cache.forget(&key().0);
        assert!(!cache.slot(key()).initialized());
    }

    #[test]
    fn a_value_started_before_a_redaction_is_not_cached() {
        let cache = ResultCache::default();
        let generation = cache.generation();
        cache.forget(&key().0);
        cache.insert(generation, key(), Arc::new(()));
        assert!(!cache.slot(key()).initialized());
    }
}
