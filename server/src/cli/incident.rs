//! `inquest incident`.

use super::error::CliError;
use super::storage::StorageOptions;
use super::table::start_table;
use super::token::{explain, open_engine, print_result};
use clap::{Args, Subcommand};
use comfy_table::CellAlignment;
use core_services::access::command_line_session;
use engine::Engine;
use evidence::display::format_size;
use ledger::id::Slug;
use ledger::model::refusal::RefusalKind;
use service_types::error::ApiError;
use services::RedactionService;
use std::io;
use store::DataFolder;

/// List all incidents, delete one, or give one a new coordinator.
///
/// These commands also reach private incidents. The server may be running.
#[derive(Args)]
#[command(after_help = "\
Examples:
  inquest incident list --data ./inquest-data
  inquest incident recover p-3f9c01d2a47b --to Ada --data ./inquest-data
  inquest incident delete false-alarm --data ./inquest-data

Exit codes: 0 done; 1 failed, the reason is on standard error.")]
pub(super) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// List the incidents and their stored sizes, including private ones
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
    /// Delete an incident with its evidence, tokens and invite links. This cannot be undone
    Delete {
        /// Slug of the incident
        slug: String,
        /// The slug again; without this option, it is read from standard input
        #[arg(long, value_name = "SLUG")]
        confirm: Option<String>,
        #[command(flatten)]
        storage: StorageOptions,
    },
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, CliError> {
    let (Command::List { storage }
    | Command::Recover { storage, .. }
    | Command::Delete { storage, .. }) = &arguments.command;
    if matches!(arguments.command, Command::Delete { .. }) {
        storage.require_one_target("could not delete the incident")?;
    }
    // These commands are how an operator frees a full disk, and opening SQLite needs some space.
    let _freed = match DataFolder::existing(storage.folder()) {
        Ok(folder) => Some(folder.free_space_if_full().await),
        Err(_) => None,
    };
    let engine = open_engine(storage).await?;
    let output = match arguments.command {
        Command::List { .. } => list(&engine).await,
        Command::Recover { slug, to, .. } => recover(&engine, &Slug(slug), &to).await,
        Command::Delete { slug, confirm, .. } => delete(&engine, &Slug(slug), confirm).await,
    };
    engine.store.close().await;
    print_result(&output?)
}

async fn list(engine: &Engine) -> Result<String, CliError> {
    let incidents = engine.redactor.list_stored_incidents(&command_line_session()).await;
    let incidents = incidents.map_err(|error| explain("could not list the incidents", error))?;
    let mut table = start_table(&["SLUG", "VISIBILITY", "SIZE", "TITLE"]);
    if let Some(sizes) = table.column_mut(2) {
        sizes.set_cell_alignment(CellAlignment::Right);
    }
    for incident in incidents {
        let visibility = if incident.private { "private" } else { "everyone" };
        let title = incident.row.title.replace(char::is_control, " ");
        let size = format_size(incident.bytes);
        table.add_row([incident.row.slug.0.as_str(), visibility, size.as_str(), title.as_str()]);
    }
    Ok(table.trim_fmt())
}

async fn recover(engine: &Engine, slug: &Slug, account: &str) -> Result<String, CliError> {
    let recovered = engine.members.recover_incident(slug, account).await;
    recovered.map_err(|error| explain("could not recover the incident", error))?;
    Ok(format!("{account} coordinates {slug}"))
}

async fn delete(engine: &Engine, slug: &Slug, confirm: Option<String>) -> Result<String, CliError> {
    let context = "could not delete the incident";
    let ledger = engine.incidents.ledger_at(slug).await.map_err(|error| explain(context, error))?;
    let confirmation = match confirm {
        Some(confirmation) => confirmation,
        None => ask_for_slug(slug)
            .map_err(|error| CliError::new(context, &error, "Give the slug with --confirm."))?,
    };
    match engine.redactor.delete_incident(&command_line_session(), slug, &confirmation).await {
        Ok(()) => Ok(format!("{slug} is deleted; the audit log calls it {ledger}")),
        // The incident may be deleted already, which the refusal says.
        Err(ApiError::Refused { refusal }) if refusal.kind == RefusalKind::Conflict => {
            Err(CliError::with_cause(refusal.what, refusal.why, refusal.todo))
        }
        Err(error) => Err(explain(context, error)),
    }
}

fn ask_for_slug(slug: &Slug) -> io::Result<String> {
    eprintln!("This deletes {slug} and its evidence for good. Type the slug to confirm:");
    let mut line = String::new();
    io::stdin().read_line(&mut line)?;
    Ok(line)
}
