//! `inquest incident`.

use super::error::CliError;
use super::storage::StorageOptions;
use super::token::{explain, open_engine, print_result};
use api::backend::Backend;
use clap::{Args, Subcommand};
use engine::{Engine, command_line_session};
use ledger::id::Slug;

/// List all incidents, or give one a new coordinator.
///
/// Use this when no member can manage a private incident any more. The server may be running.
#[derive(Args)]
#[command(after_help = "\
Examples:
  inquest incident list --data ./inquest-data
  inquest incident recover p-3f9c01d2a47b --to Ada --data ./inquest-data

Exit codes: 0 done; 1 failed, the reason is on standard error.")]
pub(super) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// List the incidents, including private ones
    List {
        #[command(flatten)]
        storage: StorageOptions,
    },
    /// Make an account the coordinator, and record that in the incident
    Recover {
        /// Slug of the incident
        slug: String,
        /// Name of the new coordinator
        #[arg(long, value_name = "ACCOUNT")]
        to: String,
        #[command(flatten)]
        storage: StorageOptions,
    },
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, CliError> {
    let (Command::List { storage } | Command::Recover { storage, .. }) = &arguments.command;
    let engine = open_engine(storage).await?;
    let output = match arguments.command {
        Command::List { .. } => list(&engine).await,
        Command::Recover { slug, to, .. } => recover(&engine, &Slug(slug), &to).await,
    };
    engine.store.close().await;
    print_result(&output?)
}

async fn list(engine: &Engine) -> Result<String, CliError> {
    let incidents = engine.summarize_incidents(&command_line_session()).await;
    let incidents = incidents.map_err(|error| explain("could not list the incidents", error))?;
    let width = incidents.iter().map(|one| one.row.slug.0.len()).fold("SLUG".len(), usize::max);
    let mut lines = vec![format!("{:<width$}  VISIBILITY  TITLE", "SLUG")];
    for incident in incidents {
        let visibility = if incident.private { "private" } else { "everyone" };
        let title = incident.row.title.replace(char::is_control, " ");
        lines.push(format!("{:<width$}  {visibility:<10}  {title}", incident.row.slug.0));
    }
    Ok(lines.join("\n"))
}

async fn recover(engine: &Engine, slug: &Slug, account: &str) -> Result<String, CliError> {
    let recovered = engine.recover_incident(slug, account).await;
    recovered.map_err(|error| explain("could not recover the incident", error))?;
    Ok(format!("{account} coordinates {slug}"))
}
