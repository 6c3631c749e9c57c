//! Chunks in the Postgres table `blob_chunks`.

use super::{ChunkStore, database_error};
use crate::blobs::BlobError;
use crate::sql::{Database, sql};
use async_trait::async_trait;

pub(super) struct ChunkTable(pub Database);

#[async_trait]
impl ChunkStore for ChunkTable {
    async fn put(&self, upload: &str, index: u32, bytes: Vec<u8>) -> Result<(), BlobError> {
        sql(
            "write a blob",
            "insert into blob_chunks (upload_id, number, bytes) values ($1, $2, $3)",
        )
        .bind(upload)
        .bind(index)
        .bind(bytes)
        .execute(&self.0)
        .await
        .map(drop)
        .map_err(database_error)
    }

    async fn get(&self, upload: &str, index: u32) -> Result<Option<Vec<u8>>, BlobError> {
        let found = sql(
            "read a blob",
            "select bytes from blob_chunks where upload_id = $1 and number = $2",
        )
        .bind(upload)
        .bind(index)
        .fetch_optional(&self.0)
        .await
        .map_err(database_error)?;
        Ok(found.map(|(bytes,)| bytes))
    }

    async fn delete_all(&self, upload: &str) -> Result<(), BlobError> {
        sql("delete a blob", "delete from blob_chunks where upload_id = $1")
            .bind(upload)
            .execute(&self.0)
            .await
            .map(drop)
            .map_err(database_error)
    }
}
