//! One read of the store for the periodic checks of all subscribers, whatever their incident.

use crate::failed;
use crate::incidents::shared_reads::Recent;
use crate::reading::IncidentReader;
use ledger::id::{ActorId, LedgerId};
use ledger::model::actor::Names;
use service_types::error::ApiError;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use store::LedgerRow;

#[derive(Default)]
pub(crate) struct SharedDirectory(Recent<Directory>);

/// It covers all incidents, so no part of it may reach a subscriber unfiltered.
#[derive(PartialEq)]
pub(super) struct Directory {
    pub session_hashes: HashSet<Vec<u8>>,
    pub active_ledgers: HashMap<LedgerId, LedgerRow>,
    pub names: Names,
    pub private_visitors: Vec<ActorId>,
}

impl IncidentReader {
    pub(super) async fn load_directory(&self) -> Result<Arc<Directory>, ApiError> {
        self.memory.directory.0.get_any(self.read_directory()).await
    }

    async fn read_directory(&self) -> Result<Directory, ApiError> {
        let (people, now) = (&self.auth.people, self.clock.now());
        let rows = self.store.find_ledgers(&self.cache.list_active()).await.map_err(failed)?;
        let active_ledgers = rows.into_iter().map(|row| (row.ledger.clone(), row)).collect();
        Ok(Directory {
            active_ledgers,
            names: self.auth.names().await.map_err(failed)?,
            private_visitors: people.list_private_visitors().await.map_err(failed)?,
            session_hashes: people.list_active_session_hashes(now).await.map_err(failed)?,
        })
    }
}
