//! The blobs of a data folder: small query responses as rows of the database, and all else as files.
//!
//! A file costs three disk syncs. A row costs none, because the commit of the event that refers to
//! it syncs the log up to that point.

use super::digests::{Verifier, damaged};
use super::writer::{Message, Outcome, WholeBlob, ZSTD_LEVEL, receive_whole};
use super::{
    BlobError, BlobIdentity, BlobMetadata, BlobStore, BlobWriter, FileBlobStore, check_id, io_error,
};
use crate::StoreError;
use crate::sql::{Database, Statement, sql};
use async_trait::async_trait;
use futures::stream::{self, BoxStream};
use ledger::id::{BlobId, LedgerId};
use std::collections::{HashMap, HashSet};
use std::io;
use tokio::sync::mpsc::Receiver;

/// The largest blob that is stored as a row. It is small enough to compress and hash without a
/// blocking thread.
const MAX_ROW_BYTES: usize = 32 * 1024;

pub(crate) struct LocalBlobStore {
    database: Database,
    files: FileBlobStore,
}

pub(crate) fn delete_row(ledger: &LedgerId, blob: &BlobId) -> Statement {
    sql("delete a blob", "delete from small_blobs where ledger_id = $1 and body_id = $2")
        .bind(&ledger.0)
        .bind(&blob.0)
}

pub(crate) fn delete_all_rows(ledger: &LedgerId) -> Statement {
    sql("delete the blobs of an incident", "delete from small_blobs where ledger_id = $1")
        .bind(&ledger.0)
}

pub(crate) async fn count_rows(database: &Database) -> Result<usize, StoreError> {
    let select = sql("count the blobs", "select count(*) from small_blobs");
    let (count,): (i64,) = select.fetch_one(database).await?;
    Ok(count.try_into().unwrap_or_default())
}

impl LocalBlobStore {
    pub fn new(database: Database, files: FileBlobStore) -> Self {
        Self { database, files }
    }

    /// Returns the metadata as JSON, and the compressed content.
    async fn find_row(
        &self,
        ledger: &LedgerId,
        blob: &BlobId,
    ) -> Result<Option<(String, Vec<u8>)>, BlobError> {
        sql(
            "read a blob",
            "select metadata, bytes from small_blobs where ledger_id = $1 and body_id = $2",
        )
        .bind(check_id(&ledger.0)?)
        .bind(check_id(&blob.0)?)
        .fetch_optional(&self.database)
        .await
        .map_err(database_error)
    }

    async fn read_row(
        &self,
        ledger: &LedgerId,
        blob: &BlobId,
    ) -> Result<Option<Vec<u8>>, BlobError> {
        let Some((metadata, packed)) = self.find_row(ledger, blob).await? else { return Ok(None) };
        let metadata = BlobMetadata::from_json(blob, metadata.as_bytes())?;
        let content = zstd::bulk::decompress(&packed, MAX_ROW_BYTES)
            .map_err(|error| damaged(blob, format!("it cannot be unpacked ({error})")))?;
        let mut verifier = Verifier::against_metadata(blob, &metadata);
        verifier.update(&content);
        verifier.verify().map(|()| Some(content))
    }
}

#[async_trait]
impl BlobStore for LocalBlobStore {
    async fn begin(&self, ledger: &LedgerId, media_type: &str) -> Result<BlobWriter, BlobError> {
        self.files.begin(ledger, media_type).await
    }

    async fn begin_sized(
        &self,
        ledger: &LedgerId,
        media_type: &str,
        size_bytes: usize,
    ) -> Result<BlobWriter, BlobError> {
        if size_bytes > MAX_ROW_BYTES {
            return self.begin(ledger, media_type).await;
        }
        check_id(&ledger.0)?;
        let (database, ledger) = (self.database.clone(), ledger.clone());
        let media_type = media_type.to_owned();
        Ok(BlobWriter::start(|messages| {
            tokio::spawn(write_row(database, ledger, media_type, messages))
        }))
    }

    async fn begin_known(
        &self,
        ledger: &LedgerId,
        known: BlobIdentity,
        media_type: &str,
    ) -> Result<BlobWriter, BlobError> {
        self.files.begin_known(ledger, known, media_type).await
    }

