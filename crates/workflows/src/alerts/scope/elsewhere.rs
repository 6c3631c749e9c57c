//! Shares the list of a scope's neighbours among its viewers, each of whom was authorized first.
//!
//! A list names other teams' services, so it stays in this server's memory and is never stored.

use crate::alerts::first_look::Skip;
use core_services::caches::{Cache, Caches, Cost, Slot};
use core_services::queries::scope::ScopeLookup;
use core_services::tasks::Tasks;
use evidence::time::{Micros, Window};
use futures::FutureExt;
use ledger::id::{ActorId, LedgerId};
use ledger::model::state::State;
use ledger::rules::scope::Extent;
use scan::changes::{Neighbour, measure_coverage};
use serde_json::json;
use service_types::scope::{Candidate, Elsewhere};
use std::convert::Infallible;
use std::time::Duration;

/// The counts for a scanned window no longer change, so open pages need hardly ever read them again.
const FINAL_RETENTION: Duration = Duration::from_secs(3_600);
/// Even a failure is kept this long, so that open pages do not keep asking a source that is in trouble.
const MIN_RETENTION: Duration = Duration::from_secs(60);
/// Allows for the incidents that people look at during a storm of alerts.
const MAX_LISTINGS: u64 = 64;

pub(in crate::alerts) struct Listings(Cache<Key, Result<Listing, String>>);

#[derive(PartialEq, Eq, Hash)]
struct Key {
    ledger: LedgerId,
    source: String,
    scope_json: String,
    /// `None` before the first scan, when the windows still move with the clock.
    scanned: Option<[Micros; 2]>,
}

#[derive(Clone)]
struct Listing {
    period: Window,
    candidates: Vec<Candidate>,
}

fn choose_retention(key: &Key, listing: &Result<Listing, String>) -> Duration {
    let is_counted = |one: &Candidate| one.changed.is_some() && one.alerts.is_some();
    let is_whole = listing.as_ref().is_ok_and(|listing| listing.candidates.iter().all(is_counted));
    if is_whole && key.scanned.is_some() { FINAL_RETENTION } else { MIN_RETENTION }
}

impl Listings {
    pub fn new(caches: &Caches) -> Self {
        Self(Cache::new(caches, MAX_LISTINGS, |key, listing| {
            Cost::ONE.expiring_after(choose_retention(key, listing))
        }))
    }

    /// Returns the shared list, or starts to read it.
    pub async fn poll(
        &self,
        tasks: &Tasks,
        ledger: LedgerId,
        state: &State,
        lookup: ScopeLookup,
        reader: &ActorId,
    ) -> Elsewhere {
        let slot = self.0.slot(Key::new(ledger, state, &lookup));
        match slot.get().await {
            Some(Ok(Listing { period, candidates })) => Elsewhere::Counted { period, candidates },
            Some(Err(_)) => Elsewhere::Omitted,
            None => {
                tasks.spawn("scope_listing", share(slot, lookup, reader.clone()));
                Elsewhere::Pending
            }
        }
    }

    /// Waits for the shared list. The error says why the source gave none.
    pub async fn load(
        &self,
        ledger: LedgerId,
        state: &State,
        lookup: ScopeLookup,
        reader: &ActorId,
    ) -> Result<Vec<Candidate>, String> {
        let slot = self.0.slot(Key::new(ledger, state, &lookup));
        Ok(share(slot, lookup, reader.clone()).await?.candidates)
    }
}

impl Key {
    fn new(ledger: LedgerId, state: &State, lookup: &ScopeLookup) -> Self {
        let windows = measure_coverage(state).windows;
        Self {
            ledger,
            source: lookup.search.source.clone(),
            scope_json: json!(lookup.search.scope).to_string(),
            scanned: windows.map(|windows| [windows.incident.start, windows.incident.end]),
        }
    }
}

/// Reads the list unless it is kept or being read. A failure is kept too.
async fn share(
    slot: Slot<Key, Result<Listing, String>>,
    lookup: ScopeLookup,
    reader: ActorId,
) -> Result<Listing, String> {
    let Ok(listing) = slot.get_or_build(read(lookup, reader).map(Ok::<_, Infallible>)).await;
    listing
}

async fn read(mut lookup: ScopeLookup, reader: ActorId) -> Result<Listing, String> {
    // Nothing lies outside a whole environment, but a person may want to narrow it to any of its parts.
    if lookup.search.scope.extent == Extent::Whole {
        lookup.search.scope.extent = Extent::Undecided;
    }
    let mut period = lookup.search.windows.incident;
    let neighbours =
        lookup.list_neighbours(&reader).await.map_err(|error| Skip::from(error).to_string())?;
    let mut candidates = Vec::new();
    for Neighbour { member, is_of_other_stage, since, changed, alerts, .. } in neighbours {
        period.start = since;
        if !is_of_other_stage {
            let mut candidate = Candidate::default();
            (candidate.member, candidate.changed, candidate.alerts) = (member, changed, alerts);
            candidates.push(candidate);
        }
    }
    Ok(Listing { period, candidates })
}
