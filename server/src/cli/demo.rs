//! `inquest demo`.

use super::error::CliError;
use super::logs::LogOptions;
use super::serve::serve;
use crate::serve::{Flags, Options};
use clap::Args;
use std::net::SocketAddr;
use std::path::PathBuf;

/// Serve the demo incident on localhost.
///
/// Visitors choose a demo user. Query results come from a recording and are labelled as such.
/// The clock continues from the end of the story, unless --config adds real sources.
/// Without --data, changes go to a temporary folder that is deleted on exit.
#[derive(Args)]
#[command(after_help = "\
Example:
  inquest demo --listen 127.0.0.1:3000

Exit codes: 0 clean shutdown, 1 failed.")]
pub(super) struct Arguments {
    /// Loopback address and port to listen on; port 0 selects a free port
    #[arg(long, default_value = "127.0.0.1:3000", value_name = "ADDR")]
    listen: SocketAddr,
    /// Data folder, to keep changes between runs
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Configuration file with additional sources for your own incidents
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    #[command(flatten)]
    logs: LogOptions,
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, CliError> {
    arguments.logs.start();
    let Arguments { listen, data, config, .. } = arguments;
    match data {
        Some(data) => serve(Options { listen, data, config, demo: true }, Flags::default()).await,
        None => {
            let folder =
                tempfile::Builder::new().prefix("inquest-demo-").tempdir().map_err(|error| {
                    CliError::new(
                        "could not create a temporary folder for the demo",
                        &error,
                        "Name a folder with --data.",
                    )
                })?;
            serve(
                Options { listen, data: folder.path().to_owned(), config, demo: true },
                Flags::default(),
            )
            .await
        }
    }
}
