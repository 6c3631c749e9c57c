//! Feeds the new events of all incidents except the demo's drills to `public_api::notifications`.
//!
//! A running server receives each event once, by the positions in its memory. A server that starts
//! or takes over skips only what was acknowledged, so it may receive an event again. Before the
//! first acknowledgement, it starts from the stored `Origin`.

use super::IncidentReader;
use crate::failed;
use crate::incidents::feed_position::{FEED, name_feed_position};
use evidence::time::Micros;
use ledger::id::{LedgerId, Slug};
use ledger::model::event::Event;
use ledger::replay::apply::Content;
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use std::collections::BTreeMap;
use std::time::Instant;
use store::coordination::{Lease, Retention, ServerId};
use store::{LedgerKind, LedgerRow};

/// Events per incident and poll.
const BATCH_SIZE: u32 = 2_000;
/// Older changes are skipped at startup, in case nobody followed the feed for a while.
const MAX_BACKLOG_SECS: i64 = 3_600;

/// The events that all incidents record. One server at a time receives them, and its successor
/// continues after the last acknowledged one. For the server's own use: it checks no access.
pub struct ChangeFeed {
    service: IncidentReader,
    /// When the first server began to follow the feed, but at most `MAX_BACKLOG_SECS` before this
    /// one did.
    started: Micros,
    /// When this server began to follow the feed, by a clock that cannot be set.
    following_since: Instant,
    lease: Option<Lease>,
    /// The last sequence number read from each ledger.
    positions: BTreeMap<LedgerId, u64>,
}

/// Where the first server began to follow the feed.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Origin {
    started: Micros,
    positions: BTreeMap<LedgerId, u64>,
}

/// One new event of an incident.
pub struct Change {
    pub ledger: LedgerId,
    pub seq: u64,
    pub event: Event,
}

impl IncidentReader {
    pub async fn follow_changes(&self) -> Result<ChangeFeed, ApiError> {
        let (now, following_since) = (self.clock.now(), Instant::now());
        let ledgers = self.store.list_ledgers().await.map_err(failed)?;
        let positions = ledgers.into_iter().map(|row| (row.ledger, row.last_seq)).collect();
        let own = Origin { started: now, positions };
        let agree = |origin: &mut Option<Origin>, _: &[ServerId]| {
            origin.get_or_insert_with(|| own.clone()).clone()
        };
        let Origin { started, positions } =
            self.coordination.update(FEED, Retention::Durable, agree).await.map_err(failed)?;
        self.coordination.keep(FEED).await;
        let started = started.max(now.plus_secs(-MAX_BACKLOG_SECS));
        Ok(ChangeFeed { service: self.clone(), started, following_since, lease: None, positions })
    }
}

impl ChangeFeed {
    /// The incident's current slug, which a redaction can change.
    pub async fn find_slug(&self, ledger: &LedgerId) -> Result<Slug, ApiError> {
        self.service.incidents.find_slug(ledger).await
    }

    /// Reads the events since the last poll. Events recorded before the feed began are skipped,
    /// such as the old events of an incident that was just imported.
    ///
    /// The result is empty while another server holds the lease. An incident that cannot be read is
    /// left for the next poll.
    pub async fn poll(&mut self) -> Result<Vec<Change>, ApiError> {
        let mut changes = Vec::new();
        if !self.take_lease().await? {
            return Ok(changes);
        }
        let mut reached = BTreeMap::new();
        for row in self.service.store.list_ledgers().await.map_err(failed)? {
            // A position beyond the end belongs to a deleted incident with the same ID.
            let known = self.positions.get(&row.ledger).filter(|seq| **seq <= row.last_seq);
            let mut seq = known.copied().unwrap_or(0);
            if row.kind == LedgerKind::Incident && row.last_seq > seq {
                // `failed` has already logged any error. One damaged incident must not hold up the
                // others.
                seq = self.read_changes(&row, seq, &mut changes).await.unwrap_or(seq);
            }
            reached.insert(row.ledger, seq);
        }
        self.positions = reached;
        Ok(changes)
    }

    /// Keeps other servers, and this one after a restart, from receiving this change and the
    /// incident's earlier ones.
    pub async fn acknowledge(&self, change: &Change) -> Result<(), ApiError> {
        let advance = |seq: &mut u64, _: &[ServerId]| *seq = change.seq.max(*seq);
        let (coordination, key) = (&self.service.coordination, name_feed_position(&change.ledger));
        coordination.update(&key, Retention::Durable, advance).await.map_err(failed)?;
        coordination.keep(&key).await;
        Ok(())
    }

    async fn take_lease(&mut self) -> Result<bool, ApiError> {
        if let Some(lease) = &self.lease {
            // A lost lease is kept, because renewing asks for it again. This server regains it once
            // the other holder releases it or dies.
            return lease.renew().await.map_err(failed);
        }
        self.lease = self.service.coordination.try_lock(FEED).await.map_err(failed)?;
        Ok(self.lease.is_some())
    }

    /// The time before which events are skipped. It is `started`, unless the clock was set back so
    /// far that new events would seem older than that.
    fn find_cutoff(&self) -> Micros {
        let elapsed_us =
            i64::try_from(self.following_since.elapsed().as_micros()).unwrap_or(i64::MAX);
        self.started.min(Micros(self.service.clock.now().0.saturating_sub(elapsed_us)))
    }

    /// Returns the sequence number that it reached.
    async fn read_changes(
        &self,
        row: &LedgerRow,
        after: u64,
        changes: &mut Vec<Change>,
    ) -> Result<u64, ApiError> {
        let service = &self.service;
        let ledger = &row.ledger;
        // An entry's `wall` is what the clock showed, and its `at` is the highest `wall` so far. So
        // if the last `at` is before the cutoff, every entry is.
        if service.store.head(ledger).await.map_err(failed)?.at < self.find_cutoff()
            || service.demo && service.incidents.state(ledger).await?.is_drill()
        {
            return Ok(row.last_seq);
        }
        let acknowledged: u64 =
            service.coordination.get(&name_feed_position(ledger)).await.map_err(failed)?;
        // The command line can delete an incident and import it again without resetting its position.
        let mut seq = if acknowledged <= row.last_seq { after.max(acknowledged) } else { after };
        for entry in service.incidents.read_entries(ledger, seq, BATCH_SIZE).await? {
            seq = entry.seq;
            if let Content::Event(event) = entry.event
                && entry.wall >= self.find_cutoff()
            {
                changes.push(Change { ledger: ledger.clone(), seq, event });
            }
        }
        Ok(seq)
    }
}
