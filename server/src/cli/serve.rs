//! `inquest serve`.

use super::EXIT_SUCCESS;
use super::error::CliError;
use super::logs::LogOptions;
use super::storage::{DEFAULT_FOLDER, StorageOptions, make_optional};
use crate::serve::{Flags, Options, ServeError};
use clap::Args;
use std::net::SocketAddr;
use std::path::PathBuf;

/// Run the web server.
///
/// Data is stored in a folder, which is created if missing and serves one server at a time, or in a
/// PostgreSQL database, which several servers can share. On Ctrl-C or SIGTERM the server stops
/// accepting requests, waits for running queries and exits.
#[derive(Args)]
#[command(mut_arg("data", |data| make_optional(data).default_value(DEFAULT_FOLDER)))]
#[command(after_help = "\
Examples:
  inquest serve --prometheus http://127.0.0.1:9090
  inquest serve --listen 127.0.0.1:3000 --data ./inquest-data --config inquest.toml
  inquest serve --database postgres://inquest@db.example/inquest --config inquest.toml

Exit codes: 0 clean shutdown, 1 failed.")]
pub(super) struct Arguments {
    /// Address and port to listen on; port 0 selects a free port
    #[arg(long, default_value = "127.0.0.1:3000", value_name = "ADDR")]
    listen: SocketAddr,
    #[command(flatten)]
    storage: StorageOptions,
    /// Configuration file with the sources
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    #[command(flatten)]
    sources: SourceUrls,
    /// Largest file that can be uploaded, in MiB
    #[arg(long, default_value_t = core_services::files::upload::DEFAULT_MAX_FILE_MIB, value_name = "N")]
    #[arg(value_parser = clap::value_parser!(u32).range(1..))]
    max_file_mib: u32,
    #[command(flatten)]
    logs: LogOptions,
}

/// The sources that need no configuration file.
#[derive(Args, Default)]
pub(super) struct SourceUrls {
    /// Prometheus to query, instead of a configuration file
    #[arg(long, value_name = "URL", conflicts_with = "config")]
    pub prometheus: Option<String>,
    /// Elasticsearch or OpenSearch to query, instead of a configuration file
    #[arg(long, value_name = "URL", conflicts_with = "config")]
    pub elasticsearch: Option<String>,
    /// Git repository to query, instead of a configuration file
    #[arg(long, value_name = "URL", conflicts_with = "config")]
    pub git: Option<String>,
    /// Jaeger to query, instead of a configuration file
    #[arg(long, value_name = "URL", conflicts_with = "config")]
    pub jaeger: Option<String>,
}

impl SourceUrls {
    /// The text of a configuration file with these sources.
    pub(super) fn write_config(self) -> String {
        let Self { prometheus, elasticsearch, git, jaeger } = self;
        let prometheus =
            prometheus.map(|url| toml::toml! { name = "prometheus" kind = "prometheus" url = url });
        let elasticsearch = elasticsearch.map(
            |url| toml::toml! { name = "elasticsearch" kind = "search" index = "*" url = url },
        );
        let git = git.map(|url| toml::toml! { name = "code" kind = "git" url = url });
        let jaeger = jaeger.map(|url| toml::toml! { name = "traces" kind = "jaeger" url = url });
        let tables = [prometheus, elasticsearch, git, jaeger].into_iter().flatten();
        tables.map(|table| format!("[[source]]\n{table}")).collect()
    }
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, CliError> {
    arguments.logs.start();
    let Arguments { listen, storage, config, sources, .. } = arguments;
    let default_config = sources.write_config();
    let max_file_mib = Some(arguments.max_file_mib);
    let options = Options { listen, data: storage.folder().to_owned(), config, demo: false };
    serve(&storage, options, Flags { default_config, max_file_mib, location: None }).await
}

/// Serves until a shutdown signal arrives.
pub(super) async fn serve(
    storage: &StorageOptions,
    options: Options,
    flags: Flags,
) -> Result<u8, CliError> {
    let location = storage.locate()?;
    let context = format!("could not serve {location} on {}", options.listen);
    let flags = Flags { location: Some(location), ..flags };
    crate::serve::run(options, flags).await.map(|()| EXIT_SUCCESS).map_err(|error| match &error {
        ServeError::Store(store) => storage.explain(&context, store),
        _ => CliError::new(context, &error, "Correct the problem and start again."),
    })
}
