//! The flags that say where the data is, shared by all subcommands.

mod hints;

use super::error::CliError;
use clap::builder::{PathBufValueParser, StringValueParser, TypedValueParser};
use clap::parser::ValueSource;
use clap::{Arg, Args, Command};
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use store::{DataFolder, Location, S3Config, Storage, StoreError, is_unavailable};

pub(super) const DEFAULT_FOLDER: &str = "inquest-data";

#[derive(Args)]
pub(super) struct StorageOptions {
    /// Data folder; with --database, it holds only playbooks, traps and git mirrors
    #[arg(long, value_name = "DIR", value_parser = folder_parser())]
    #[arg(required_unless_present = "database")]
    pub data: Option<PathBuf>,
    /// PostgreSQL database to use instead of SQLite: postgres://USER@HOST/NAME
    #[arg(long, env = "INQUEST_DATABASE", hide_env_values = true, value_name = "URL")]
    #[arg(value_parser = DatabaseParser)]
    database: Option<DatabaseUrl>,
    /// Bucket for evidence, instead of PostgreSQL: s3://BUCKET/PREFIX
    ///
    /// Uses AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION and AWS_ENDPOINT_URL.
    #[arg(long, env = "INQUEST_EVIDENCE_STORE", hide_env_values = true, value_name = "URL")]
    #[arg(requires = "database")]
    evidence_store: Option<String>,
}

#[derive(Clone)]
struct DatabaseUrl {
    url: String,
    is_from_environment: bool,
}

#[derive(Clone)]
struct DatabaseParser;

impl TypedValueParser for DatabaseParser {
    type Value = DatabaseUrl;

    fn parse_ref(
        &self,
        command: &Command,
        argument: Option<&Arg>,
        value: &OsStr,
    ) -> Result<DatabaseUrl, clap::Error> {
        self.parse_ref_(command, argument, value, ValueSource::CommandLine)
    }

    fn parse_ref_(
        &self,
        command: &Command,
        argument: Option<&Arg>,
        value: &OsStr,
        source: ValueSource,
    ) -> Result<DatabaseUrl, clap::Error> {
        let url = StringValueParser::new().parse_ref(command, argument, value)?;
        Ok(DatabaseUrl { url, is_from_environment: source == ValueSource::EnvVariable })
    }
}

impl StorageOptions {
    pub fn folder(&self) -> &Path {
        self.data.as_deref().unwrap_or(Path::new(DEFAULT_FOLDER))
    }

    pub(crate) fn uses_postgres(&self) -> bool {
        self.database.is_some()
    }

    /// For commands that must not act on a database when the user may have meant the folder.
    pub(crate) fn require_one_target(&self, context: &str) -> Result<(), CliError> {
        match (&self.data, &self.database) {
            (Some(folder), Some(DatabaseUrl { is_from_environment: true, .. })) => {
                let folder = folder.display();
                let cause = format!("--data names {folder}, but INQUEST_DATABASE names a database");
                let hint = "For the folder, unset INQUEST_DATABASE. For the database, leave out \
                    --data, or add --database to use the folder's playbooks and traps.";
                Err(CliError::with_cause(context, cause, hint))
            }
            _ => Ok(()),
        }
    }

    /// Prefers the database to the folder, and says so if the folder has data of its own.
    pub(crate) fn locate(&self) -> Result<Location, CliError> {
        let location = self.locate_quietly()?;
        if self.uses_postgres()
            && DataFolder::existing(self.folder()).is_ok()
            && self.data.is_some()
        {
            eprintln!("Using {location}, not the SQLite database in {}.", self.folder().display());
        }
        Ok(location)
    }

    pub(crate) fn locate_quietly(&self) -> Result<Location, CliError> {
        let Some(DatabaseUrl { url, .. }) = &self.database else {
            return Ok(Location::folder(self.folder()));
        };
        let location = Location::postgres(url).map_err(|error| {
            let hint = "Correct --database or INQUEST_DATABASE: postgres://USER@HOST/NAME.";
            CliError::new("could not use the database", &error, hint)
        })?;
        let Some(url) = &self.evidence_store else { return Ok(location) };
        read_s3_config(url).and_then(|config| location.with_s3(config)).map_err(|error| {
            let hint = "Correct --evidence-store, INQUEST_EVIDENCE_STORE or the AWS_ variables.";
            CliError::new("could not use the evidence store", &error, hint)
        })
    }

    /// Opens an existing installation. `context` names the operation in an error.
    pub async fn open(&self, context: &str) -> Result<Storage, CliError> {
        let opened = Storage::open_existing(&self.locate()?).await;
        opened.map_err(|error| self.explain(context, &error))
    }

    pub(crate) async fn open_or_create(&self, context: &str) -> Result<Storage, CliError> {
        Storage::open(&self.locate()?).await.map_err(|error| self.explain(context, &error))
    }

    /// Adds the hint that fits the kind of storage.
    pub(crate) fn explain(&self, context: &str, error: &StoreError) -> CliError {
        let is_database = matches!(error, StoreError::Database { .. } | StoreError::Migrate { .. });
        if self.uses_postgres() && (is_database || is_unavailable(error)) {
            let hint = "Check --database, --evidence-store and that their servers are running.";
            let hint = hints::find_hint(error).unwrap_or_else(|| hint.to_owned());
            return CliError::new(context, error, hint);
        }
        CliError::from_store(context, error)
    }
}

/// Makes `--data` optional, for use with `mut_arg`.
pub(super) fn make_optional(data: Arg) -> Arg {
    data.required_unless_present(clap::builder::Resettable::<clap::Id>::Reset)
}

/// A URL would become a folder with the password in its name.
fn folder_parser() -> impl TypedValueParser<Value = PathBuf> {
    PathBufValueParser::new().try_map(|path| {
        let is_url = path.to_string_lossy().contains("://");
        if is_url { Err("this is a URL; give it with --database") } else { Ok(path) }
    })
}

#[expect(clippy::disallowed_methods, reason = "the command line reads its settings once")]
fn read_s3_config(url: &str) -> Result<S3Config, StoreError> {
    S3Config::new(url, |name| std::env::var(name).ok())
}
