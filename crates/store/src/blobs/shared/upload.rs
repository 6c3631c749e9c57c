//! Writes a shared blob, holding one chunk in memory.

use super::{STORED_CHUNK_BYTES, SharedBlobStore, database_error};
use crate::blobs::digests::Digests;
use crate::blobs::writer::{Message, Outcome, ZSTD_LEVEL};
use crate::blobs::{BlobError, BlobIdentity, BlobMetadata, io_error, run_blocking};
use crate::sql::sql;
use ledger::id::LedgerId;
use std::mem;
use tokio::sync::mpsc::Receiver;
use uuid::Uuid;

pub(super) struct Upload {
    store: SharedBlobStore,
    /// Differs from the blob's ID, so that writing a blob again cannot damage the stored copy.
    id: String,
    ledger: LedgerId,
    identity: BlobIdentity,
    media_type: String,
    chunks_started: u32,
    stored_bytes: usize,
}

impl Upload {
    pub fn new(
        store: SharedBlobStore,
        ledger: LedgerId,
        identity: BlobIdentity,
        media_type: String,
    ) -> Self {
        let id = Uuid::now_v7().to_string();
        Self { store, id, ledger, identity, media_type, chunks_started: 0, stored_bytes: 0 }
    }

    /// Cleans up after a dropped writer. What a storage failure leaves behind is for the sweep,
    /// or for a redaction in the incident.
    pub async fn run(mut self, mut messages: Receiver<Message>) -> Outcome {
        let mut digests = Digests::new(self.identity.salt);
        let mut chunk = Vec::new();
        while let Some(message) = messages.recv().await {
            match message {
                Message::Bytes(bytes) => {
                    digests.update(&bytes);
                    chunk.extend(bytes);
                    while chunk.len() > STORED_CHUNK_BYTES {
                        let rest = chunk.split_off(STORED_CHUNK_BYTES);
                        self.put(mem::replace(&mut chunk, rest)).await?;
                    }
                }
                Message::Finish { cut } => {
                    self.put(chunk).await?;
                    let (raw, metadata) =
                        digests.finish(self.identity.body.clone(), self.media_type.clone(), cut);
                    self.publish(&metadata).await?;
                    return Ok((raw, metadata.sha256));
                }
            }
        }
        if self.chunks_started > 0 {
            self.store.delete_upload(&self.id).await?;
        }
        Err(BlobError::GivenUp)
    }

    async fn put(&mut self, chunk: Vec<u8>) -> Result<(), BlobError> {
        let index = self.chunks_started;
        self.chunks_started += 1;
        if index == 0 {
            sql(
                "start a blob",
                "insert into blobs (upload_id, ledger_id, body_id) values ($1, $2, $3)",
            )
            .bind(&self.id)
            .bind(&self.ledger.0)
            .bind(&self.identity.body.0)
            .execute(&self.store.database)
            .await
            .map_err(database_error)?;
        }
        let compress = move || {
            zstd::bulk::compress(&chunk, ZSTD_LEVEL)
                .map_err(io_error("compress", "a blob".as_ref()))
        };
        let packed = run_blocking(compress).await?;
        self.stored_bytes += packed.len();
        let written = self.store.chunks.put(&self.id, index, packed).await;
        // Publishing checks the same, which is enough for a blob of one chunk.
        if index > 0 || written.is_err() {
            self.stop_if_removed().await?;
        }
        written
    }

    /// Nothing else would delete the chunks that are written after the row is gone.
    async fn stop_if_removed(&self) -> Result<(), BlobError> {
        let row: Option<(String,)> = sql(
            "look up a blob",
            "select upload_id from blobs where upload_id = $1 and started_at > '-infinity'",
        )
        .bind(&self.id)
        .fetch_optional(&self.store.database)
        .await
        .map_err(database_error)?;
        if row.is_some() {
            return Ok(());
        }
        self.store.delete_upload(&self.id).await?;
        Err(BlobError::GivenUp)
    }

    /// Fails if the upload has been removed, or is so old that a sweep could be deleting it.
    async fn publish(&self, metadata: &BlobMetadata) -> Result<(), BlobError> {
        let updated = sql(
            "finish a blob",
            "update blobs set metadata = $2, stored_bytes = $3 \
             where upload_id = $1 and started_at > now() - interval '12 hours'",
        )
        .bind(&self.id)
        .bind(metadata.to_json())
        .bind(i64::try_from(self.stored_bytes).ok())
        .execute(&self.store.database)
        .await
        .map_err(database_error)?;
        if updated == 0 {
            self.store.delete_upload(&self.id).await?;
            return Err(BlobError::GivenUp);
        }
        Ok(())
    }
}
