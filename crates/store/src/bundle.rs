//! Bundles: an incident's events and blobs in one JSON file, for export and import.
//!
//! The content must hash to the declared head, which makes changes detectable. Account and guest
//! names are not included, and the hash does not cover the [`Participants`].

mod importing;
mod streaming;

pub(crate) use importing::{IMPORT_COMMAND, STAGING_PREFIX};
pub use importing::{import, is_being_imported, is_imported};
pub use streaming::stream_bundle;

use crate::blobs::{BlobError, BlobStore, find_added_blob, redacted_blobs};
use crate::{Ledgers, StoreError};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ledger::id::{ActorId, BlobId, LedgerId, Slug};
use ledger::model::actor::Speakers;
use ledger::model::event::{BlobRef, Event};
use ledger::replay::apply::Content;
use ledger_format::{Chain, Record, decode};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, BTreeSet};

const FORMAT: &str = "inquest bundle 1";
/// Records per read.
const PAGE_SIZE: u32 = 500;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bundle {
    pub format: String,
    /// The slug on the exporting server.
    pub slug: Slug,
    pub ledger: LedgerId,
    pub head: BundleHead,
    /// Missing from the bundles of release 0.8.0 and earlier.
    #[serde(default)]
    pub participants: Participants,
    pub records: Vec<Record>,
    /// All referenced blobs except redacted ones.
    pub bodies: Vec<BundledBlob>,
}

/// What the exporting server's accounts say about the participants, apart from their names.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Participants {
    pub agents: BTreeSet<ActorId>,
    pub guests: BTreeSet<ActorId>,
    pub speakers: Speakers,
}

/// The sequence number and hex hash of the last event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BundleHead {
    pub seq: u64,
    pub hash: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BundledBlob {
    /// The blob's ID.
    pub body: BlobId,
    pub media_type: String,
    /// Whether the content was truncated.
    pub cut: bool,
    /// The hex salt of the ledger's digest.
    pub salt: String,
    /// The content in base64.
    pub bytes: String,
}

#[derive(Debug, thiserror::Error)]
pub enum BundleError {
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The blob store failed.
    #[error(transparent)]
    Body(#[from] BlobError),
    /// Verification failed. Contains the first problem.
    #[error("the bundle failed verification: {0}")]
    NotWhole(String),
    #[error("another incident has the slug {0}")]
    SlugTaken(Slug),
    /// The ledger already exists with a different head.
    #[error("this incident already exists and ends at event {0}")]
    AlreadyHere(u64),
}

/// Builds a bundle in memory.
pub async fn bundle(
    store: &dyn Ledgers,
    blobs: &dyn BlobStore,
    ledger: &LedgerId,
    slug: &Slug,
) -> Result<Bundle, BundleError> {
    let mut bundle = load_outline(store, blobs, ledger, slug).await?;
    for blob in &mut bundle.bodies {
        blob.bytes = STANDARD.encode(blobs.read(ledger, &blob.body).await?);
    }
    Ok(bundle)
}

/// Loads everything of a bundle except its `participants` and the `bytes` of its bodies.
pub async fn load_outline(
    store: &dyn Ledgers,
    blobs: &dyn BlobStore,
    ledger: &LedgerId,
    slug: &Slug,
) -> Result<Bundle, BundleError> {
    let records = read_all(store, ledger).await?;
    let mut bundled = Vec::new();
    let redacted = collect_redacted_blobs(&records);
    for raw in records.iter().filter_map(blob_ref).filter(|raw| !redacted.contains(&raw.body)) {
        let facts = blobs.facts(ledger, &raw.body).await?;
        bundled.push(BundledBlob {
            body: raw.body,
            media_type: facts.media_type,
            cut: facts.cut,
            salt: facts.salt,
            bytes: String::new(),
        });
    }
    let head = records.last().map_or(BundleHead { seq: 0, hash: String::new() }, |last| {
        BundleHead { seq: last.seq, hash: hex::encode(last.hash) }
    });
    Ok(Bundle {
        format: FORMAT.to_owned(),
        slug: slug.clone(),
        ledger: ledger.clone(),
        head,
        participants: Participants::default(),
        records,
        bodies: bundled,
    })
}

pub async fn read_all(store: &dyn Ledgers, ledger: &LedgerId) -> Result<Vec<Record>, StoreError> {
    let mut records: Vec<Record> = Vec::new();
    loop {
        let page =
            store.read_after(ledger, records.last().map_or(0, |last| last.seq), PAGE_SIZE).await?;
        if page.is_empty() {
            return Ok(records);
        }
        records.extend(page);
    }
}

/// Verifies a bundle and returns one message per problem.
pub fn find_problems(bundle: &Bundle) -> Vec<String> {
    let mut problems = Vec::new();
    if bundle.format != FORMAT {
        return vec![format!(
            "its format is \"{}\", this program reads \"{FORMAT}\"",
            bundle.format
        )];
    }
    let mut chain = Chain::default();
    for record in &bundle.records {
        if record.ledger != bundle.ledger {
            problems.push(format!("event {} belongs to another ledger", record.seq));
        }
        if let Err(broken) = chain.follow(record) {
            problems.push(broken.to_string());
            return problems;
        }
    }
    problems.extend(chain.finish().err().map(|broken| broken.to_string()));
    if chain.head.seq != bundle.head.seq || hex::encode(chain.head.hash) != bundle.head.hash {
        problems.push(format!(
            "the declared head (event {}) does not match the last record (event {})",
            bundle.head.seq, chain.head.seq
        ));
    }
    let referenced: BTreeMap<BlobId, BlobRef> =
        bundle.records.iter().filter_map(blob_ref).map(|raw| (raw.body.clone(), raw)).collect();
    for blob in &bundle.bodies {
        match referenced.get(&blob.body) {
            None => problems.push(format!("no event refers to blob {}", blob.body)),
            Some(raw) => problems.extend(check_blob(blob, raw)),
        }
    }
    let redacted = collect_redacted_blobs(&bundle.records);
    for blob in referenced.keys().filter(|blob| {
        !redacted.contains(blob) && !bundle.bodies.iter().any(|bundled| bundled.body == **blob)
    }) {
        problems.push(format!("blob {blob} is missing"));
    }
    problems
}

fn check_blob(blob: &BundledBlob, raw: &BlobRef) -> Option<String> {
    let (Some(salt), Ok(bytes)) = (parse_salt(&blob.salt), STANDARD.decode(&blob.bytes)) else {
        return Some(format!("blob {} cannot be read", blob.body));
    };
    let digest = hex::encode(Sha256::new_with_prefix(salt).chain_update(&bytes).finalize());
    let is_intact = digest == raw.digest && u64::try_from(bytes.len()) == Ok(raw.size_bytes);
    (!is_intact).then(|| format!("blob {} does not match the digest in its event", blob.body))
}

fn parse_salt(text: &str) -> Option<[u8; 32]> {
    hex::decode(text).ok()?.try_into().ok()
}

pub(crate) fn collect_redacted_blobs(records: &[Record]) -> BTreeSet<BlobId> {
    let events = records.iter().filter_map(|record| match decode::<Event>(record).event {
        Content::Event(event) => Some(event),
        Content::Redacted | Content::Unreadable { .. } => None,
    });
    events.flat_map(|event| redacted_blobs(&event).to_vec()).collect()
}

fn blob_ref(record: &Record) -> Option<BlobRef> {
    match decode::<Event>(record).event {
        Content::Event(event) => find_added_blob(&event),
        Content::Redacted | Content::Unreadable { .. } => None,
    }
}
