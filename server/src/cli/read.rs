//! `inquest read`.

use super::error::CliError;
use super::{EXIT_CHECK_FAILED, EXIT_SUCCESS};
use clap::Args;
use evidence::responses::saved::{Kind, read_any};
use evidence::time::{Zone, read_zone};
use file_readers::files::readers::{analyze_with_patterns, list_names, log};
use file_readers::input::gunzip;
use file_readers::logs::patterns::{Miner, Patterns, list_pattern_ids};
use file_readers::{FileAnalysis, Options, Reader, analyze_as};
use serde::Serialize;
use sources::clock::Clock;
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

/// Analyze a thread dump, log, command output or saved response, and print JSON.
///
/// For a file, prints `kind`, `summary`, `warnings`, the lines read and skipped under `input`, and
/// the analysis. The file may be gzipped, UTF-16 or Windows-1252. The kind `log` adds `patterns`,
/// each with its `id`, `template` and `count`.
///
/// For a response, prints `outcome` (value, zero, no_data or could_not_ask), `proven`, `reason`,
/// `headline`, `partial`, `truncated`, `warnings` and the data. A zero is never `proven` here,
/// because that requires a control query. The response may be gzipped.
#[derive(Args)]
#[command(after_help = "\
Examples:
  jstack -l 4711 | inquest read thread-dump
  inquest read auto server.log.gz --zone Europe/Berlin
  inquest read log app.log --pattern-ids
  inquest read prometheus answer.json
  curl -s 'http://127.0.0.1:9090/api/v1/query?query=up' | inquest read prometheus
  inquest read search error.json --status 404

Exit codes: 0 parsed, 1 input unreadable, 2 not of that kind; `reason` or `warnings` says why.")]
pub(super) struct Arguments {
    #[arg(value_parser = parse_kind, help = describe_kinds())]
    kind: InputKind,
    /// File to read; - is standard input
    #[arg(default_value = "-")]
    file: PathBuf,
    /// HTTP status of the response
    #[arg(long, default_value_t = 200, value_name = "N", value_parser = clap::value_parser!(u16).range(100..=599))]
    status: u16,
    /// Content-Type of the response
    #[arg(long, value_name = "TYPE")]
    content_type: Option<String>,
    /// Time zone of a file's times that state none, such as +02:00 or Europe/Berlin
    #[arg(long, value_parser = parse_zone, allow_hyphen_values = true)]
    zone: Option<Zone>,
    /// Print only the ID of each line's pattern, for any text file
    #[arg(long)]
    pattern_ids: bool,
}

#[derive(Serialize)]
struct FileOutput {
    #[serde(flatten)]
    analysis: FileAnalysis,
    #[serde(flatten)]
    patterns: Option<Patterns>,
}

#[derive(Clone, Copy)]
enum InputKind {
    Response(Kind),
    /// `None` detects the kind.
    File(Option<Reader>),
}

pub(super) fn run(arguments: &Arguments) -> Result<u8, CliError> {
    match arguments.kind {
        _ if arguments.pattern_ids => print_pattern_ids(arguments),
        InputKind::Response(kind) => read_response(arguments, kind),
        InputKind::File(kind) => read_file(arguments, kind),
    }
}

fn read_file(arguments: &Arguments, reader: Option<Reader>) -> Result<u8, CliError> {
    let output = with_file(arguments, |source, options| {
        if reader == Some(log::READER) {
            let (analysis, mined) =
                analyze_with_patterns(reader, source, options, Miner::default())?;
            return Ok(FileOutput { analysis, patterns: Some(mined) });
        }
        Ok(FileOutput { analysis: analyze_as(reader, source, options)?, patterns: None })
    })?;
    print_json(&output)?;
    let is_recognized = reader == Some(output.analysis.reader) || output.analysis.is_recognized();
    Ok(if is_recognized { EXIT_SUCCESS } else { EXIT_CHECK_FAILED })
}

fn print_pattern_ids(arguments: &Arguments) -> Result<u8, CliError> {
    let ids = with_file(arguments, list_pattern_ids)?;
    print(|out| ids.iter().try_for_each(|id| writeln!(out, "{id}")))?;
    for warning in &ids.warnings {
        eprintln!("warning: {warning}");
    }
    if ids.is_binary {
        eprintln!("{} is not a text file, so it has no patterns.", arguments.file.display());
        return Ok(EXIT_CHECK_FAILED);
    }
    Ok(EXIT_SUCCESS)
}

/// Passes the file, or standard input for `-`, to `read`.
fn with_file<T>(
    arguments: &Arguments,
    read: impl FnOnce(&mut dyn Read, &Options) -> io::Result<T>,
) -> Result<T, CliError> {
    let Arguments { file, zone, .. } = arguments;
    let name = file.file_name().unwrap_or_default().display().to_string();
    let options = Options { name, recorded_at: Clock::system().now(), zone: zone.clone() };
    let result = match file.to_str() {
        Some("-") => read(&mut io::stdin().lock(), &options),
        _ => fs::File::open(file).and_then(|mut file| read(&mut file, &options)),
    };
    result.map_err(|error| explain_unreadable(file, &error))
}

fn print_json(value: &impl Serialize) -> Result<(), CliError> {
    print(|out| {
        serde_json::to_writer_pretty(&mut *out, value)?;
        writeln!(out)
    })
}

fn print(write: impl FnOnce(&mut dyn Write) -> io::Result<()>) -> Result<(), CliError> {
    let mut out = io::BufWriter::new(io::stdout().lock());
    write(&mut out).and_then(|()| out.flush()).map_err(|error| {
        CliError::new("could not print the result", &error, "Check where standard output goes.")
    })
}

fn read_response(arguments: &Arguments, kind: Kind) -> Result<u8, CliError> {
    let body = gunzip(read_input(&arguments.file)?).map_err(|error| {
        CliError::new("could not unpack the gzipped response", &error, "Save the response again.")
    })?;
    let mut reading = read_any(kind, arguments.status, arguments.content_type.as_deref(), &body);
    reading.describe_change(None);
    print_json(&reading.to_json())?;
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
    fs::read(file).map_err(|error| explain_unreadable(file, &error))
}

fn explain_unreadable(file: &Path, error: &io::Error) -> CliError {
    CliError::new(
        format!("could not read {}", file.display()),
        error,
        "Check the path and the permissions of the file.",
    )
}

fn describe_kinds() -> String {
    let mut names = list_names();
    let last = names.pop().unwrap_or_default();
    format!("auto, {} or {last}; for a response, prometheus or search", names.join(", "))
}

fn parse_kind(text: &str) -> Result<InputKind, String> {
    match (text, text.parse::<Kind>(), text.parse::<Reader>()) {
        ("auto", ..) => Ok(InputKind::File(None)),
        (_, Ok(kind), _) => Ok(InputKind::Response(kind)),
        (.., Ok(kind)) => Ok(InputKind::File(Some(kind))),
        (.., Err(error)) => Err(format!("{error}, prometheus, search or auto")),
    }
}

fn parse_zone(text: &str) -> Result<Zone, &'static str> {
    read_zone(text, |name| core_services::requests::zones::zone(name, Clock::system().now()))
        .ok_or("write an offset such as +02:00, or a name such as Europe/Berlin")
}
