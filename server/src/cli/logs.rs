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

/// Log targets of earlier releases and the targets that replace them.
const MOVED_TARGETS: [(&str, &str); 17] = [
    ("engine::auth", "engine::access::auth"),
    ("engine::calculations", "engine::analyses::calculations"),
    ("engine::commands::feeds", "engine::queries::feeds"),
    ("engine::commands::redact", "engine::redaction"),
    ("engine::drawing", "engine::exports::drawing"),
    ("engine::following", "engine::alerts::following"),
    ("engine::related", "engine::alerts::related"),
    ("server=", "engine="),
    ("server=", "sources="),
    ("server=", "store="),
    ("server::auth", "engine::access::auth"),
    ("server::bodies", "store"),
    ("server::bundle", "store::bundle"),
    ("server::drawing", "engine::exports::drawing"),
    ("server::engine", "engine"),
    ("server::sources", "sources"),
    ("server::store", "store"),
];

fn parse_filter(text: &str) -> Result<EnvFilter, tracing_subscriber::filter::ParseError> {
    // The MCP library logs several lines per request, and whole messages at debug level.
    let mut directives = vec!["rmcp=off".to_owned(), text.to_owned()];
    for (old, new) in MOVED_TARGETS {
        directives.extend(
            text.split(',')
                .filter_map(|directive| Some(format!("{new}{}", directive.strip_prefix(old)?))),
        );
    }
    directives.join(",").parse()
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_released_target_selects_the_crate_that_it_moved_to() {
        let filter = super::parse_filter("warn,server::sources=debug").unwrap().to_string();
        assert!(filter.split(',').any(|directive| directive == "sources=debug"), "{filter}");
    }
}
