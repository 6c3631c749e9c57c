//! Opens everything that an installation stores.

use crate::blobs::local::LocalBlobStore;
use crate::blobs::{BlobStore, FileBlobStore, S3Config, open_shared};
use crate::postgres::connection::{describe, parse_url};
use crate::sql::Database;
use crate::{DataFolder, Ledgers, People, PostgresStore, SqliteStore, StoreError, migrations};
use sqlx::PgPool;
use sqlx::migrate::MigrateError;
use sqlx::postgres::PgConnectOptions;
use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;

/// A data folder or a Postgres database. Formatting it shows no credentials.
#[derive(Clone)]
pub struct Location(Kind);

#[derive(Clone)]
enum Kind {
    Folder(PathBuf),
    Postgres(Arc<PgConnectOptions>, Option<S3Config>),
}

impl Location {
    pub fn folder(path: impl Into<PathBuf>) -> Self {
        Self(Kind::Folder(path.into()))
    }

    /// Parses a `postgres://` URL. Missing parts come from variables such as `PGPASSWORD`.
    pub fn postgres(url: &str) -> Result<Self, StoreError> {
        Ok(Self(Kind::Postgres(Arc::new(parse_url(url)?), None)))
    }

    /// Keeps the content of blobs in a bucket instead of in Postgres.
    pub fn with_s3(self, bucket: S3Config) -> Result<Self, StoreError> {
        match self.0 {
            Kind::Postgres(options, _) => Ok(Self(Kind::Postgres(options, Some(bucket)))),
            Kind::Folder(_) => {
                Err(StoreError::invalid("store evidence in S3", "this needs a Postgres database"))
            }
        }
    }
}

impl fmt::Display for Location {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0 {
            Kind::Folder(path) => write!(formatter, "{}", path.display()),
            Kind::Postgres(options, _) => formatter.write_str(&describe(options)),
        }
    }
}

impl fmt::Debug for Location {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "Location({self})")
    }
}

/// The events, accounts and blobs at one [`Location`].
#[derive(Clone)]
pub struct Storage {
    ledgers: Arc<dyn Ledgers>,
    people: People,
    blobs: Arc<dyn BlobStore>,
    sqlite: Option<Arc<SqliteStore>>,
}

impl Storage {
    /// Creates the folder or the tables if necessary, and runs pending migrations.
    pub async fn open(location: &Location) -> Result<Self, StoreError> {
        match &location.0 {
            Kind::Folder(path) => Self::from_folder(DataFolder::create(path)?).await,
            Kind::Postgres(options, bucket) => {
                let store = Box::pin(PostgresStore::open((**options).clone())).await?;
                Self::from_postgres(store, bucket.as_ref()).await
            }
        }
    }

    /// Like [`open`](Self::open), but a mistyped location does not become a new installation.
    pub async fn open_existing(location: &Location) -> Result<Self, StoreError> {
        match &location.0 {
            Kind::Folder(path) => Self::from_folder(DataFolder::existing(path)?).await,
            Kind::Postgres(options, bucket) => {
                let store = Box::pin(PostgresStore::open_existing((**options).clone())).await?;
                Self::from_postgres(store, bucket.as_ref()).await
            }
        }
    }

    /// Opens the source of a [backup](crate::transfer::back_up), and leaves its schema as it is.
    /// Other uses can fail if its stored schema is not the current one.
    pub async fn open_unmigrated(location: &Location) -> Result<Self, StoreError> {
        let storage = match &location.0 {
            Kind::Folder(path) => {
                let folder = DataFolder::existing(path)?;
                Self::from_sqlite(SqliteStore::open_unmigrated(&folder).await?, folder.blobs())
            }
            Kind::Postgres(options, bucket) => {
                let store = Box::pin(PostgresStore::open_unmigrated((**options).clone())).await?;
                Self::from_postgres(store, bucket.as_ref()).await?
            }
        };
        let version = migrations::read_version(storage.database()).await?;
        if version > migrations::LATEST {
            let source = MigrateError::VersionMissing(version.try_into().unwrap_or_default());
            return Err(StoreError::Migrate { database: location.to_string(), source });
        }
        Ok(storage)
    }

    /// Opens a temporary database, of which no copy is kept, and migrates it to `version`.
    pub(crate) async fn open_scratch(
        folder: &DataFolder,
        blob_folder: PathBuf,
        version: usize,
    ) -> Result<Self, StoreError> {
        let store = SqliteStore::open_unmigrated(folder).await?;
        store.migrate_to(version).await?;
        Ok(Self::from_sqlite(store, blob_folder))
    }

    pub fn ledgers(&self) -> Arc<dyn Ledgers> {
        Arc::clone(&self.ledgers)
    }

    pub fn people(&self) -> People {
        self.people.clone()
    }

    pub fn blobs(&self) -> Arc<dyn BlobStore> {
        Arc::clone(&self.blobs)
    }

    pub fn postgres_pool(&self) -> Option<&PgPool> {
        self.database().postgres()
    }

    pub fn sqlite(&self) -> Option<&SqliteStore> {
        self.sqlite.as_deref()
    }

    pub fn folder(&self) -> Option<&DataFolder> {
        self.sqlite().map(|store| &store.folder)
    }

    /// Finishes pending writes and closes the connections.
    pub async fn close(&self) {
        self.ledgers.close().await;
    }

    pub(crate) fn database(&self) -> &Database {
        &self.people.database
    }

    async fn from_folder(folder: DataFolder) -> Result<Self, StoreError> {
        Ok(Self::from_sqlite(SqliteStore::open(&folder).await?, folder.blobs()))
    }

    fn from_sqlite(store: SqliteStore, blob_folder: PathBuf) -> Self {
        let store = Arc::new(store);
        let (people, files) = (store.people(), FileBlobStore::new(blob_folder));
        let blobs = Arc::new(LocalBlobStore::new(people.database.clone(), files));
        Self { ledgers: store.clone(), people, blobs, sqlite: Some(store) }
    }

    async fn from_postgres(
        store: PostgresStore,
        bucket: Option<&S3Config>,
    ) -> Result<Self, StoreError> {
        let people = store.people();
        let blobs = Arc::new(open_shared(&people.database, bucket).await?);
        Ok(Self { ledgers: Arc::new(store), people, blobs, sqlite: None })
    }
}
