//! Logging options. Logs go to standard error.

use clap::{Args, ValueEnum};
use std::io::{self, IsTerminal};
use tracing_subscriber::EnvFilter;

#[derive(Args)]
pub(super) struct LogOptions {
    /// Log format
    #[arg(long, value_enum, default_value_t = Format::Text, value_name = "FORMAT")]
    log_format: Format,
    /// Log level (error, warn, info, debug) or a filter such as info,sources=debug
    #[arg(long, default_value = "info", value_name = "FILTER", env = "INQUEST_LOG", value_parser = parse_filter)]
    log: EnvFilter,
}

#[derive(Clone, Copy, ValueEnum)]
enum Format {
    /// Human-readable text
    Text,
    /// One JSON object per line
    Json,
}

impl LogOptions {
    /// Installs the global subscriber.
    pub(super) fn start(self) {
        // A failed log write would be reported with `eprintln!`, which panics when standard error
        // is on a full disk.
        let logs = tracing_subscriber::fmt()
            .log_internal_errors(false)
            .with_env_filter(self.log)
            .with_writer(io::stderr);
        // On a terminal, the default respects `NO_COLOR`.
        let logs = if io::stderr().is_terminal() { logs } else { logs.with_ansi(false) };
        match self.log_format {
            Format::Text => logs.init(),
            Format::Json => logs.json().init(),
        }
    }
}

fn parse_filter(text: &str) -> Result<EnvFilter, tracing_subscriber::filter::ParseError> {
    // The MCP library logs several lines per request, and whole messages at debug level. Of two
    // directives for one target, the later one counts.
    format!("rmcp=off,{text}").parse()
}
