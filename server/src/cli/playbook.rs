//! `inquest playbook`.

use super::error::CliError;
use super::{EXIT_CHECK_FAILED, EXIT_SUCCESS};
use clap::{Args, Subcommand};
use playbooks::{alerting_rules, built_in, load_file};
use std::io::Write;
use std::path::PathBuf;

/// Validate playbooks, or export their checks as alerting rules.
///
/// A server loads the built-in playbooks and every .toml file in the folder "playbooks" inside its
/// data folder.
#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub(super) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

const AFTER_HELP: &str = "\
Examples:
  inquest playbook check inquest-data/playbooks/pool-exhausted.toml
  inquest playbook rules > inquest-rules.yml

Exit codes: 0 success, 1 failed, 2 a playbook is invalid or unreadable.";

#[derive(Subcommand)]
enum Command {
    /// Validate playbook files, including their PromQL
    #[command(after_help = AFTER_HELP)]
    Check {
        /// Playbook files in TOML
        #[arg(required = true, value_name = "FILE")]
        files: Vec<PathBuf>,
    },
    /// Print the checks as Prometheus alerting rules
    #[command(after_help = AFTER_HELP)]
    Rules {
        /// Playbook files in TOML [default: the built-in playbooks]
        #[arg(value_name = "FILE")]
        files: Vec<PathBuf>,
    },
}

pub(super) fn run(arguments: &Arguments) -> Result<u8, CliError> {
    let (Command::Check { files } | Command::Rules { files }) = &arguments.command;
    let load = |file: &PathBuf| load_file(file).inspect_err(|error| eprintln!("{error}")).ok();
    let playbooks: Vec<_> = files.iter().filter_map(load).collect();
    if playbooks.len() < files.len() {
        return Ok(EXIT_CHECK_FAILED);
    }
    let output = match arguments.command {
        Command::Check { .. } => {
            files.iter().map(|file| format!("{}: valid\n", file.display())).collect()
        }
        Command::Rules { .. } if files.is_empty() => alerting_rules(&built_in(), &[]),
        Command::Rules { .. } => alerting_rules(&playbooks, &[]),
    };
    std::io::stdout().write_all(output.as_bytes()).map_err(|error| {
        CliError::new("could not print the result", &error, "Check where the output is redirected.")
    })?;
    Ok(EXIT_SUCCESS)
}
