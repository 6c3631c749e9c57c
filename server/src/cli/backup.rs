//! `inquest backup`.

use super::error::CliError;
use super::storage::StorageOptions;
use super::transfer::{create_progress_printer, explain};
use super::{EXIT_CHECK_FAILED, EXIT_SUCCESS};
use clap::Args;
use core_services::audit::{AuditAction, Entry, record};
use evidence::display::format_count;
use sources::clock::Clock;
use std::path::PathBuf;
use store::Storage;
use store::transfer::{Backup, back_up};

/// Back up a data folder or a PostgreSQL database to one file. Safe while servers are running.
///
/// The file is a tar archive of a database snapshot, all evidence, custom playbooks and traps, for
/// `inquest restore`. It contains incident data and password hashes, so protect it like the
/// database. Later redactions do not affect it.
#[derive(Args)]
#[command(after_help = "\
Examples:
  inquest backup inquest.tar --data ./inquest-data
  inquest backup inquest.tar --database postgres://inquest@db.example/inquest

Exit codes: 0 written, 1 not written (no partial file remains), 2 written, but an incident is damaged.")]
pub(super) struct Arguments {
    /// File to write; must not exist
    file: PathBuf,
    #[command(flatten)]
    storage: StorageOptions,
}

pub(super) async fn run(Arguments { file, storage: options }: Arguments) -> Result<u8, CliError> {
    options.require_one_target("could not back up")?;
    let context = format!("could not back {} up to {}", options.locate_quietly()?, file.display());
    if file.exists() {
        let hint = "Name a new file, or move the old one away.";
        return Err(CliError::with_cause(context, "the file already exists", hint));
    }
    let opened = Storage::open_unmigrated(&options.locate()?).await;
    let storage = opened.map_err(|error| options.explain(&context, &error))?;
    let written = back_up(&storage, options.folder(), &file, &create_progress_printer()).await;
    if written.is_ok() {
        let entry = Entry::from_command_line(AuditAction::Exported).detail("Backup");
        record(&storage.people(), Clock::system().now(), entry).await;
    }
    storage.close().await;
    let Backup { contents, damage, .. } =
        written.map_err(|error| explain(&options, &context, &error))?;
    println!("{}: the database and {}", file.display(), format_count(contents.bodies, "blob"));
    if contents.definitions > 0 {
        println!("playbooks and traps: {}", contents.definitions);
    }
    if damage.is_empty() {
        return Ok(EXIT_SUCCESS);
    }
    for problem in damage {
        eprintln!("{problem}");
    }
    eprintln!(
        "Keep your earlier backups. `inquest restore` refuses this one, but tar can unpack it."
    );
    Ok(EXIT_CHECK_FAILED)
}
