//! Saves summaries and item previews in the background, so that neither a restart nor a search has
//! to replay old incidents. Readers fall back to the events for anything that is not saved.

use super::Summary;
use crate::failed;
use crate::incidents::IncidentStore;
use crate::incidents::sweep::track_blobs;
use crate::tasks::Rounds;
use ledger::id::{AnyId, LedgerId};
use ledger::model::state::State;
use ledger::replay::apply::apply;
use ledger_format::decode;
use service_types::error::ApiError;
use std::collections::{BTreeSet, HashMap};
use std::time::Duration;
use store::bundle::read_all;
use store::summaries::NewSummary;
use store::{LedgerKind, LedgerRow, StoreError};
use views::chip::{Chip, chip, list_chips};

/// An incident is saved once it has gone this long without an event.
pub const QUIET_PERIOD: Duration = Duration::from_secs(10);
/// Saving replays the whole incident, so it waits one more period for each this many events.
const EVENTS_PER_PERIOD: u64 = 1000;

/// A sequence number for each ledger.
pub(super) type Positions = HashMap<LedgerId, u64>;

/// Each ledger's last sequence number, and the number of periods to wait before saving it.
type Countdowns = HashMap<LedgerId, (u64, u64)>;

impl IncidentStore {
    /// Saves outdated summaries forever. Each round counts as one [`QUIET_PERIOD`].
    pub async fn save_summaries(self, rounds: Rounds) {
        let (mut seen, mut saved) = (Countdowns::new(), Positions::new());
        loop {
            if let Err(error) = self.save_quiet_incidents(&mut seen, &mut saved).await {
                tracing::warn!(%error, "could not save the incident summaries");
            }
            rounds.wait().await;
        }
    }

    async fn save_quiet_incidents(
        &self,
        seen: &mut Countdowns,
        saved: &mut Positions,
    ) -> Result<(), StoreError> {
        let loaded = self.load_saved_summaries().await?;
        let mut result = Ok(());
        for row in self.store.list_ledgers().await?.into_iter().rev() {
            let (seq, periods) = seen.entry(row.ledger.clone()).or_insert((row.last_seq, 0));
            if *seq == row.last_seq {
                *periods = periods.saturating_sub(1);
            } else {
                (*seq, *periods) = (row.last_seq, 1 + row.last_seq / EVENTS_PER_PERIOD);
            }
            let is_quiet = *periods == 0;
            let is_saved =
                saved.get(&row.ledger).or(loaded.get(&row.ledger)) == Some(&row.last_seq);
            if row.kind == LedgerKind::Incident && is_quiet && !is_saved {
                match self.save_summary(&row).await {
                    Ok(()) => saved.extend([(row.ledger, row.last_seq)]),
                    // One damaged incident must not hold up the others.
                    Err(error @ StoreError::Damaged { .. }) => result = Err(error),
                    Err(error) => return Err(error),
                }
            }
        }
        result
    }

    /// Bypasses the incident cache, which would evict the incidents that people are working on.
    async fn save_summary(&self, row: &LedgerRow) -> Result<(), StoreError> {
        let Some(store) = self.store.summaries(&self.build) else { return Ok(()) };
        let (mut state, mut blobs) = (State::default(), BTreeSet::new());
        for record in read_all(self.store.as_ref(), &row.ledger).await? {
            let entry = decode(&record);
            apply(&mut state, &entry);
            track_blobs(&mut blobs, &entry);
        }
        // A later event could be a redaction of text that was read before it.
        let summary = Summary::new(row, &state).filter(|summary| summary.seq == row.last_seq);
        let Some(summary) = summary else { return Ok(()) };
        let summary = serde_json::json!(self.summaries.insert(summary));
        let new = NewSummary { seq: state.seq, summary, previews: list_chips(&state), blobs };
        store.save(&row.ledger, &new).await
    }

    /// Fills the cache on the first call, and returns the positions of the summaries it found.
    pub(crate) async fn load_saved_summaries(&self) -> Result<&Positions, StoreError> {
        let load = || async {
            let mut positions = Positions::new();
            if let Some(store) = self.store.summaries(&self.build) {
                for (ledger, summary) in store.load::<Summary>().await? {
                    positions.insert(ledger, self.summaries.insert(summary).seq);
                }
            }
            Ok::<_, StoreError>(positions)
        };
        self.summaries.loaded.get_or_try_init(load).await
    }

    /// Returns the current previews of those items that exist.
    pub(crate) async fn find_previews(
        &self,
        items: Vec<(LedgerId, AnyId)>,
    ) -> Result<HashMap<(LedgerId, AnyId), Chip>, ApiError> {
        let mut previews = match self.store.summaries(&self.build) {
            Some(store) => store.find_previews(&items).await.map_err(failed)?,
            None => HashMap::new(),
        };
        let mut unsaved: HashMap<LedgerId, Vec<AnyId>> = HashMap::new();
        for (ledger, id) in items.into_iter().filter(|item| !previews.contains_key(item)) {
            unsaved.entry(ledger).or_default().push(id);
        }
        for (ledger, ids) in unsaved {
            let state = self.state(&ledger).await?;
            let chips = ids.into_iter().filter_map(|id| chip(&state, id));
            previews.extend(chips.map(|chip| ((ledger.clone(), chip.id), chip)));
        }
        Ok(previews)
    }
}
