//! Blobs that several servers share.
//!
//! Each upload has a row in the Postgres table `blobs`, written before any content, and becomes
//! visible when that row gets its metadata. The content is a series of separately compressed
//! chunks, in Postgres or in a bucket. No connection is held between chunks.

mod bucket;
mod download;
mod location;
mod outage;
mod table;
mod upload;

pub use bucket::S3Config;
pub(crate) use location::open_shared;

use super::{BlobError, BlobIdentity, BlobMetadata, BlobStore, BlobWriter, check_id};
use crate::StoreError;
use crate::postgres::purge;
use crate::sql::{Database, Statement, sql};
use async_trait::async_trait;
use download::Download;
use futures::stream::BoxStream;
use futures::{StreamExt, TryStreamExt};
use ledger::id::{BlobId, LedgerId};
use std::collections::{HashMap, HashSet};
use std::io;
use std::sync::Arc;
use upload::Upload;

/// The uncompressed size of every stored chunk but the last. A multiple of three.
const STORED_CHUNK_BYTES: usize = 3 * 512 * 1024;

/// Holds the chunks of uploads.
#[async_trait]
trait ChunkStore: Send + Sync {
    async fn put(&self, upload: &str, index: u32, bytes: Vec<u8>) -> Result<(), BlobError>;

    async fn get(&self, upload: &str, index: u32) -> Result<Option<Vec<u8>>, BlobError>;

    async fn delete_all(&self, upload: &str) -> Result<(), BlobError>;

    /// Implements [`BlobStore::check_bucket`].
    async fn check_bucket(&self) -> Option<Result<(), BlobError>> {
        None
    }
}

#[derive(Clone)]
pub(crate) struct SharedBlobStore {
    database: Database,
    chunks: Arc<dyn ChunkStore>,
}

impl SharedBlobStore {
    /// Returns the ID and metadata of a blob's latest finished upload.
    async fn find(
        &self,
        ledger: &LedgerId,
        blob: &BlobId,
    ) -> Result<(String, BlobMetadata), BlobError> {
        let found: Option<(String, String)> = sql(
            "look up a blob",
            "select upload_id, metadata from blobs \
             where ledger_id = $1 and body_id = $2 and metadata is not null \
             order by started_at desc limit 1",
        )
        .bind(check_id(&ledger.0)?)
        .bind(check_id(&blob.0)?)
        .fetch_optional(&self.database)
        .await
        .map_err(database_error)?;
        let (upload, metadata) = found.ok_or_else(|| BlobError::Missing { body: blob.clone() })?;
        Ok((upload, BlobMetadata::from_json(blob, metadata.as_bytes())?))
    }

    /// Deletes the row last, so that the job can be finished after a failure.
    async fn delete_upload(&self, upload: &str) -> Result<(), BlobError> {
        self.chunks.delete_all(upload).await?;
        let delete = sql("delete a blob", "delete from blobs where upload_id = $1").bind(upload);
        let transaction = self.database.begin(upload).await.map_err(database_error)?;
        transaction.commit_with(vec![delete, purge::schedule()]).await.map_err(database_error)
    }

    async fn delete_selected(&self, select: Statement) -> Result<(), BlobError> {
        let uploads: Vec<(String,)> =
            select.fetch_all(&self.database).await.map_err(database_error)?;
        for (upload,) in uploads {
            self.delete_upload(&upload).await?;
        }
        Ok(())
    }
}

#[async_trait]
impl BlobStore for SharedBlobStore {
    async fn begin(&self, ledger: &LedgerId, media_type: &str) -> Result<BlobWriter, BlobError> {
        self.begin_known(ledger, BlobIdentity::generate()?, media_type).await
    }

    async fn begin_known(
        &self,
        ledger: &LedgerId,
        known: BlobIdentity,
        media_type: &str,
    ) -> Result<BlobWriter, BlobError> {
        check_id(&ledger.0)?;
        check_id(&known.body.0)?;
        let upload = Upload::new(self.clone(), ledger.clone(), known, media_type.to_owned());
        Ok(BlobWriter::start(|messages| tokio::spawn(upload.run(messages))))
    }

    async fn read(&self, ledger: &LedgerId, blob: &BlobId) -> Result<Vec<u8>, BlobError> {
        Download::start(self, ledger, blob).await?.try_concat().await
    }

    async fn stream(
        &self,
        ledger: &LedgerId,
        blob: &BlobId,
    ) -> Result<BoxStream<'static, io::Result<Vec<u8>>>, BlobError> {
        Ok(Download::start(self, ledger, blob).await?.map_err(io::Error::other).boxed())
    }

    async fn facts(&self, ledger: &LedgerId, blob: &BlobId) -> Result<BlobMetadata, BlobError> {
        Ok(self.find(ledger, blob).await?.1)
    }

    async fn remove(&self, ledger: &LedgerId, blob: &BlobId) -> Result<(), BlobError> {
        self.delete_selected(purge::hide_blob(ledger, blob)).await
    }

    async fn remove_all(&self, ledger: &LedgerId) -> Result<(), BlobError> {
        self.delete_selected(purge::hide_all_blobs(ledger)).await
    }

    async fn list_finished(&self, ledger: &LedgerId) -> Result<Vec<BlobId>, BlobError> {
        let rows: Vec<(String,)> = sql(
            "list the blobs",
            "select distinct body_id from blobs where ledger_id = $1 and metadata is not null",
        )
        .bind(&ledger.0)
        .fetch_all(&self.database)
        .await
        .map_err(database_error)?;
        Ok(rows.into_iter().map(|(blob,)| BlobId(blob)).collect())
    }

    async fn abort_unfinished(&self, ledger: &LedgerId) -> Result<(), BlobError> {
        let hidden = purge::hide_unfinished_blobs(ledger).execute(&self.database).await;
        hidden.map(drop).map_err(database_error)
    }

    async fn check_bucket(&self) -> Option<Result<(), BlobError>> {
        self.chunks.check_bucket().await
    }

    async fn measure(&self) -> Result<HashMap<LedgerId, u64>, BlobError> {
        crate::sizes::measure_shared_blobs(&self.database).await.map_err(database_error)
    }

    async fn finish_removals(&self) -> Result<(), BlobError> {
        let hidden = "select upload_id from blobs where started_at = '-infinity'";
        self.delete_selected(sql("list the removed blobs", hidden)).await
    }

    async fn sweep(&self, known: &HashSet<(LedgerId, BlobId)>) -> Result<u64, BlobError> {
        // Another server may still be writing a younger blob, or the event that refers to it.
        let old: Vec<(String, String, String, bool)> = sql(
            "list the blobs",
            "select upload_id, ledger_id, body_id, metadata is not null from blobs \
             where started_at < now() - interval '24 hours' order by started_at desc",
        )
        .fetch_all(&self.database)
        .await
        .map_err(database_error)?;
        let mut kept = HashSet::new();
        let mut deleted = 0;
        for (upload, ledger, blob_id, is_finished) in old {
            let referenced = known.get(&(LedgerId(ledger), BlobId(blob_id)));
            let is_current = is_finished && referenced.is_some_and(|blob| kept.insert(blob));
            if !is_current {
                self.delete_upload(&upload).await?;
                deleted += 1;
            }
        }
        Ok(deleted)
    }
}

fn database_error(error: StoreError) -> BlobError {
    BlobError::Io {
        attempted: "access evidence in",
        path: "Postgres".into(),
        source: io::Error::other(error),
    }
}
