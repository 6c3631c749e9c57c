//! Hash chain verification.

use crate::record::{GENESIS, Record, body_sha256, digest_of, hash_of};
use evidence::time::Micros;
use ledger::id::LedgerId;
use ledger::model::event::RewrittenEvent;
use serde::Deserialize;
use std::borrow::Borrow;
use std::collections::BTreeMap;

/// The last record of a chain. Exports include it for use as an external anchor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Head {
    /// `None` for an empty chain.
    pub ledger: Option<LedgerId>,
    /// 0 for an empty chain.
    pub seq: u64,
    pub at: Micros,
    pub hash: [u8; 32],
}

/// The first verification failure in a chain.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the chain breaks at event {seq}: {what}")]
pub struct ChainError {
    pub seq: u64,
    pub what: String,
}

/// An incremental verifier, so that a ledger need not fit in memory.
#[derive(Clone, Debug)]
pub struct Chain {
    pub head: Head,
    /// Actual digests of modified bodies, by sequence number.
    rewritten: BTreeMap<u64, String>,
    /// Digests declared by redaction events. The latest declaration wins.
    declared: BTreeMap<u64, String>,
}

/// The part of a `text.redacted` body needed for verification.
#[derive(Deserialize)]
struct RedactionBody {
    rewritten: Vec<RewrittenEvent>,
}

impl Default for Chain {
    fn default() -> Self {
        let head = Head { ledger: None, seq: 0, at: Micros(i64::MIN), hash: GENESIS };
        Self { head, rewritten: BTreeMap::new(), declared: BTreeMap::new() }
    }
}

impl Chain {
    /// Verifies the next record and advances the head.
    pub fn follow(&mut self, record: &Record) -> Result<(), ChainError> {
        if let Some(what) = self.find_mismatch(record) {
            return Err(ChainError { seq: record.seq, what });
        }
        if record.nonce.is_none() && !is_withheld_rating(record) {
            self.rewritten.insert(record.seq, body_sha256(record));
        }
        if record.kind == "text.redacted"
            && let Some(redaction) = record
                .body
                .as_ref()
                .and_then(|body| serde_json::from_slice::<RedactionBody>(body).ok())
        {
            let earlier = redaction.rewritten.into_iter().filter(|event| event.seq < record.seq);
            self.declared.extend(earlier.map(|event| (event.seq, event.digest)));
        }
        self.head = Head {
            ledger: Some(record.ledger.clone()),
            seq: record.seq,
            at: record.at,
            hash: record.hash,
        };
        Ok(())
    }

    /// Checks that a redaction accounts for every modified body. Call this after the last record.
    pub fn finish(&self) -> Result<(), ChainError> {
        let undeclared =
            self.rewritten.iter().find(|(seq, digest)| self.declared.get(seq) != Some(digest));
        let what = "its content was changed or erased, and no recorded redaction accounts for that";
        undeclared.map_or(Ok(()), |(seq, _)| Err(ChainError { seq: *seq, what: what.to_owned() }))
    }

    /// The number of records with a modified body.
    pub fn rewritten(&self) -> usize {
        self.rewritten.len()
    }

    fn find_mismatch(&self, record: &Record) -> Option<String> {
        if record.seq != self.head.seq.saturating_add(1) {
            return Some(format!(
                "it follows event {}, so records are missing, duplicated or out of order",
                self.head.seq
            ));
        }
        if self.head.ledger.as_ref().is_some_and(|ledger| *ledger != record.ledger) {
            return Some("it belongs to another ledger".to_owned());
        }
        if record.prev_hash != self.head.hash {
            return Some("its link to the previous record's hash does not match".to_owned());
        }
        if record.at < self.head.at {
            return Some("its timestamp is earlier than the previous record's".to_owned());
        }
        if record.hash != hash_of(record) {
            return Some("its fields do not match its hash".to_owned());
        }
        match (&record.nonce, &record.body) {
            (Some(nonce), Some(body)) if record.body_digest == digest_of(nonce, body) => None,
            (Some(_), Some(_)) => Some("its body does not match its digest".to_owned()),
            // Checked in `finish`.
            (None, None | Some(_)) => None,
            (Some(_), None) => Some("its body was erased but its nonce was not".to_owned()),
        }
    }
}

/// Up to 0.8.0, the bundle of an open incident omitted the content of ratings.
fn is_withheld_rating(record: &Record) -> bool {
    record.kind == "evidence.rated" && record.body.is_none()
}

/// Verifies a complete ledger.
pub fn verify(records: impl IntoIterator<Item = impl Borrow<Record>>) -> Result<Head, ChainError> {
    let mut chain = Chain::default();
    for record in records {
        chain.follow(record.borrow())?;
    }
    chain.finish()?;
    Ok(chain.head)
}
