//! `inquest restore`.

use super::error::CliError;
use super::storage::StorageOptions;
use super::transfer::{create_progress_printer, explain, print_result};
use clap::Args;
use std::path::PathBuf;
use store::transfer::{restore_to_folder, restore_to_postgres};

/// Restore a backup to a new data folder or an empty PostgreSQL database.
///
/// The whole backup is verified first, and existing data is never overwritten. Restoring to
/// PostgreSQL unpacks the backup in TMPDIR. After an interruption, run the same command again.
#[derive(Args)]
#[command(after_help = "\
Examples:
  inquest restore inquest.tar --data ./restored
  inquest restore inquest.tar --database postgres://inquest@db.example/restored

Exit codes: 0 restored and verified, 1 failed; the reason is on standard error.")]
pub(super) struct Arguments {
    /// File written by `inquest backup`; may be compressed with gzip
    file: PathBuf,
    #[command(flatten)]
    storage: StorageOptions,
}

pub(super) async fn run(Arguments { file, storage }: Arguments) -> Result<u8, CliError> {
    storage.require_one_target("could not restore")?;
    let (folder, target) = (storage.folder(), storage.locate()?);
    let context = format!("could not restore {} to {target}", file.display());
    let progress = create_progress_printer();
    let restored = if storage.uses_postgres() {
        restore_to_postgres(&file, &target, folder, &progress).await
    } else {
        restore_to_folder(&file, folder, &progress).await
    };
    let restored = restored.map_err(|error| explain(&storage, &context, &error))?;
    if restored.definitions > 0 {
        eprintln!("The playbooks and traps are in {}.", folder.display());
    }
    print_result(&restored.ledgers, &format!("Restored to {target} and verified."))
}
