//! Imports a bundle under a hidden slug, and reveals the incident once it is complete.
//!
//! Part of a ledger would mislead: it could lack a retraction, or the event that makes it private.

use super::{Bundle, BundleError, find_problems, parse_salt, read_all};
use crate::blobs::{BlobIdentity, BlobStore};
use crate::{Appended, Created, LedgerKind, Ledgers, StoreError};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use evidence::time::Micros;
use ledger::id::{CommandId, Slug};
use ledger_format::Record;

/// Cannot collide with incident slugs, which start with a letter or digit.
pub(crate) const STAGING_PREFIX: &str = "_import-";
/// The command that spans all imported events, beside their own. A client cannot use so short an ID.
pub(crate) const IMPORT_COMMAND: &str = "_import";

/// Whether `slug` belongs to an unfinished import, which nobody may see yet.
pub fn is_being_imported(slug: &Slug) -> bool {
    slug.0.starts_with(STAGING_PREFIX)
}

/// Whether the event came from a bundle, and so describes what happened in another installation.
pub async fn is_imported(store: &dyn Ledgers, record: &Record) -> Result<bool, StoreError> {
    let span = store.find_command(&record.ledger, &CommandId(IMPORT_COMMAND.to_owned())).await?;
    Ok(span.is_some_and(|(first, last)| (first..=last).contains(&record.seq)))
}

/// Returns the number of events, or 0 if the incident exists with the same head. Completes an
/// interrupted import of the same bundle.
pub async fn import(
    store: &dyn Ledgers,
    blobs: &dyn BlobStore,
    bundle: &Bundle,
    slug: &Slug,
    now: Micros,
) -> Result<u64, BundleError> {
    if let Some(problem) = find_problems(bundle).into_iter().next() {
        return Err(BundleError::NotWhole(problem));
    }
    if let Some(existing) = store.find_ledger(slug).await? {
        if existing != bundle.ledger {
            return Err(BundleError::SlugTaken(slug.clone()));
        }
        if hex::encode(store.head(&existing).await?.hash) == bundle.head.hash {
            return Ok(0);
        }
    }
    // The ledger comes first, because it tells servers not to sweep the unreferenced blobs.
    let current_slug = prepare_ledger(store, bundle, slug, now).await?;
    write_blobs(blobs, bundle).await?;
    append_events(store, bundle).await?;
    store.mark_imported(&bundle.ledger, bundle.head.seq, &bundle.participants).await?;
    if current_slug != *slug && !store.rename_ledger(&bundle.ledger, slug).await? {
        return Err(BundleError::SlugTaken(slug.clone()));
    }
    Ok(bundle.head.seq)
}

/// Creates the ledger, or checks that the bundle can complete it. Returns its current slug.
async fn prepare_ledger(
    store: &dyn Ledgers,
    bundle: &Bundle,
    slug: &Slug,
    now: Micros,
) -> Result<Slug, BundleError> {
    let Some(current) = store.find_slug(&bundle.ledger).await? else {
        let hidden = Slug(format!("{STAGING_PREFIX}{}", bundle.ledger));
        let first = if store.can_rename() { hidden } else { slug.clone() };
        return match store.create_ledger(&bundle.ledger, LedgerKind::Incident, &first, now).await? {
            Created::Yes => Ok(first),
            Created::SlugTaken => Err(BundleError::SlugTaken(slug.clone())),
        };
    };
    let stored = read_all(store, &bundle.ledger).await?;
    if let Some(last) = stored.last().filter(|_| !is_being_imported(&current)) {
        return Err(BundleError::AlreadyHere(last.seq));
    }
    // Equal hashes are not enough: the stored events could hold text that this bundle redacts.
    if !bundle.records.starts_with(&stored) {
        let why = "it began with a different export of this incident; import that file again";
        return Err(StoreError::invalid("complete an interrupted import", why).into());
    }
    Ok(current)
}

async fn write_blobs(blobs: &dyn BlobStore, bundle: &Bundle) -> Result<(), BundleError> {
    for blob in &bundle.bodies {
        let (Some(salt), Ok(bytes)) = (parse_salt(&blob.salt), STANDARD.decode(&blob.bytes)) else {
            return Err(BundleError::NotWhole(format!("blob {} cannot be read", blob.body)));
        };
        let known = BlobIdentity { body: blob.body.clone(), salt };
        let mut writer = blobs.begin_known(&bundle.ledger, known, &blob.media_type).await?;
        writer.write(&bytes).await?;
        writer.finish(blob.cut).await?;
    }
    Ok(())
}

/// Appends each command's events atomically, as in the original. The store skips those it has.
async fn append_events(store: &dyn Ledgers, bundle: &Bundle) -> Result<(), BundleError> {
    for batch in bundle.records.chunk_by(|one, next| one.command == next.command) {
        let Some(first) = batch.first() else { continue };
        if let Appended::Conflict { last_seq } =
            store.append(&bundle.ledger, first.seq - 1, &first.command, batch).await?
        {
            return Err(BundleError::AlreadyHere(last_seq));
        }
    }
    Ok(())
}
