//! `inquest reindex`.

use super::EXIT_SUCCESS;
use super::error::CliError;
use super::storage::StorageOptions;
use clap::Args;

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
    #[command(flatten)]
    storage: StorageOptions,
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, CliError> {
    let context = "could not rebuild the search index";
    let failed = |error| arguments.storage.explain(context, &error);
    let store = arguments.storage.open(context).await?.ledgers();
    for row in store.list_ledgers().await.map_err(failed)? {
        let repaired = store.reindex(&row.ledger).await.map_err(failed)?;
        println!("{}: {repaired} index entries repaired", row.slug);
    }
    store.close().await;
    Ok(EXIT_SUCCESS)
}
