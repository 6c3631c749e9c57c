//! The configuration file, documented in `docs/reference/configuration.md`.
//!
//! The file refers to secrets by environment variable, so it is safe to display, commit and hash.

mod automation;
mod file;
pub(crate) mod options;
mod secret;
mod sign_in;

pub use automation::AutomationConfig;
pub use file::SourceKeys;
pub use options::SourceOptionsMap;
pub use secret::Secret;
pub use sign_in::{OidcConfig, SignInConfig};

use crate::connectors::find_by_kind;
use crate::recording::{Recording, RecordingError};
use evidence::query::connector::Descriptor;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use url::Url;

/// The `kind` of a source that replays recorded responses.
pub(crate) const RECORDING_KIND: &str = "recording";

#[derive(Clone, Debug)]
pub struct Config {
    /// The server's external URL, used in generated links.
    pub public_url: Option<Url>,
    /// In file order.
    pub sources: Vec<SourceConfig>,
    /// The hex SHA-256 of the file.
    pub digest: String,
}

#[derive(Clone, Debug)]
pub struct SourceConfig {
    /// Unique. Shown to users and stored in events.
    pub name: String,
    pub descriptor: Descriptor,
    pub reach: Connection,
    /// URLs of the source's web UIs, used to recognize pasted links. Outgoing links use the first.
    pub ui_urls: Vec<Url>,
    /// The default index for searches; may be empty.
    pub index: String,
    /// The date field that time windows filter on. Empty unless the source searches documents.
    pub time_field: String,
    /// Whether to refuse unbalanced or oversized PromQL before sending.
    pub check_syntax: bool,
    pub policy: Policy,
}

#[derive(Clone, Debug)]
pub enum Connection {
    Live(Live),
    Recorded(Arc<Recording>),
}

#[derive(Clone, Debug)]
pub struct Live {
    /// The base URL, without credentials.
    pub url: Url,
    pub auth: Auth,
    /// Certificates to trust instead of the system's.
    pub ca_pem: Option<Vec<u8>>,
    /// Non-secret headers sent with every request, such as a Mimir tenant ID.
    pub headers: BTreeMap<String, String>,
}

#[derive(Clone, Debug)]
pub enum Auth {
    None,
    Basic {
        user: String,
        password: Secret,
    },
    Bearer(Secret),
    /// An Elasticsearch API key in its encoded form.
    ApiKey(Secret),
}

/// The labels of the limits that apply only to queries with a time range.
pub(crate) const WINDOW_LIMIT: &str = "longest window";
pub(crate) const POINTS_LIMIT: &str = "points per series";

/// Limits that protect a source from overload. They apply to all users.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Policy {
    /// The maximum number of concurrent queries.
    pub permits: usize,
    /// Measured from sending to the last byte.
    pub timeout: Duration,
    /// `None` means unlimited.
    pub max_window_hours: Option<u32>,
    /// Per series and request.
    pub max_points: u32,
    /// Applies to charts and tables. The raw response keeps all series.
    pub max_series: usize,
    /// Applies to the decompressed response.
    pub max_body_mib: u64,
    /// Allows one query at a time and no background requests.
    pub stressed: bool,
}

impl Default for Policy {
    fn default() -> Self {
        Self {
            permits: 4,
            timeout: Duration::from_secs(30),
            max_window_hours: None,
            max_points: 11_000, // Prometheus itself refuses more.
            max_series: 5_000,  // One series per partition of a large cluster still fits.
            max_body_mib: 32,
            stressed: false,
        }
    }
}

impl Policy {
    pub fn max_body_bytes(&self) -> u64 {
        self.max_body_mib.saturating_mul(1_048_576)
    }

    /// Formats each limit as a label and a value.
    pub(crate) fn describe_limits(&self) -> Vec<(String, String)> {
        let mut limits = vec![
            ("concurrent queries".to_owned(), self.permits.to_string()),
            ("time limit".to_owned(), format!("{} s", self.timeout.as_secs())),
            (
                WINDOW_LIMIT.to_owned(),
                self.max_window_hours
                    .map_or_else(|| "any".to_owned(), |hours| format!("{hours} h")),
            ),
            (POINTS_LIMIT.to_owned(), self.max_points.to_string()),
            ("series shown".to_owned(), self.max_series.to_string()),
            ("largest response".to_owned(), format!("{} MiB", self.max_body_mib)),
        ];
        if self.stressed {
            limits.push((
                "stressed".to_owned(),
                "one query at a time, no completion, no health checks".to_owned(),
            ));
        }
        limits
    }
}

