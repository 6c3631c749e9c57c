//! `inquest trap`.

use super::error::CliError;
use super::{EXIT_CHECK_FAILED, EXIT_SUCCESS};
use clap::{Args, Subcommand};
use std::io::{self, Write};
use std::path::PathBuf;
use traps::{InvalidTrap, Language, QueryResult, Trap, Tree, built_in, load_file};

/// Validate trap files, or look for traps in queries.
///
/// A server loads the built-in traps and every .toml file in the folder "traps" inside its data
/// folder.
#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub(super) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

const AFTER_HELP: &str = "\
Examples:
  inquest trap check inquest-data/traps/team.toml
  inquest trap find 'sum(up == 0)'
  inquest trap find --language lucene --file team.toml 'level:ERROR and timeout'

Exit codes: 0 success, 1 failed, 2 a file is invalid, or a query has a trap or does not parse.";

#[derive(Subcommand)]
enum Command {
    /// Validate trap files against their own examples
    #[command(after_help = AFTER_HELP)]
    Check {
        /// Trap files in TOML
        #[arg(required = true, value_name = "FILE")]
        files: Vec<PathBuf>,
    },
    /// Print the warnings that the editor would show, without running the queries
    #[command(after_help = AFTER_HELP)]
    Find {
        /// Query texts
        #[arg(required = true, value_name = "QUERY")]
        queries: Vec<String>,
        /// promql, lucene, kql, dsl or esql
        #[arg(long, default_value = "promql")]
        language: Language,
        /// Use the traps in this file instead of the built-in ones
        #[arg(long)]
        file: Option<PathBuf>,
    },
}

pub(super) fn run(arguments: &Arguments) -> Result<u8, CliError> {
    let report = build_report(&arguments.command).inspect_err(|error| eprintln!("{error}"));
    let Ok(report) = report else { return Ok(EXIT_CHECK_FAILED) };
    io::stdout().write_all(report.as_bytes()).map_err(|error| {
        CliError::new("could not print the result", &error, "Check where the output is redirected.")
    })?;
    let has_warnings = matches!(arguments.command, Command::Find { .. }) && !report.is_empty();
    Ok(if has_warnings { EXIT_CHECK_FAILED } else { EXIT_SUCCESS })
}

fn build_report(command: &Command) -> Result<String, InvalidTrap> {
    match command {
        Command::Check { files } => files
            .iter()
            .map(|file| load_file(file).map(|_| format!("{}: valid\n", file.display())))
            .collect(),
        Command::Find { queries, language, file } => {
            let custom = file.as_deref().map(load_file).transpose()?;
            let traps = custom.as_deref().unwrap_or_else(|| built_in());
            Ok(queries.iter().map(|query| list_warnings(traps, *language, query)).collect())
        }
    }
}

fn list_warnings(traps: &[Trap], language: Language, query: &str) -> String {
    let Some(tree) = Tree::parse(language, query, None) else {
        return format!("{query}\n  not checked: too large, or not valid {}\n", language.as_str());
    };
    let describe = |trap: &Trap| {
        let correction = trap.correct(&tree).map(|text| format!("  corrected: {text}\n"));
        format!("{query}\n  {}: {}\n{}", trap.id, trap.warning, correction.unwrap_or_default())
    };
    traps.iter().filter(|trap| trap.is_raised(&tree, QueryResult::Unknown)).map(describe).collect()
}
