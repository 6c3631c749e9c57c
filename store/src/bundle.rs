//! Bundles: an incident's events and blobs in one JSON file, for export and import.
//!
//! The content must hash to the declared head, which makes changes detectable. Account and guest
//! names are not included.

mod streaming;

pub(crate) use streaming::stream_bundle;

use crate::bodies::{Bodies, BodyError, KnownBody, named_by, taken_out};
use crate::{Appended, Created, LedgerKind, Ledgers, StoreError};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use evidence::time::Micros;
use ledger::apply::Content;
use ledger::event::{BodyRef, Event};
use ledger::id::{BodyId, LedgerId, Slug};
use ledger::record::{Chain, Record, decode};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, BTreeSet};

const FORMAT: &str = "inquest bundle 1";
/// Records per read.
const PAGE: u32 = 500;
/// Ratings are blind, so bundles of open incidents withhold them.
const BLIND: &str = "evidence.rated";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bundle {
    pub format: String,
    /// The slug on the exporting server.
    pub slug: Slug,
    pub ledger: LedgerId,
    pub head: BundleHead,
    pub records: Vec<Record>,
    /// All referenced blobs except redacted ones.
    pub bodies: Vec<BundledBody>,
}

/// The sequence number and hex hash of the last event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BundleHead {
    pub seq: u64,
    pub hash: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BundledBody {
    pub body: BodyId,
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
    #[error(transparent)]
    Body(#[from] BodyError),
    /// Verification failed. Contains the first problem.
    #[error("the bundle is not whole: {0}")]
    NotWhole(String),
    #[error("another incident has the address {0}")]
    SlugTaken(Slug),
    /// The ledger already exists with a different head.
    #[error("this incident is here already, and goes on to event {0}")]
    AlreadyHere(u64),
}

/// Builds a bundle in memory. `open` is whether the incident is still open.
pub async fn bundle(store: &dyn Ledgers, bodies: &dyn Bodies, ledger: &LedgerId, slug: &Slug, open: bool) -> Result<Bundle, BundleError> {
    let mut bundle = load_outline(store, bodies, ledger, slug, open).await?;
    for body in &mut bundle.bodies {
        body.bytes = STANDARD.encode(bodies.read(ledger, &body.body).await?);
    }
    Ok(bundle)
}

/// Loads everything of a bundle except the `bytes` of its bodies.
pub(crate) async fn load_outline(
    store: &dyn Ledgers,
    bodies: &dyn Bodies,
    ledger: &LedgerId,
    slug: &Slug,
    open: bool,
) -> Result<Bundle, BundleError> {
    let mut records = read_all(store, ledger).await?;
    if open {
        for record in records.iter_mut().filter(|record| record.kind == BLIND) {
            record.body = None;
            record.nonce = None;
        }
    }
    let mut kept = Vec::new();
    let gone = gone_from(&records);
    for raw in records.iter().filter_map(raw_of).filter(|raw| !gone.contains(&raw.body)) {
        let facts = bodies.facts(ledger, &raw.body).await?;
        kept.push(BundledBody { body: raw.body, media_type: facts.media_type, cut: facts.cut, salt: facts.salt, bytes: String::new() });
    }
    let head = records
        .last()
        .map_or(BundleHead { seq: 0, hash: String::new() }, |last| BundleHead { seq: last.seq, hash: hex::encode(last.hash) });
    Ok(Bundle { format: FORMAT.to_owned(), slug: slug.clone(), ledger: ledger.clone(), head, records, bodies: kept })
}

pub async fn read_all(store: &dyn Ledgers, ledger: &LedgerId) -> Result<Vec<Record>, StoreError> {
    let mut records: Vec<Record> = Vec::new();
    loop {
        let page = store.read_after(ledger, records.last().map_or(0, |last| last.seq), PAGE).await?;
        if page.is_empty() {
            return Ok(records);
        }
        records.extend(page);
    }
}

/// Verifies a bundle and returns one message per problem.
pub fn wrongs(bundle: &Bundle) -> Vec<String> {
    let mut wrong = Vec::new();
    if bundle.format != FORMAT {
        return vec![format!("its format is \"{}\", this program reads \"{FORMAT}\"", bundle.format)];
    }
    let mut chain = Chain::default();
    for record in &bundle.records {
        if record.ledger != bundle.ledger {
            wrong.push(format!("event {} belongs to another ledger", record.seq));
        }
        if let Err(broken) = chain.follow(record) {
            wrong.push(broken.to_string());
            return wrong;
        }
    }
    wrong.extend(chain.finish().err().map(|broken| broken.to_string()));
    if chain.head.seq != bundle.head.seq || hex::encode(chain.head.hash) != bundle.head.hash {
        wrong.push(format!("it names event {} as its end, and ends with event {}", bundle.head.seq, chain.head.seq));
    }
    let named: BTreeMap<BodyId, BodyRef> = bundle.records.iter().filter_map(raw_of).map(|raw| (raw.body.clone(), raw)).collect();
    for body in &bundle.bodies {
        match named.get(&body.body) {
            None => wrong.push(format!("no event names body {}", body.body)),
            Some(raw) => wrong.extend(wrong_of(body, raw)),
        }
    }
    let gone = gone_from(&bundle.records);
    for body in named.keys().filter(|body| !gone.contains(body) && !bundle.bodies.iter().any(|kept| kept.body == **body)) {
        wrong.push(format!("body {body} is missing"));
    }
    wrong
}

fn wrong_of(body: &BundledBody, raw: &BodyRef) -> Option<String> {
    let (Some(salt), Ok(bytes)) = (salt_of(&body.salt), STANDARD.decode(&body.bytes)) else {
        return Some(format!("body {} cannot be read", body.body));
    };
    let digest = hex::encode(Sha256::new_with_prefix(salt).chain_update(&bytes).finalize());
    let whole = digest == raw.digest && u64::try_from(bytes.len()) == Ok(raw.size_bytes);
    (!whole).then(|| format!("body {} does not give the digest that its event holds", body.body))
}

/// Imports the blobs, then the events. Does nothing if the ledger exists with the same head.
pub async fn import(store: &dyn Ledgers, bodies: &dyn Bodies, bundle: &Bundle, slug: &Slug, now: Micros) -> Result<u64, BundleError> {
    if let Some(wrong) = wrongs(bundle).into_iter().next() {
        return Err(BundleError::NotWhole(wrong));
    }
    match store.find_ledger(slug).await? {
        Some(here) if here == bundle.ledger => {
            let head = store.head(&here).await?;
            if head.seq == bundle.head.seq && hex::encode(head.hash) == bundle.head.hash {
                return Ok(0);
            }
            if head.seq > 0 {
                return Err(BundleError::AlreadyHere(head.seq));
            }
        }
        Some(_) => return Err(BundleError::SlugTaken(slug.clone())),
        None => {}
    }
    for body in &bundle.bodies {
        let (Some(salt), Ok(bytes)) = (salt_of(&body.salt), STANDARD.decode(&body.bytes)) else {
            return Err(BundleError::NotWhole(format!("body {} cannot be read", body.body)));
        };
        let known = KnownBody { body: body.body.clone(), salt };
        let mut writer = bodies.begin_known(&bundle.ledger, known, &body.media_type).await?;
        writer.write(&bytes).await?;
        writer.finish(body.cut).await?;
    }
    if store.create_ledger(&bundle.ledger, LedgerKind::Incident, slug, now).await? == Created::SlugTaken
        && store.find_ledger(slug).await?.as_ref() != Some(&bundle.ledger)
    {
        return Err(BundleError::SlugTaken(slug.clone()));
    }
    // Append each command's events atomically, as in the original.
    for made in bundle.records.chunk_by(|one, next| one.command == next.command) {
        let Some(first) = made.first() else { continue };
        if let Appended::Conflict { last_seq } = store.append(&bundle.ledger, first.seq - 1, &first.command, made).await? {
            return Err(BundleError::AlreadyHere(last_seq));
        }
    }
    Ok(bundle.head.seq)
}

fn salt_of(text: &str) -> Option<[u8; 32]> {
    hex::decode(text).ok()?.try_into().ok()
}

fn gone_from(records: &[Record]) -> BTreeSet<BodyId> {
    let events = records.iter().filter_map(|record| match decode::<Event>(record).event {
        Content::Event(event) => Some(event),
        Content::Redacted | Content::Unreadable { .. } => None,
    });
    events.flat_map(|event| taken_out(&event).to_vec()).collect()
}

fn raw_of(record: &Record) -> Option<BodyRef> {
    match decode::<Event>(record).event {
        Content::Event(event) => named_by(&event).cloned(),
        Content::Redacted | Content::Unreadable { .. } => None,
    }
}
