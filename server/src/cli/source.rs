//! `inquest source`.

mod describe;
mod logs;
mod tools;

use super::error::CliError;
use super::serve::SourceUrls;
use super::{EXIT_CHECK_FAILED, EXIT_SUCCESS};
use crate::serve::{load_custom_entries, load_declared_scopes};
use clap::{Args, Subcommand};
use scan::changes::CustomEntries;
use sources::clock::Clock;
use sources::config::{Config, ConfigError, SourceOptionsMap};
use sources::{HealthState, Source, Sources};
use std::path::{Path, PathBuf};

/// Inspect the configured sources.
#[derive(Args)]
pub(super) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    Check(Check),
    Describe(describe::Describe),
}

/// Connect to every configured source and print its version and query limits.
///
/// Secrets are read from the environment variables named in the configuration and are never
/// printed.
#[derive(Args)]
#[command(after_help = "\
Example:
  inquest source check --config inquest.toml

Exit codes: 0 every source answers, 1 the configuration cannot be used, 2 a source does not answer.")]
struct Check {
    /// Configuration file with the sources
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
}

/// What a configuration file says about sources.
struct Configured {
    sources: Sources,
    custom: CustomEntries,
}

type LoadedConfig = Result<(Config, SourceOptionsMap), ConfigError>;

impl Configured {
    /// `read` decides how complete the file must be.
    fn load(path: &Path, read: fn(&Path) -> LoadedConfig) -> Result<Self, CliError> {
        // No command here uses the scopes, but a check must refuse what a server would.
        let custom = load_declared_scopes(path).and_then(|_| load_custom_entries(path));
        Self::new(read(path), custom).map_err(|error| {
            let context = format!("could not use the configuration {}", path.display());
            CliError::new(context, &error, "Correct the problem and check again.")
        })
    }

    fn from_urls(urls: SourceUrls) -> Result<Self, CliError> {
        let origin = Path::new("the command line");
        let config = Config::parse_with_options(&urls.write_config(), origin, &|_| None);
        Self::new(config, Ok(CustomEntries::default()))
            .map_err(|error| CliError::new("could not use the source", &error, "Correct its URL."))
    }

    fn new(
        config: LoadedConfig,
        custom: Result<CustomEntries, ConfigError>,
    ) -> Result<Self, ConfigError> {
        let ((config, options), custom) = (config?, custom?);
        let sources = Sources::with_options(&config.sources, &options, Clock::system())?;
        Ok(Self { sources, custom })
    }
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, CliError> {
    match arguments.command {
        Command::Check(check) => run_check(&check).await,
        Command::Describe(arguments) => describe::run(arguments).await,
    }
}

async fn run_check(check: &Check) -> Result<u8, CliError> {
    let Configured { sources, .. } = Configured::load(&check.config, Config::load_with_options)?;
    let mut code = EXIT_SUCCESS;
    for source in sources.list() {
        sources.probe(&source.config().name).await;
    }
    for source in sources.list() {
        println!("{}", describe_health(source));
        if matches!(source.health().state, HealthState::Fails { .. }) {
            code = EXIT_CHECK_FAILED;
        }
    }
    if sources.list().is_empty() {
        println!("no source is configured");
    }
    Ok(code)
}

fn describe_health(source: &Source) -> String {
    let (name, health) = (&source.config().name, source.health());
    let mut lines = vec![match source.address().as_str() {
        "" => name.clone(),
        address => format!("{name} at {address}"),
    }];
    match &health.state {
        HealthState::Answers { millis } => lines.push(format!("answers in {millis} ms")),
        HealthState::Fails { reason, .. } => {
            lines.push(format!("check failed: {}", reason.what));
            lines.extend(
                [&reason.detail, &reason.todo].into_iter().filter(|text| !text.is_empty()).cloned(),
            );
        }
        HealthState::Unknown => lines.push("not checked".to_owned()),
    }
    lines.extend(health.build.iter().map(|build| format!("version: {build}")));
    lines.extend(
        health
            .clock_skew_ms
            // Servers reuse a `Date` header for up to a second.
            .filter(|skew_ms| skew_ms.unsigned_abs() >= 1_000)
            .map(|skew_ms| format!("its clock differs by {skew_ms} ms")),
    );
    let accepted = source.descriptor().languages.iter().filter(|language| source.accepts(language));
    let labels: Vec<&str> = accepted.map(|language| language.label.as_str()).collect();
    lines.push(format!("query languages: {}", labels.join(", ")));
    lines.extend(source.list_limits().iter().map(|(name, value)| format!("{name}: {value}")));
    lines.join("\n  ")
}