    async fn read(&self, ledger: &LedgerId, blob: &BlobId) -> Result<Vec<u8>, BlobError> {
        match self.read_row(ledger, blob).await? {
            Some(content) => Ok(content),
            None => self.files.read(ledger, blob).await,
        }
    }

    async fn stream(
        &self,
        ledger: &LedgerId,
        blob: &BlobId,
    ) -> Result<BoxStream<'static, io::Result<Vec<u8>>>, BlobError> {
        match self.read_row(ledger, blob).await? {
            Some(content) => Ok(Box::pin(stream::iter([Ok(content)]))),
            None => self.files.stream(ledger, blob).await,
        }
    }

    async fn facts(&self, ledger: &LedgerId, blob: &BlobId) -> Result<BlobMetadata, BlobError> {
        match self.find_row(ledger, blob).await? {
            Some((metadata, _)) => BlobMetadata::from_json(blob, metadata.as_bytes()),
            None => self.files.facts(ledger, blob).await,
        }
    }

    async fn remove(&self, ledger: &LedgerId, blob: &BlobId) -> Result<(), BlobError> {
        // Removing a file must not have to wait for the database.
        if self.find_row(ledger, blob).await?.is_some() {
            delete_row(ledger, blob).execute(&self.database).await.map_err(database_error)?;
        }
        self.files.remove(ledger, blob).await
    }

    async fn remove_all(&self, ledger: &LedgerId) -> Result<(), BlobError> {
        self.files.remove_all(ledger).await?;
        delete_all_rows(ledger).execute(&self.database).await.map(drop).map_err(database_error)
    }

    async fn list_finished(&self, ledger: &LedgerId) -> Result<Vec<BlobId>, BlobError> {
        let rows: Vec<(String,)> =
            sql("list the blobs", "select body_id from small_blobs where ledger_id = $1")
                .bind(&ledger.0)
                .fetch_all(&self.database)
                .await
                .map_err(database_error)?;
        let files = self.files.list_finished(ledger).await?;
        Ok(rows.into_iter().map(|(blob,)| BlobId(blob)).chain(files).collect())
    }

    async fn measure(&self) -> Result<HashMap<LedgerId, u64>, BlobError> {
        let rows = crate::sizes::measure_small_blobs(&self.database).await;
        let mut sizes = rows.map_err(database_error)?;
        for (ledger, bytes) in self.files.measure().await? {
            *sizes.entry(ledger).or_default() += bytes;
        }
        Ok(sizes)
    }

    async fn sweep(&self, known: &HashSet<(LedgerId, BlobId)>) -> Result<u64, BlobError> {
        let old: Vec<(String, String)> =
            sql("list the blobs", "select ledger_id, body_id from small_blobs where body_id < $1")
                .bind(&self.files.first.0)
                .fetch_all(&self.database)
                .await
                .map_err(database_error)?;
        let mut removed = self.files.sweep(known).await?;
        for (ledger, blob_id) in old {
            let blob = (LedgerId(ledger), BlobId(blob_id));
            if !known.contains(&blob) {
                let delete = delete_row(&blob.0, &blob.1);
                removed += delete.execute(&self.database).await.map_err(database_error)?;
            }
        }
        Ok(removed)
    }
}

async fn write_row(
    database: Database,
    ledger: LedgerId,
    media_type: String,
    messages: Receiver<Message>,
) -> Outcome {
    let WholeBlob { raw, metadata, content } =
        receive_whole(messages, media_type, MAX_ROW_BYTES).await?;
    let packed = zstd::bulk::compress(&content, ZSTD_LEVEL)
        .map_err(io_error("compress", "a blob".as_ref()))?;
    sql(
        "write a blob",
        "insert into small_blobs (ledger_id, body_id, metadata, bytes) values ($1, $2, $3, $4)",
    )
    .bind(&ledger.0)
    .bind(&raw.body.0)
    .bind(metadata.to_json())
    .bind(packed)
    .execute_unsynced(&database)
    .await
    .map_err(database_error)?;
    Ok((raw, metadata.sha256))
}

fn database_error(error: StoreError) -> BlobError {
    BlobError::Io {
        attempted: "access evidence in",
        path: "inquest.db".into(),
        source: io::Error::other(error),
    }
}
