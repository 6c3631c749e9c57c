//! The one type of cache, and the list of everything that a redaction must clear.

use futures::FutureExt;
use futures::future::BoxFuture;
use ledger::id::LedgerId;
use moka::Expiry;
use moka::policy::EvictionPolicy;
use std::any::Any;
use std::hash::{Hash, Hasher};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// Memory that holds something derived from the content of incidents.
pub trait Derived: Send + Sync {
    /// Drops at least what may contain text of this incident.
    fn forget(&self, ledger: &LedgerId);
}

/// All the derived memory of one server. Cheap to clone.
#[derive(Clone, Default)]
pub struct Caches(Arc<Mutex<Vec<Arc<dyn Derived>>>>);

impl Caches {
    pub fn register<T: Derived + 'static>(&self, memory: T) -> Arc<T> {
        let memory = Arc::new(memory);
        lock(&self.0).push(memory.clone());
        memory
    }

    /// Follows a redaction or a deletion.
    pub fn forget(&self, ledger: &LedgerId) {
        for memory in lock(&self.0).iter() {
            memory.forget(ledger);
        }
    }
}

/// What keeping a value takes.
#[derive(Clone, Copy)]
pub struct Cost {
    /// In the unit of the cache's capacity.
    weight: u32,
    lifetime: Option<Duration>,
}

impl Cost {
    /// For a cache whose capacity is a number of values.
    pub const ONE: Self = Self { weight: 1, lifetime: None };

    pub fn of_bytes(bytes: usize) -> Self {
        Self { weight: u32::try_from(bytes).unwrap_or(u32::MAX), lifetime: None }
    }

    pub fn expiring_after(self, lifetime: Duration) -> Self {
        Self { lifetime: Some(lifetime), ..self }
    }
}

type Assess<K, V> = dyn Fn(&K, &V) -> Cost + Send + Sync;

/// Keeps the most recently used values until the next redaction.
///
/// The keys and values are stored without their types, because moka would otherwise be compiled again
/// for each pair of them.
pub struct Cache<K, V> {
    current: Arc<Current>,
    assess: Arc<Assess<K, V>>,
}

impl<K: Eq + Hash + Send + Sync + 'static, V: Clone + Send + Sync + 'static> Cache<K, V> {
    pub fn new(
        caches: &Caches,
        capacity: u64,
        assess: impl Fn(&K, &V) -> Cost + Send + Sync + 'static,
    ) -> Self {
        let current = Current { capacity, table: Mutex::new(Table::new(capacity)) };
        Self { current: caches.register(current), assess: Arc::new(assess) }
    }

    /// Take the slot before reading anything for its value. A value that is put into a slot from before a
    /// redaction is never found again.
    pub fn slot(&self, key: K) -> Slot<K, V> {
        Slot {
            table: lock(&self.current.table).clone(),
            key: Arc::new(key),
            assess: self.assess.clone(),
        }
    }

    /// In no particular order.
    pub(crate) fn list_values(&self) -> Vec<V> {
        let table = lock(&self.current.table).clone();
        table.0.iter().filter_map(|(_, kept)| kept.value.downcast_ref().cloned()).collect()
    }
}

/// The place of one key in a [`Cache`].
pub struct Slot<K, V> {
    table: Table,
    key: Arc<K>,
    assess: Arc<Assess<K, V>>,
}

impl<K: Eq + Hash + Send + Sync + 'static, V: Clone + Send + Sync + 'static> Slot<K, V> {
    pub fn key(&self) -> &K {
        &self.key
    }

    pub async fn get(&self) -> Option<V> {
        self.table.get(self.erase_key()).await?.value.downcast_ref().cloned()
    }

    pub async fn insert(&self, value: V) {
        self.table.insert(self.erase_key(), self.erase(value)).await;
    }

    /// Concurrent callers share one run of `build`, and also its error, which is not kept.
    pub async fn get_or_build<E: Clone + Send + Sync + 'static>(
        &self,
        build: impl Future<Output = Result<V, E>> + Send,
    ) -> Result<V, E> {
        let mut build = Box::pin(build);
        // Only a key that is used with two types of error can share an outcome of the wrong type.
        loop {
            let erased = build.as_mut().map(|built| match built {
                Ok(value) => Ok(self.erase(value)),
                Err(error) => Err(Box::new(error) as Failure),
            });
            let outcome = match self.table.get_or_build(self.erase_key(), erased.boxed()).await {
                Ok(kept) => kept.value.downcast_ref().cloned().map(Ok),
                Err(error) => (**error).downcast_ref().cloned().map(Err),
            };
            if let Some(outcome) = outcome {
                return outcome;
            }
        }
    }

    fn erase_key(&self) -> ErasedKey {
        ErasedKey(self.key.clone())
    }

    fn erase(&self, value: V) -> Kept {
        Kept { cost: (self.assess)(&self.key, &value), value: Arc::new(value) }
    }
}

