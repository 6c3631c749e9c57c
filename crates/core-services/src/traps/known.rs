//! Collects an incident's traps: its own, the confirmed ones of other incidents, and the catalog.
//!
//! A saved trap is stored only in its own incident. Redacting it there, or making that incident
//! private, therefore takes effect everywhere.

use super::Traps;
use crate::caches::Derived;
use crate::failed;
use ledger::id::{LedgerId, Slug};
use ledger::model::state::State;
use ledger::model::trap::SavedTrap;
use service_types::error::ApiError;
use service_types::traps::TrapOrigin;
use std::collections::{BTreeSet, HashMap};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use traps::{InvalidTrap, Trap};

#[derive(Clone)]
pub(crate) struct KnownTrap {
    pub trap: Arc<Trap>,
    pub origin: TrapOrigin,
}

/// An incident's confirmed traps. Any later event outdates them.
struct SharedTraps {
    seq: u64,
    traps: Vec<KnownTrap>,
}

#[derive(Default)]
pub(crate) struct Library {
    custom: OnceLock<Vec<Trap>>,
    catalog: OnceLock<Vec<KnownTrap>>,
    shared: Mutex<HashMap<LedgerId, SharedTraps>>,
}

impl Library {
    fn catalog(&self) -> &[KnownTrap] {
        self.catalog.get_or_init(|| {
            let custom = self.custom.get_or_init(Vec::new);
            let is_kept = |trap: &&Trap| custom.iter().all(|other| other.id != trap.id);
            let all = custom.iter().chain(traps::built_in().iter().filter(is_kept));
            all.map(|trap| KnownTrap { trap: Arc::new(trap.clone()), origin: TrapOrigin::Catalog })
                .collect()
        })
    }

    fn shared(&self) -> MutexGuard<'_, HashMap<LedgerId, SharedTraps>> {
        self.shared.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn find_shared(&self, ledger: &LedgerId, seq: u64) -> Option<Vec<KnownTrap>> {
        let shared = self.shared();
        Some(shared.get(ledger).filter(|cached| cached.seq == seq)?.traps.clone())
    }
}

impl Traps {
    /// Extends the catalog, replacing built-in traps with the same ID. Has no effect once a trap
    /// has been used.
    pub fn add_traps(&self, traps: Vec<Trap>) {
        self.memory.library.custom.get_or_init(|| traps);
    }

    /// Loads other incidents, so the caller must not hold an incident's lock.
    pub(crate) async fn load_traps(
        &self,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<Vec<KnownTrap>, ApiError> {
        let mut known = list_own(state);
        let confirmations = self.store.read_kind("trap.shared").await.map_err(failed)?;
        let sharing: BTreeSet<LedgerId> =
            confirmations.into_iter().map(|record| record.ledger).collect();
        for other in sharing {
            if other != *ledger {
                known.extend(self.load_shared_traps(other).await?);
            }
        }
        known.extend_from_slice(self.memory.library.catalog());
        Ok(known)
    }

    async fn load_shared_traps(&self, ledger: LedgerId) -> Result<Vec<KnownTrap>, ApiError> {
        let seq = self.store.head(&ledger).await.map_err(failed)?.seq;
        if let Some(traps) = self.memory.library.find_shared(&ledger, seq) {
            return Ok(traps);
        }
        let (state, slug) =
            (self.incidents.state(&ledger).await?, self.incidents.find_slug(&ledger).await?);
        let traps = list_shared(&ledger, &slug, &state);
        self.memory.library.shared().insert(ledger, SharedTraps { seq, traps: traps.clone() });
        Ok(traps)
    }
}

pub(super) fn compile(saved: &SavedTrap) -> Result<Trap, InvalidTrap> {
    Trap::from_pattern(saved.kind, &saved.pattern, &saved.replacement, saved.only_if_empty)
}

fn list_own(state: &State) -> Vec<KnownTrap> {
    let own = state.traps.saved.iter().map(|saved| {
        let retraction = saved.retraction;
        let origin = TrapOrigin::ThisIncident { retraction, shared: is_shared(state, saved) };
        restore(saved, retraction.to_string(), origin)
    });
    own.collect()
}

fn list_shared(ledger: &LedgerId, slug: &Slug, state: &State) -> Vec<KnownTrap> {
    let shared = state.traps.saved.iter().filter(|saved| is_shared(state, saved)).map(|saved| {
        let retraction = saved.retraction;
        let origin = TrapOrigin::OtherIncident { retraction, slug: Some(slug.clone()) };
        // Unlike the slug, the ledger ID reveals nothing and never changes.
        restore(saved, format!("{retraction}@{ledger}"), origin)
    });
    shared.collect()
}

fn is_shared(state: &State, saved: &SavedTrap) -> bool {
    !state.is_private() && state.traps.shared.contains(&saved.retraction)
}

/// A trap whose pattern was redacted stays listed, but matches nothing.
fn restore(saved: &SavedTrap, id: String, origin: TrapOrigin) -> KnownTrap {
    let mut trap = compile(saved).unwrap_or_default();
    trap.id = id;
    trap.warning.clone_from(&saved.warning);
    trap.explanation.clone_from(&saved.explanation);
    KnownTrap { trap: Arc::new(trap), origin }
}

impl Derived for Library {
    fn forget(&self, ledger: &LedgerId) {
        self.shared().remove(ledger);
    }
}
