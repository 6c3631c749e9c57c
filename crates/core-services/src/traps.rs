//! Warns about known traps, and lets an incident add its own.

pub(crate) mod known;
pub(crate) mod save;
mod scope;
pub(crate) mod warn;

pub(crate) use save::check_trap;
pub(crate) use warn::Candidates;

use crate::caches::Caches;
use crate::handle::Handle;
use crate::incidents::IncidentStore;
use crate::incidents::incident_cache::IncidentCache;
use known::KnownTrap;
use ledger::model::state::State;
use service_types::traps::{TrapEntry, TrapOrigin};
use services::caller::Session;
use std::sync::Arc;
use store::Ledgers;
use store::blobs::BlobStore;

/// Knows the traps, and matches queries against them.
#[derive(Clone)]
pub struct Traps {
    pub store: Arc<dyn Ledgers>,
    pub bodies: Arc<dyn BlobStore>,
    pub cache: Handle<IncidentCache>,
    pub incidents: Handle<IncidentStore>,
    pub memory: Handle<TrapsMemory>,
}

pub struct TrapsMemory {
    library: Arc<known::Library>,
}

impl TrapsMemory {
    pub fn new(caches: &Caches) -> Self {
        Self { library: caches.register(known::Library::default()) }
    }
}

pub(crate) fn describe(known: &KnownTrap, session: &Session, state: &State) -> TrapEntry {
    let (trap, mut origin) = (&known.trap, known.origin.clone());
    if let TrapOrigin::OtherIncident { slug, .. } = &mut origin {
        slug.take_if(|_| session.only.is_some());
    }
    TrapEntry {
        id: trap.id.clone(),
        warning: trap.warning.clone(),
        explanation: trap.explanation.clone(),
        language: trap.language.as_str().to_owned(),
        example: trap.example.clone(),
        counterexample: trap.counterexample.clone(),
        origin,
        muted: state.traps.muted.contains(&trap.id),
    }
}