impl SourceConfig {
    /// Configures a source that replays a recording, with the default limits.
    pub fn recorded(recording: &Arc<Recording>, name: &str) -> Option<Self> {
        let recorded = recording.sources().iter().find(|source| source.name == name)?;
        let descriptor = find_by_kind(recorded.connector_kind()).descriptor();
        let time_field = if descriptor.has_documents() { recorded.time_field.as_str() } else { "" };
        Some(Self {
            name: recorded.name.clone(),
            descriptor,
            reach: Connection::Recorded(recording.clone()),
            ui_urls: Vec::new(),
            index: recorded.index.clone(),
            time_field: time_field.to_owned(),
            check_syntax: true,
            policy: Policy::default(),
        })
    }
}

#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    /// The configuration file, or a file it refers to, cannot be read.
    #[error("could not read {path}; check the path and its permissions", path = path.display())]
    Unreadable {
        path: PathBuf,
        #[source]
        source: std::io::Error,
    },
    /// Invalid TOML or an unknown key.
    #[error("{file}: {message}")]
    Syntax { file: String, message: String },
    /// An invalid value.
    #[error("{file} line {line}, {source_name}: {key} {why}")]
    Value {
        file: String,
        /// The 1-based line on which the source's table starts.
        line: usize,
        /// For example, `source "metrics"` or `[server]`.
        source_name: String,
        key: &'static str,
        why: String,
    },
    #[error("{file} line {line}, source \"{source_name}\": the recording cannot be read")]
    Recording {
        file: String,
        line: usize,
        source_name: String,
        #[source]
        source: RecordingError,
    },
    #[error(
        "source \"{name}\": could not create an HTTP client; check ca_file and the system's certificates"
    )]
    Client {
        name: String,
        #[source]
        source: reqwest::Error,
    },
}

impl Config {
    /// Loads a configuration file. Paths in it are relative to its directory.
    ///
    /// # Errors
    /// [`ConfigError`] with the location and cause. Keys that need a [`SourceOptionsMap`] are an
    /// error here, so that they are never ignored.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        Self::parse(&read_text(path)?, path, &read_environment)
    }

    /// Loads a configuration file with all its source options.
    ///
    /// # Errors
    /// [`ConfigError`] with the location and cause.
    pub fn load_with_options(path: &Path) -> Result<(Self, SourceOptionsMap), ConfigError> {
        Self::parse_with_options(&read_text(path)?, path, &read_environment)
    }

    /// Like [`Config::load_with_options`], but an MCP source may still lack its `tools`, so that
    /// they can be listed and chosen. Such a source can call none.
    ///
    /// # Errors
    /// [`ConfigError`] with the location and cause.
    pub fn load_draft(path: &Path) -> Result<(Self, SourceOptionsMap), ConfigError> {
        let (text, mut options) = (read_text(path)?, SourceOptionsMap::default());
        let config =
            file::read(&text, path, &read_environment, Some(&mut options), file::Stage::Draft)?;
        Ok((config, options))
    }

    /// Parses `text` as if it were the file at `path`, looking up secrets in `environment`.
    ///
    /// # Errors
    /// See [`Config::load`].
    pub fn parse(
        text: &str,
        path: &Path,
        environment: &dyn Fn(&str) -> Option<String>,
    ) -> Result<Self, ConfigError> {
        file::read(text, path, environment, None, file::Stage::Complete)
    }

    /// Like [`Config::parse`], with all source options.
    ///
    /// # Errors
    /// [`ConfigError`] with the location and cause.
    pub fn parse_with_options(
        text: &str,
        path: &Path,
        environment: &dyn Fn(&str) -> Option<String>,
    ) -> Result<(Self, SourceOptionsMap), ConfigError> {
        let mut options = SourceOptionsMap::default();
        let config =
            file::read(text, path, environment, Some(&mut options), file::Stage::Complete)?;
        Ok((config, options))
    }
}

fn read_text(path: &Path) -> Result<String, ConfigError> {
    std::fs::read_to_string(path)
        .map_err(|source| ConfigError::Unreadable { path: path.to_owned(), source })
}

#[expect(clippy::disallowed_methods, reason = "this is the one place that reads secrets")]
pub(crate) fn read_environment(name: &str) -> Option<String> {
    std::env::var(name).ok()
}
