//! Checks that records hang together.

use super::{GENESIS, Record, body_sha256, digest_of, hash_of};
use crate::event::Rewritten;
use crate::id::LedgerId;
use evidence::time::Micros;
use serde::Deserialize;
use std::borrow::Borrow;
use std::collections::BTreeMap;

/// Where a chain ends. Printed with every export: it is what an outside anchor would hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Head {
    /// The ledger; none while the chain is empty.
    pub ledger: Option<LedgerId>,
    /// The last seq; 0 while the chain is empty.
    pub seq: u64,
    /// The last record's time.
    pub at: Micros,
    /// The last record's hash.
    pub hash: [u8; 32],
}

/// The first place where a chain does not hold.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the chain breaks at event {seq}: {what}")]
pub struct Broken {
    /// Which record.
    pub seq: u64,
    /// What is wrong with it.
    pub what: String,
}

/// A chain that is followed record by record, so that a ledger need not be in memory as a whole.
#[derive(Clone, Debug)]
pub struct Chain {
    /// Where it ends so far.
    pub head: Head,
    /// What events read otherwise than they were written: the digests of how they read.
    rewritten: BTreeMap<u64, String>,
    /// The same, as the events that took something out say it; the last word counts.
    announced: BTreeMap<u64, String>,
}

/// What an event says that took something out.
#[derive(Deserialize)]
struct Announcement {
    rewritten: Vec<Rewritten>,
}

impl Default for Chain {
    fn default() -> Self {
        let head = Head { ledger: None, seq: 0, at: Micros(i64::MIN), hash: GENESIS };
        Self { head, rewritten: BTreeMap::new(), announced: BTreeMap::new() }
    }
}

impl Chain {
    /// Takes the next record, if it fits.
    pub fn follow(&mut self, record: &Record) -> Result<(), Broken> {
        if let Some(what) = self.misfit(record) {
            return Err(Broken { seq: record.seq, what });
        }
        if record.nonce.is_none() && !is_withheld_rating(record) {
            self.rewritten.insert(record.seq, body_sha256(record));
        }
        if record.kind == "text.redacted"
            && let Some(announcement) = record.body.as_ref().and_then(|body| serde_json::from_slice::<Announcement>(body).ok())
        {
            let earlier = announcement.rewritten.into_iter().filter(|one| one.seq < record.seq);
            self.announced.extend(earlier.map(|one| (one.seq, one.digest)));
        }
        self.head = Head { ledger: Some(record.ledger.clone()), seq: record.seq, at: record.at, hash: record.hash };
        Ok(())
    }

    /// Says, after the last record, whether every event that reads otherwise than it was written was announced to read so.
    pub fn finish(&self) -> Result<(), Broken> {
        let unannounced = self.rewritten.iter().find(|(seq, digest)| self.announced.get(seq) != Some(digest));
        let what = "its content was changed or erased, and no recorded redaction accounts for that";
        unannounced.map_or(Ok(()), |(seq, _)| Err(Broken { seq: *seq, what: what.to_owned() }))
    }

    /// How many events read otherwise than they were written.
    pub fn rewritten(&self) -> usize {
        self.rewritten.len()
    }

    fn misfit(&self, record: &Record) -> Option<String> {
        if record.seq != self.head.seq.saturating_add(1) {
            return Some(format!("it follows event {}, so records are missing, doubled or out of order", self.head.seq));
        }
        if self.head.ledger.as_ref().is_some_and(|ledger| *ledger != record.ledger) {
            return Some("it belongs to another ledger".to_owned());
        }
        if record.prev_hash != self.head.hash {
            return Some("it does not name the hash of the record before it".to_owned());
        }
        if record.at < self.head.at {
            return Some("it was recorded before the record before it".to_owned());
        }
        if record.hash != hash_of(record) {
            return Some("its fields do not give its hash".to_owned());
        }
        match (&record.nonce, &record.body) {
            (Some(nonce), Some(body)) if record.body_digest == digest_of(nonce, body) => None,
            (Some(_), Some(_)) => Some("its body does not give its digest".to_owned()),
            // Whether it may read so is asked at the end.
            (None, None | Some(_)) => None,
            (Some(_), None) => Some("a redaction takes the nonce with the body; here the nonce is left".to_owned()),
        }
    }
}

/// The bundle of an open incident omits the content of ratings, so that nobody can read them before giving their own.
fn is_withheld_rating(record: &Record) -> bool {
    record.kind == "evidence.rated" && record.body.is_none()
}

/// Follows a whole ledger from its first record.
pub fn verify(records: impl IntoIterator<Item = impl Borrow<Record>>) -> Result<Head, Broken> {
    let mut chain = Chain::default();
    for record in records {
        chain.follow(record.borrow())?;
    }
    chain.finish()?;
    Ok(chain.head)
}
