//! Ensures that all servers of a database keep their blobs in the same place.

use super::table::ChunkTable;
use super::{ChunkStore, S3Config, SharedBlobStore};
use crate::blobs::BlobError;
use crate::sql::{Database, Transaction, sql};
use crate::{StoreError, is_unavailable};
use std::sync::Arc;

const ATTEMPTED: &str = "use the evidence store";
const SETTING: &str = "evidence_store";

/// The first call for a database records the location. Later calls must name the same one.
pub(crate) async fn open_shared(
    database: &Database,
    bucket: Option<&S3Config>,
) -> Result<SharedBlobStore, StoreError> {
    let wanted = bucket.map_or_else(|| "Postgres".to_owned(), S3Config::to_string);
    let mut transaction = database.begin(SETTING).await?;
    let inserted =
        sql(ATTEMPTED, "insert into settings (name, value) values ($1, $2) on conflict do nothing")
            .bind(SETTING)
            .bind(&wanted)
            .execute(&mut transaction)
            .await?;
    let recorded = read_setting(&mut transaction, SETTING).await?;
    if recorded != wanted {
        let why = format!("this database keeps its evidence in {recorded}, not in {wanted}");
        return Err(StoreError::invalid(ATTEMPTED, why));
    }
    let chunks: Arc<dyn ChunkStore> = match bucket {
        None => Arc::new(ChunkTable(database.clone())),
        Some(bucket) => {
            let marker = format!("database-{}", read_setting(&mut transaction, "id").await?);
            if inserted == 1 {
                bucket.put(&marker, 0, wanted.into_bytes()).await.map_err(to_store_error)?;
            } else {
                check_marker(bucket, &marker).await?;
            }
            Arc::new(bucket.clone())
        }
    };
    transaction.commit().await?;
    Ok(SharedBlobStore { database: database.clone(), chunks })
}

async fn read_setting(transaction: &mut Transaction, name: &str) -> Result<String, StoreError> {
    let select = sql("read a setting", "select value from settings where name = $1").bind(name);
    select.fetch_one(transaction).await.map(|(value,)| value)
}

/// Detects wrong credentials, and a bucket of the same name at another endpoint.
async fn check_marker(bucket: &S3Config, marker: &str) -> Result<(), StoreError> {
    match bucket.get(marker, 0).await {
        Ok(Some(_)) => Ok(()),
        Ok(None) => Err(StoreError::invalid(
            ATTEMPTED,
            format!(
                "{bucket} does not belong to this database ({marker} is missing); check AWS_ENDPOINT_URL"
            ),
        )),
        // The outage may be the very incident that this server is needed for.
        Err(error) if is_unavailable(&error) => {
            tracing::warn!(%error, "evidence is unavailable until the bucket can be reached");
            Ok(())
        }
        Err(error) => Err(to_store_error(error)),
    }
}

fn to_store_error(error: BlobError) -> StoreError {
    match error {
        BlobError::Io { attempted, path, source } => StoreError::Folder { attempted, path, source },
        other => StoreError::invalid(ATTEMPTED, other.to_string()),
    }
}
