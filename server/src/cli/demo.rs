//! `inquest demo`.

use super::error::CliError;
use super::logs::LogOptions;
use super::serve::serve;
use super::storage::{StorageOptions, make_optional};
use crate::serve::{Flags, Options};
use clap::Args;
use std::net::SocketAddr;
use std::path::PathBuf;

/// Serve the demo incidents on localhost.
///
/// Visitors choose a demo user. The drill and the finished Kafka incident query a simulated cluster,
/// and the ticket shop replays a recording. Results are labelled as simulated or recorded.
/// The clock continues from the ticket shop's page, unless --config adds real sources.
/// Without --data or --database, changes go to a temporary folder that is deleted on exit.
#[derive(Args)]
#[command(mut_arg("data", make_optional))]
// The demo has no sign-in, so it must not pick up a real database from the environment.
#[command(mut_args(|flag| match flag.get_id().as_str() {
    "database" | "evidence_store" => flag.env(None),
    _ => flag,
}))]
#[command(after_help = "\
Example:
  inquest demo --listen 127.0.0.1:3000

Exit codes: 0 clean shutdown, 1 failed.")]
pub(super) struct Arguments {
    /// Loopback address and port to listen on; port 0 selects a free port
    #[arg(long, default_value = "127.0.0.1:3000", value_name = "ADDR")]
    listen: SocketAddr,
    #[command(flatten)]
    storage: StorageOptions,
    /// Configuration file with additional sources for your own incidents
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    #[command(flatten)]
    logs: LogOptions,
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, CliError> {
    arguments.logs.start();
    let Arguments { listen, mut storage, config, .. } = arguments;
    let temporary;
    if storage.data.is_none() {
        temporary =
            tempfile::Builder::new().prefix("inquest-demo-").tempdir().map_err(|error| {
                let context = "could not create a temporary folder for the demo";
                CliError::new(context, &error, "Name a folder with --data.")
            })?;
        storage.data = Some(temporary.path().to_owned());
    }
    let options = Options { listen, data: storage.folder().to_owned(), config, demo: true };
    serve(&storage, options, Flags::default()).await
}