/// A redaction replaces the table whole, which also releases its memory at once.
struct Current {
    capacity: u64,
    table: Mutex<Table>,
}

impl Derived for Current {
    fn forget(&self, _: &LedgerId) {
        *lock(&self.table) = Table::new(self.capacity);
    }
}

type Failure = Box<dyn Any + Send + Sync>;

/// Its futures are boxed, so that they are compiled only here.
#[derive(Clone)]
struct Table(moka::future::Cache<ErasedKey, Kept>);

impl Table {
    fn new(capacity: u64) -> Self {
        let cache = moka::future::Cache::builder()
            .max_capacity(capacity)
            .eviction_policy(EvictionPolicy::lru())
            .weigher(|_, kept: &Kept| kept.cost.weight)
            .expire_after(OwnLifetime);
        Self(cache.build())
    }

    fn get(&self, key: ErasedKey) -> BoxFuture<'_, Option<Kept>> {
        Box::pin(async move { self.0.get(&key).await })
    }

    fn insert(&self, key: ErasedKey, kept: Kept) -> BoxFuture<'_, ()> {
        Box::pin(self.0.insert(key, kept))
    }

    fn get_or_build<'a>(
        &'a self,
        key: ErasedKey,
        build: BoxFuture<'a, Result<Kept, Failure>>,
    ) -> BoxFuture<'a, Result<Kept, Arc<Failure>>> {
        Box::pin(self.0.try_get_with(key, build))
    }
}

#[derive(Clone)]
struct Kept {
    value: Arc<dyn Any + Send + Sync>,
    cost: Cost,
}

struct OwnLifetime;

impl Expiry<ErasedKey, Kept> for OwnLifetime {
    fn expire_after_create(&self, _: &ErasedKey, kept: &Kept, _: Instant) -> Option<Duration> {
        kept.cost.lifetime
    }
}

trait Key: Any + Send + Sync {
    fn equals(&self, other: &dyn Any) -> bool;
    fn feed(&self, hasher: &mut dyn Hasher);
}

impl<K: Eq + Hash + Send + Sync + 'static> Key for K {
    fn equals(&self, other: &dyn Any) -> bool {
        other.downcast_ref() == Some(self)
    }

    fn feed(&self, mut hasher: &mut dyn Hasher) {
        self.hash(&mut hasher);
    }
}

struct ErasedKey(Arc<dyn Key>);

impl PartialEq for ErasedKey {
    fn eq(&self, other: &Self) -> bool {
        (*self.0).equals(&*other.0)
    }
}

impl Eq for ErasedKey {}

impl Hash for ErasedKey {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (*self.0).feed(hasher);
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn count_values(caches: &Caches, capacity: u64) -> Cache<u8, u8> {
        Cache::new(caches, capacity, |_, _| Cost::ONE)
    }

    #[tokio::test]
    async fn the_oldest_value_is_evicted_first() {
        let cache = count_values(&Caches::default(), 2);
        for key in 0..3 {
            cache.slot(key).insert(key + 10).await;
        }
        cache.slot(0).table.0.run_pending_tasks().await;
        let found =
            futures::future::join_all([0, 1, 2].map(async |key| cache.slot(key).get().await));
        assert_eq!(found.await, [None, Some(11), Some(12)]);
    }

    #[tokio::test]
    async fn a_redaction_drops_the_values_and_those_that_are_being_built() {
        let caches = Caches::default();
        let cache = count_values(&caches, 2);
        cache.slot(1).insert(1).await;
        let started_before = cache.slot(2);
        caches.forget(&"any".into());
        started_before.insert(2).await;
        assert_eq!((cache.slot(1).get().await, cache.slot(2).get().await), (None, None));
    }

    #[tokio::test]
    async fn concurrent_callers_share_an_error_that_is_not_kept() {
        let slot = count_values(&Caches::default(), 2).slot(1);
        let fail = async {
            tokio::task::yield_now().await;
            Err("first")
        };
        let both =
            futures::future::join(slot.get_or_build(fail), slot.get_or_build(async { Ok(5) }));
        assert_eq!(both.await, (Err("first"), Err("first")));
        assert_eq!(slot.get_or_build(async { Ok::<_, &str>(7) }).await, Ok(7));
    }

    #[tokio::test]
    async fn a_value_ends_with_its_own_lifetime() {
        let assess = |_: &u8, secs: &u64| Cost::ONE.expiring_after(Duration::from_secs(*secs));
        let cache = Cache::new(&Caches::default(), 2, assess);
        cache.slot(1).insert(0).await;
        cache.slot(2).insert(3_600).await;
        assert_eq!((cache.slot(1).get().await, cache.slot(2).get().await), (None, Some(3_600)));
    }
}
