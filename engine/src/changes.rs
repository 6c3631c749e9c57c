//! Waits for changes to one incident, and follows the changes to all of them.

use crate::{Engine, failed};
use api::error::ApiError;
use evidence::time::Micros;
use ledger::apply::Content;
use ledger::event::Event;
use ledger::id::{LedgerId, Slug};
use ledger::state::State;
use std::collections::HashMap;
use std::pin::pin;
use std::sync::Arc;
use store::LedgerKind;

/// Events per incident and poll.
const BATCH_SIZE: u32 = 2_000;

/// The events that all incidents record from now on. For the server's own use: it checks no access.
pub struct ChangeFeed {
    engine: Engine,
    started: Micros,
    /// The last sequence number read from each ledger.
    positions: HashMap<LedgerId, u64>,
}

pub struct Change {
    pub ledger: LedgerId,
    pub seq: u64,
    pub event: Event,
}

impl Engine {
    /// Returns the state once it satisfies `is_ready`, or as it is when `deadline` completes.
    pub async fn wait_until(
        &self,
        ledger: &LedgerId,
        is_ready: &(dyn Fn(&State) -> bool + Sync),
        deadline: impl Future<Output = ()>,
    ) -> Result<Arc<State>, ApiError> {
        let incident = self.load_incident(ledger).await?;
        let mut changes = incident.tail().watch();
        let mut deadline = pin!(deadline);
        while !is_ready(&incident.lock().await.state) {
            tokio::select! {
                () = &mut deadline => break,
                _ = changes.changed() => {}
            }
        }
        Ok(incident.lock().await.state.clone())
    }

    pub async fn follow_changes(&self) -> Result<ChangeFeed, ApiError> {
        let started = self.clock.now();
        let ledgers = self.store.list_ledgers().await.map_err(failed)?;
        let positions = ledgers.into_iter().map(|row| (row.ledger, row.last_seq)).collect();
        Ok(ChangeFeed { engine: self.clone(), started, positions })
    }
}

impl ChangeFeed {
    /// The incident's current slug, which a redaction can change.
    pub async fn find_slug(&self, ledger: &LedgerId) -> Result<Slug, ApiError> {
        let rows = self.engine.store.list_ledgers().await.map_err(failed)?;
        rows.into_iter()
            .find(|row| row.ledger == *ledger)
            .map(|row| row.slug)
            .ok_or(ApiError::Missing)
    }

    /// Reads the events since the last successful poll, except the history of imported incidents.
    pub async fn poll(&mut self) -> Result<Vec<Change>, ApiError> {
        let mut changes = Vec::new();
        let mut reached = HashMap::new();
        for row in self.engine.store.list_ledgers().await.map_err(failed)? {
            let after = self.positions.get(&row.ledger).copied().unwrap_or(0);
            if row.kind != LedgerKind::Incident || row.last_seq <= after {
                continue;
            }
            for entry in self.engine.read_without_ratings(&row.ledger, after, BATCH_SIZE).await? {
                reached.insert(row.ledger.clone(), entry.seq);
                if let Content::Event(event) = entry.event
                    && entry.wall >= self.started
                {
                    changes.push(Change { ledger: row.ledger.clone(), seq: entry.seq, event });
                }
            }
        }
        self.positions.extend(reached);
        Ok(changes)
    }
}
