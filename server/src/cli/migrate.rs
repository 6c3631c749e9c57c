//! `inquest migrate`.

use super::error::CliError;
use super::storage::{StorageOptions, make_optional};
use super::transfer::{create_progress_printer, explain, print_result};
use clap::Args;
use store::transfer::migrate;

/// Copy a data folder to an empty PostgreSQL database, and verify the copy.
///
/// Stop the folder's server first. Incidents keep their hashes, and passwords, sessions, links and
/// tokens stay valid. The folder keeps its data and its playbooks and traps. After an interruption,
/// run the same command again.
#[derive(Args)]
#[command(mut_arg("data", |data| make_optional(data).required(true).help("Data folder to copy")))]
#[command(mut_arg("database", |database| database.required(true)))]
#[command(after_help = "\
Example:
  inquest migrate --data ./inquest-data --database postgres://inquest@db.example/inquest

Exit codes: 0 copied and verified, 1 failed; the reason is on standard error.")]
pub(super) struct Arguments {
    #[command(flatten)]
    storage: StorageOptions,
}

pub(super) async fn run(Arguments { storage }: Arguments) -> Result<u8, CliError> {
    let (folder, target) = (storage.folder(), storage.locate_quietly()?);
    let context = format!("could not migrate {} to {target}", folder.display());
    let migrated = migrate(folder, &target, &create_progress_printer()).await;
    let ledgers = migrated.map_err(|error| explain(&storage, &context, &error))?;
    print_result(&ledgers, &format!("Migrated to {target} and verified."))
}
