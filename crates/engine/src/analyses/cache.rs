//! Keeps the last values that analyses computed, for the requests that follow a page.

use analysis_base::framework::registry::Shared;
use ledger::id::LedgerId;
use moka::policy::EvictionPolicy;
use moka::sync::Cache;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use tokio::sync::OnceCell;

const MAX_VALUES: u64 = 8;

/// A ledger, its sequence number and the analysis's own key.
type Key = (LedgerId, u64, String);
/// Empty until the value is built. Concurrent requests wait for it.
type Slot = Arc<OnceCell<Shared>>;

pub(crate) struct ResultCache {
    slots: Cache<(u64, Key), Slot>,
    /// How often the cache has been cleared. It is part of every key.
    generation: AtomicU64,
}

impl Default for ResultCache {
    fn default() -> Self {
        let slots = Cache::builder()
            .max_capacity(MAX_VALUES)
            .eviction_policy(EvictionPolicy::lru())
            .build();
        Self { slots, generation: AtomicU64::new(0) }
    }
}

impl ResultCache {
    pub(super) fn slot(&self, key: Key) -> Slot {
        let slot = self.slots.get_with((self.generation(), key), Slot::default);
        // Values can be large, so their eviction must not wait for later requests.
        self.slots.run_pending_tasks();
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

    /// Must be called after a redaction, because cached values may contain the redacted text.
    pub fn clear(&self) {
        self.generation.fetch_add(1, Ordering::SeqCst);
        self.slots.invalidate_all();
        self.slots.run_pending_tasks();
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
        let key_at = |seq: u64| (key().0, seq, String::new());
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
