//! Verifies a stored ledger: its hash chain, and the blobs that its events refer to.

use crate::blobs::{BlobError, find_added_blob, redacted_blobs};
use crate::{Ledgers, Storage, StoreError, is_unavailable};
use ledger::id::{BlobId, LedgerId};
use ledger::model::event::{BlobRef, Event};
use ledger::replay::apply::Content;
use ledger_format::{Chain, Record, decode};
use std::collections::BTreeSet;

/// Records read per batch, to bound memory use.
const BATCH_SIZE: u32 = 500;

#[derive(Default)]
pub struct Report {
    pub chain: Chain,
    /// The number of events whose content was erased.
    pub redacted: u64,
    /// The number of events that are not incident events known to this version.
    pub unreadable: u64,
    /// Each blob, with the sequence number of the event that refers to it.
    pub blobs: Vec<(u64, BlobRef)>,
    pub redacted_blobs: BTreeSet<BlobId>,
    /// Empty if the ledger is intact.
    pub problems: Vec<String>,
}

/// Checks the hash chain up to its first break, and the blobs of those events.
pub async fn check_ledger(storage: &Storage, ledger: &LedgerId) -> Result<Report, StoreError> {
    let mut report = check_chain(&*storage.ledgers(), ledger).await?;
    // A redaction beyond a break could explain a missing blob.
    let is_broken = !report.problems.is_empty();
    for (seq, raw) in &report.blobs {
        match storage.blobs().check(ledger, raw).await {
            Ok(()) => {}
            Err(BlobError::Missing { body: blob })
                if is_broken || report.redacted_blobs.contains(&blob) => {}
            // An outage says nothing about the blob.
            Err(error) if is_unavailable(&error) => return Err(error.into_store_error()),
            Err(error) => report.problems.push(format!("event {seq}: {error}")),
        }
    }
    Ok(report)
}

/// Like [`check_ledger`], but only lists the blobs.
pub(crate) async fn check_chain(
    store: &dyn Ledgers,
    ledger: &LedgerId,
) -> Result<Report, StoreError> {
    let mut report = Report::default();
    loop {
        let records = store.read_after(ledger, report.chain.head.seq, BATCH_SIZE).await?;
        if records.is_empty() {
            report.problems.extend(report.chain.finish().err().map(|broken| broken.to_string()));
            return Ok(report);
        }
        for record in &records {
            if let Err(broken) = report.chain.follow(record) {
                report.problems.push(broken.to_string());
                return Ok(report);
            }
            report.count(record);
        }
    }
}

impl Report {
    /// The blobs that must exist.
    pub(crate) fn live_blobs(&self) -> impl Iterator<Item = &BlobRef> {
        self.blobs.iter().map(|(_, raw)| raw).filter(|raw| !self.redacted_blobs.contains(&raw.body))
    }

    fn count(&mut self, record: &Record) {
        match decode::<Event>(record).event {
            Content::Event(event) => {
                self.redacted_blobs.extend(redacted_blobs(&event).iter().cloned());
                self.blobs.extend(find_added_blob(&event).map(|raw| (record.seq, raw)));
            }
            Content::Redacted => self.redacted += 1,
            Content::Unreadable { .. } => self.unreadable += 1,
        }
    }
}
