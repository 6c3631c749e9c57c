//! The stored form of events, and the hashes that link them.
//!
//! A record's hash covers the digest of its body, so the chain still verifies after a redaction.
//! Stored bytes are never re-encoded. Without an external anchor, the chain detects partial changes
//! but not a full rewrite or truncation.

use crate::kinds::{Encoded, LedgerEvent};
use evidence::time::Micros;
use ledger::id::{ActorId, CommandId, LedgerId};
use ledger::model::entry::{Content, Entry};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use sha2::{Digest, Sha256};

mod encoding;

pub const MAX_BODY_BYTES: usize = 64 * 1024;

/// The `prev_hash` of the first record.
pub const GENESIS: [u8; 32] = [0; 32];

/// Domain separation prefix for record hashes.
const DOMAIN: &[u8] = b"inquest ledger record 1";

/// A stored event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    pub ledger: LedgerId,
    /// Position in the ledger, starting at 1.
    pub seq: u64,
    /// Recording time. Never earlier than that of the previous record.
    pub at: Micros,
    /// The server's wall clock at recording time.
    pub wall: Micros,
    pub actor: ActorId,
    pub command: CommandId,
    pub kind: String,
    /// Schema version of `kind`.
    pub version: u16,
    /// Prevents guessing a short body from its digest. Removed on redaction.
    #[serde(with = "encoding::digest_option")]
    pub nonce: Option<[u8; 32]>,
    /// SHA-256 of the nonce and the original body.
    #[serde(with = "encoding::digest")]
    pub body_digest: [u8; 32],
    /// The event's JSON without its kind, or `None` if erased. A body without a nonce was redacted,
    /// and a later event holds its new digest.
    #[serde(with = "encoding::utf8_option")]
    pub body: Option<Vec<u8>>,
    #[serde(with = "encoding::digest")]
    pub prev_hash: [u8; 32],
    #[serde(with = "encoding::digest")]
    pub hash: [u8; 32],
}

/// The metadata of a new record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Envelope {
    /// The hash of the last record, or [`GENESIS`].
    pub prev_hash: [u8; 32],
    pub ledger: LedgerId,
    /// The previous sequence number plus one.
    pub seq: u64,
    /// The later of `wall` and the previous record's time.
    pub at: Micros,
    /// The server's wall clock at recording time.
    pub wall: Micros,
    pub actor: ActorId,
    pub command: CommandId,
}

/// An event body exceeds [`MAX_BODY_BYTES`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "an event of kind {kind} has {size_bytes} bytes; at most {MAX_BODY_BYTES} are allowed: shorten the text, or attach it as a file"
)]
pub struct TooLarge {
    pub kind: &'static str,
    pub size_bytes: usize,
}

/// Serializes and hashes an event. `nonce` must be random and never reused.
pub fn seal<E: LedgerEvent>(
    envelope: Envelope,
    event: &E,
    nonce: [u8; 32],
) -> Result<Record, TooLarge> {
    let Encoded { kind, version, body } = event.encode();
    let body = body.to_string().into_bytes();
    if body.len() > MAX_BODY_BYTES {
        return Err(TooLarge { kind, size_bytes: body.len() });
    }
    let mut record = Record {
        ledger: envelope.ledger,
        seq: envelope.seq,
        at: envelope.at,
        wall: envelope.wall,
        actor: envelope.actor,
        command: envelope.command,
        kind: kind.to_owned(),
        version,
        nonce: Some(nonce),
        body_digest: digest_of(&nonce, &body),
        body: Some(body),
        prev_hash: envelope.prev_hash,
        hash: GENESIS,
    };
    record.hash = hash_of(&record);
    Ok(record)
}

/// Decodes a record. Failures become [`Content::Unreadable`].
pub fn decode<E: LedgerEvent>(record: &Record) -> Entry<E> {
    let event = match &record.body {
        None => Content::Redacted,
        Some(body) => read_body::<E, _>(record, body, E::decode).map_or_else(
            |why| Content::Unreadable { kind: record.kind.clone(), version: record.version, why },
            Content::Event,
        ),
    };
    Entry {
        seq: record.seq,
        at: record.at,
        wall: record.wall,
        actor: record.actor.clone(),
        kind: record.kind.clone(),
        event,
    }
}

/// Gives the kind and the body to `decode`, if `E` has that kind in that version.
pub(crate) fn read_body<E: LedgerEvent, T>(
    record: &Record,
    body: &[u8],
    decode: fn(&str, Value) -> serde_json::Result<T>,
) -> Result<T, String> {
    match E::list_kinds().find(|known| known.0 == record.kind) {
        None => {
            Err("this version of Inquest does not know the kind; a newer one wrote it".to_owned())
        }
        Some((_, version)) if version < record.version => {
            Err(format!("this version of Inquest reads it up to version {version}"))
        }
        Some(_) => serde_json::from_slice(body)
            .and_then(|body| decode(&record.kind, body))
            .map_err(|error| format!("its body is not what the kind says: {error}")),
    }
}

/// Hex SHA-256 of the current body. An erased body is hashed as empty.
pub fn body_sha256(record: &Record) -> String {
    hex::encode(Sha256::digest(record.body.as_deref().unwrap_or_default()))
}

pub(crate) fn digest_of(nonce: &[u8; 32], body: &[u8]) -> [u8; 32] {
    Sha256::new().chain_update(nonce).chain_update(body).finalize().into()
}

/// SHA-256 of the domain prefix and all immutable fields, each preceded by its length as a
/// big-endian `u64`.
pub(crate) fn hash_of(record: &Record) -> [u8; 32] {
    let fields: [&[u8]; 10] = [
        &record.prev_hash,
        record.ledger.0.as_bytes(),
        &record.seq.to_be_bytes(),
        &record.at.0.to_be_bytes(),
        &record.wall.0.to_be_bytes(),
        record.actor.0.as_bytes(),
        record.command.0.as_bytes(),
        record.kind.as_bytes(),
        &record.version.to_be_bytes(),
        &record.body_digest,
    ];
    let mut hasher = Sha256::new_with_prefix(DOMAIN);
    for field in fields {
        // usize is at most 64 bits on every target this is built for.
        hasher.update(u64::try_from(field.len()).unwrap_or(u64::MAX).to_be_bytes());
        hasher.update(field);
    }
    hasher.finalize().into()
}
