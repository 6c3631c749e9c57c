//! `inquest reindex`.

use super::EXIT_SUCCESS;
use super::error::CliError;
use clap::Args;
use std::path::PathBuf;
use store::{DataFolder, Ledgers, SqliteStore, StoreError};

/// Rebuild the search index.
///
/// Compares the index with each incident's events and repairs any differences. Safe while a server
/// is running.
#[derive(Args)]
#[command(after_help = "\
Examples:
  inquest reindex --data ./inquest-data

Exit codes: 0 done, 1 not done; the reason is on standard error.")]
pub(super) struct Arguments {
    /// Data folder
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, CliError> {
    let context = format!("could not index {}", arguments.data.display());
    let failed = |error: StoreError| CliError::from_store(&context, &error);
    let folder = DataFolder::existing(&arguments.data).map_err(failed)?;
    let store = SqliteStore::open(&folder).await.map_err(failed)?;
    for row in store.list_ledgers().await.map_err(failed)? {
        let repaired = store.reindex(&row.ledger).await.map_err(failed)?;
        println!("{}: {repaired} index entries repaired", row.slug);
    }
    store.close().await;
    Ok(EXIT_SUCCESS)
}
