//! The backend of a single server.

use super::kept::KeptValues;
use super::{Backend, Retention, ServerId, Signal, Snapshot};
use crate::StoreError;
use async_trait::async_trait;
use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Instant;
use tokio::sync::broadcast;

pub(super) struct Local {
    server: ServerId,
    values: Mutex<HashMap<String, Stored>>,
    signals: broadcast::Sender<Signal>,
    /// `None` without a data folder.
    kept: Option<tokio::sync::Mutex<KeptValues>>,
}

struct Stored {
    value: String,
    retention: Retention,
    written: Instant,
}

impl Stored {
    fn current(&self) -> Option<&str> {
        match self.retention {
            Retention::Expiring(lifetime) if self.written.elapsed() >= lifetime => None,
            _ => Some(&self.value),
        }
    }
}

impl Local {
    pub fn new(
        server: ServerId,
        signals: broadcast::Sender<Signal>,
        kept: Option<KeptValues>,
    ) -> Self {
        let restore = |(key, value): (&String, &String)| {
            let (retention, written) = (Retention::Durable, Instant::now());
            (key.clone(), Stored { value: value.clone(), retention, written })
        };
        let values = Mutex::new(kept.iter().flat_map(|kept| &kept.values).map(restore).collect());
        Self { server, values, signals, kept: kept.map(tokio::sync::Mutex::new) }
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<String, Stored>> {
        self.values.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[async_trait]
impl Backend for Local {
    async fn read(&self, key: &str) -> Result<Snapshot, StoreError> {
        let value = self.lock().get(key).and_then(Stored::current).map(str::to_owned);
        Ok(Snapshot { value, servers: vec![self.server] })
    }

    async fn swap(
        &self,
        key: &str,
        old: Option<&str>,
        new: Option<&str>,
        retention: Retention,
    ) -> Result<bool, StoreError> {
        let mut values = self.lock();
        if values.get(key).and_then(Stored::current) != old {
            return Ok(false);
        }
        // Expired values make room before the table grows.
        if values.len() == values.capacity() {
            values.retain(|_, stored| stored.current().is_some());
        }
        match new.map(str::to_owned) {
            Some(value) => {
                values.insert(key.to_owned(), Stored { value, retention, written: Instant::now() })
            }
            None => values.remove(key),
        };
        if retention == Retention::Durable {
            let _ = self.signals.send(Signal::Changed(key.to_owned()));
        }
        Ok(true)
    }

    async fn keep(&self, key: &str) {
        let Some(kept) = &self.kept else { return };
        let mut kept = kept.lock().await;
        let value = self.lock().get(key).and_then(Stored::current).map(str::to_owned);
        kept.set(key, value).await;
    }

    async fn leave(&self) -> Result<(), StoreError> {
        Ok(())
    }
}
