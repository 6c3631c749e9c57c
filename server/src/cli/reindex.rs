//! `inquest reindex`.

use super::DONE;
use super::problem::Problem;
use clap::Args;
use std::path::PathBuf;
use store::{DataFolder, Ledgers, SqliteStore, StoreError};

/// Make the texts of all incidents searchable anew.
///
/// Compares the index with the record, ledger by ledger, and builds it again where they differ. Works beside a running server.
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

pub(super) async fn run(arguments: Arguments) -> Result<u8, Problem> {
    let what = format!("could not index {}", arguments.data.display());
    let failed = |error: StoreError| Problem::of_data(&what, &error);
    let folder = DataFolder::existing(&arguments.data).map_err(failed)?;
    let store = SqliteStore::open(&folder).await.map_err(failed)?;
    for row in store.list_ledgers().await.map_err(failed)? {
        let wrong = store.reindex(&row.ledger).await.map_err(failed)?;
        println!("{}: {wrong} texts were not as they should be", row.slug);
    }
    store.close().await;
    Ok(DONE)
}
