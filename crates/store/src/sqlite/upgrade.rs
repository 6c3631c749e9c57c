//! The copy of the database that is kept before a migration, as the way to undo an upgrade.
//!
//! It would also keep what is later redacted or deleted, so the first purge after either removes it.

use super::SqliteStore;
use crate::deletion::{Removals, count_removals};
use crate::sql::{Database, SqliteConnections, sql};
use crate::{StoreError, migrations};
use sqlx::sqlite::SqliteConnectOptions;
use std::fs::{self, File};
use std::io;
use std::path::Path;
use std::sync::Arc;

/// The name of a finished copy continues with the version of its schema, and with nothing else.
const PREFIX: &str = "inquest.db.schema-";

pub(super) async fn copy_if_outdated(store: &SqliteStore) -> Result<(), StoreError> {
    let select = "select count(*) from sqlite_schema where name = 'events'";
    let (tables,): (i64,) = sql("read the schema", select).fetch_one(&store.database).await?;
    if tables == 0 {
        return Ok(());
    }
    let version = migrations::read_version(&store.database).await?;
    if version >= migrations::LATEST {
        return Ok(());
    }
    let root = store.folder.root();
    let path = root.join(format!("{PREFIX}{version}"));
    let failed = |source| StoreError::Folder {
        attempted: "copy the database to",
        path: path.clone(),
        source,
    };
    let unfinished = format!("{PREFIX}unfinished-");
    let copy = tempfile::Builder::new().prefix(&unfinished).tempfile_in(root).map_err(failed)?;
    store.copy_to(copy.path()).await?;
    // A process that has migrated the database in the meantime has kept its own copy.
    if migrations::read_version(&store.database).await? == version {
        copy.as_file().sync_all().map_err(failed)?;
        copy.persist(&path).map_err(|error| failed(error.error))?;
        File::open(root).and_then(|folder| folder.sync_all()).map_err(failed)?;
        tracing::info!(copy = %path.display(), "copied the database before migrating it");
    }
    Ok(())
}

/// Removes every copy that is not known to have all of the database's redactions and deletions.
pub(super) async fn remove_stale_copies(store: &SqliteStore) -> Result<(), StoreError> {
    let failed = |source| StoreError::Folder {
        attempted: "remove the database's earlier copy from",
        path: store.folder.root().to_owned(),
        source,
    };
    for entry in fs::read_dir(store.folder.root()).map_err(failed)? {
        let entry = entry.map_err(failed)?;
        let (path, name) = (entry.path(), entry.file_name().to_string_lossy().into_owned());
        let Some(version) = name.strip_prefix(PREFIX) else { continue };
        let is_finished = version.parse::<usize>().is_ok();
        let removals = count_removals(&store.database).await?;
        if is_finished && count_removals_in(&path).await == Some(removals) {
            continue;
        }
        match fs::remove_file(&path) {
            Ok(()) => tracing::info!(copy = %path.display(), "removed a copy of the database"),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => return Err(failed(error)),
        }
    }
    Ok(())
}

async fn count_removals_in(copy: &Path) -> Option<Removals> {
    let options = SqliteConnectOptions::new().filename(copy).read_only(true).immutable(true);
    let connections = Arc::new(SqliteConnections::open(options).await.ok()?);
    let removals = count_removals(&Database::Sqlite(connections.clone())).await;
    connections.close().await;
    removals.ok()
}
