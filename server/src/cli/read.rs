//! `inquest read`.

use super::error::CliError;
use super::{EXIT_CHECK_FAILED, EXIT_SUCCESS};
use clap::Args;
use evidence::kind::{Kind, UnknownKind, read_any};
use std::fs;
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};

/// Reason codes for unparsable input. Any other code is a well-formed error from the source.
const PARSE_FAILURE_CODES: [&str; 8] = [
    "not_prometheus",
    "not_search",
    "malformed",
    "cut_off",
    "empty_body",
    "login_page",
    "exporter_page",
    "proxy_error",
];

/// Parse and classify a saved response from a source.
///
/// Prints JSON with `outcome` (value, zero, no_data or could_not_ask), `proven`, `reason`,
/// `headline`, `partial`, `truncated`, `warnings` and the data. A zero is never `proven` here,
/// because that requires a control query.
#[derive(Args)]
#[command(after_help = "\
Examples:
  inquest read prometheus answer.json
  curl -s 'http://127.0.0.1:9090/api/v1/query?query=up' | inquest read prometheus
  inquest read search error.json --status 404

Exit codes: 0 parsed, 1 input unreadable, 2 not a valid response; `reason` says why.")]
pub(super) struct Arguments {
    /// Source kind: prometheus or search
    #[arg(value_parser = parse_kind)]
    kind: Kind,
    /// File with the response body; - is standard input
    #[arg(default_value = "-")]
    file: PathBuf,
    /// HTTP status of the response
    #[arg(long, default_value_t = 200, value_name = "N", value_parser = clap::value_parser!(u16).range(100..=599))]
    status: u16,
    /// Content-Type of the response
    #[arg(long, value_name = "TYPE")]
    content_type: Option<String>,
}

pub(super) fn run(arguments: &Arguments) -> Result<u8, CliError> {
    let body = read_input(&arguments.file)?;
    let reading =
        read_any(arguments.kind, arguments.status, arguments.content_type.as_deref(), &body);
    writeln!(io::stdout().lock(), "{:#}", reading.to_json()).map_err(|error| {
        CliError::new("could not print the result", &error, "Check where standard output goes.")
    })?;
    let parsed =
        reading.reason.is_none_or(|reason| !PARSE_FAILURE_CODES.contains(&reason.code.as_str()));
    Ok(if parsed { EXIT_SUCCESS } else { EXIT_CHECK_FAILED })
}

/// Reads a file, or standard input for `-`.
pub(super) fn read_input(file: &Path) -> Result<Vec<u8>, CliError> {
    if file.as_os_str() == "-" {
        let mut bytes = Vec::new();
        let read = io::stdin().lock().read_to_end(&mut bytes);
        return read.map(|_| bytes).map_err(|error| {
            CliError::new("could not read standard input", &error, "Name a file instead.")
        });
    }
    fs::read(file).map_err(|error| {
        CliError::new(
            format!("could not read {}", file.display()),
            &error,
            "Check the path and the permissions of the file.",
        )
    })
}

fn parse_kind(text: &str) -> Result<Kind, UnknownKind> {
    text.parse()
}
