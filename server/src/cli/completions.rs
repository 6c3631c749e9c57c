//! `inquest completions`.

use super::error::CliError;
use super::{EXIT_SUCCESS, Inquest};
use clap::{Args, CommandFactory};
use clap_complete::Shell;
use std::io::Write;

/// Print a completion script for a shell.
#[derive(Args)]
#[command(after_help = "\
Example:
  source <(inquest completions bash)

Exit codes: 0 printed, 1 failed.")]
pub(super) struct Arguments {
    /// Shell to generate the script for
    shell: Shell,
}

pub(super) fn run(arguments: &Arguments) -> Result<u8, CliError> {
    // `generate` panics on a write error, such as a closed pipe, so it writes to memory.
    let mut script = Vec::new();
    clap_complete::generate(arguments.shell, &mut Inquest::command(), "inquest", &mut script);
    std::io::stdout().write_all(&script).map_err(|error| {
        CliError::new("could not print the script", &error, "Redirect it to a file.")
    })?;
    Ok(EXIT_SUCCESS)
}
