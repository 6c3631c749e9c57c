//! The TOML schema and its validation.

mod keys;
mod options;

pub use keys::SourceKeys;

use super::options::SourceOptions;
use super::{
    Auth, Config, ConfigError, Connection, Live, Policy, Secret, SourceConfig, SourceOptionsMap,
};
use crate::connectors::Connector;
use crate::recording::Recording;
use evidence::telemetry::Roles;
use keys::{HTTP_OPTIONS, PLAIN, RawTable};
use options::{OptionsReader, ProxyTable, SigV4Table};
use reqwest::header::{
    AUTHORIZATION, CONTENT_LENGTH, CONTENT_TYPE, COOKIE, HOST, HeaderName, HeaderValue,
    PROXY_AUTHORIZATION,
};
use serde::Deserialize;
use serde::de::IgnoredAny;
use sha2::{Digest, Sha256};
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use toml::Spanned;
use url::Url;

type Environment<'a> = &'a dyn Fn(&str) -> Option<String>;

/// Whether a file must have every key that a server needs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    Complete,
    Draft,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct FileTable {
    #[serde(default)]
    server: ServerTable,
    #[serde(default)]
    source: Vec<Spanned<SourceTable>>,
    // Read by `AutomationConfig`.
    #[serde(default, rename = "api")]
    _api: IgnoredAny,
    #[serde(default, rename = "alerts")]
    _alerts: IgnoredAny,
    #[serde(default, rename = "webhook")]
    _webhook: IgnoredAny,
    #[serde(default, rename = "tickets")]
    _tickets: IgnoredAny,
    #[serde(default, rename = "post_mortem")]
    _post_mortem: IgnoredAny,
    // Read by `SignInConfig`.
    #[serde(default, rename = "sign_in")]
    _sign_in: IgnoredAny,
    // Read by `CustomEntries` of the `analysis` crate.
    #[serde(default, rename = "metric")]
    _metric: IgnoredAny,
    // Read by `DeclaredScopes` of the `analysis` crate.
    #[serde(default, rename = "scope")]
    _scope: IgnoredAny,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct ServerTable {
    public_url: Option<Spanned<String>>,
}

/// The same sources with all their keys, for the connectors.
#[derive(Deserialize)]
struct RawFile {
    #[serde(default)]
    source: Vec<RawTable>,
}

/// The keys that connectors share. [`SourceKeys`] refuses unknown ones.
#[derive(Deserialize)]
struct SourceTable {
    name: String,
    kind: Spanned<String>,
    url: Option<String>,
    #[serde(default)]
    ui_url: OneOrMore,
    check_syntax: Option<bool>,
    auth: Option<AuthTable>,
    ca_file: Option<String>,
    #[serde(default)]
    headers: BTreeMap<String, String>,
    #[serde(default)]
    headers_env: BTreeMap<String, String>,
    cert_file: Option<String>,
    key_file: Option<String>,
    proxy: Option<ProxyTable>,
    #[serde(default)]
    params: BTreeMap<String, String>,
    #[serde(default)]
    roles: Roles,
    file: Option<String>,
    #[serde(default)]
    policy: PolicyTable,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum OneOrMore {
    One(String),
    More(Vec<String>),
}

impl Default for OneOrMore {
    fn default() -> Self {
        Self::More(Vec::new())
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
enum AuthTable {
    Basic(BasicTable),
    BasicFile(BasicFileTable),
    BearerEnv(String),
    BearerFile(String),
    ApiKeyEnv(String),
    Sigv4(SigV4Table),
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct BasicTable {
    user: String,
    password_env: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct BasicFileTable {
    user: String,
    password_file: String,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct PolicyTable {
    permits: Option<usize>,
    timeout_secs: Option<u64>,
    max_window_hours: Option<u32>,
    max_points: Option<u32>,
    max_series: Option<usize>,
    max_body_mib: Option<u64>,
    #[serde(default)]
    stressed: bool,
}

pub(super) fn read(
    text: &str,
    path: &Path,
    environment: Environment<'_>,
    mut options: Option<&mut SourceOptionsMap>,
    stage: Stage,
) -> Result<Config, ConfigError> {
    let file = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let syntax_error = |error: toml::de::Error| ConfigError::Syntax {
        file: file.clone(),
        message: describe_syntax_error(&error),
    };
    let tables: FileTable = toml::from_str(text).map_err(syntax_error)?;
    let raw: RawFile = toml::from_str(text).map_err(syntax_error)?;
    let line_of = |at: usize| text.get(..at).unwrap_or(text).matches('\n').count() + 1;
    let public_url = tables
        .server
        .public_url
        .map(|address| {
            let (line, text) = (line_of(address.span().start), address.into_inner());
            read_public_url(&text).map_err(|why| ConfigError::Value {
                file: file.clone(),
                line,
                source_name: "[server]".into(),
                key: "public_url",
                why,
            })
        })
        .transpose()?;
    let mut sources: Vec<SourceConfig> = Vec::new();
    for (table, raw) in tables.source.into_iter().zip(&raw.source) {
        let (line, table) = (line_of(table.span().start), table.into_inner());
        let location = Location {
            file: &file,
            line,
            name: table.name.clone(),
            folder: path.parent().unwrap_or(Path::new("")),
        };
        if sources.iter().any(|source| source.name == table.name) {
            return Err(
                location.invalid("name", "is taken by an earlier source; names must be unique")
            );
        }
        let keys = SourceKeys { table: raw, location, stage };
        let location = &keys.location;
        let Some(connector) = keys.find_connector(&table.kind, &line_of)? else {
            if let Some(options) = &mut options {
                let notes = keys.get::<String>("notes")?.unwrap_or_default();
                let own = SourceOptions { notes, ..SourceOptions::default() };
                options.0.insert(table.name.clone(), own);
            }
            sources.push(read_source(table, None, location, environment)?);
            continue;
        };
        if let Some(key) = find_option(&table, &keys, connector).filter(|_| options.is_none()) {
            return Err(location.invalid(key, "requires Config::load_with_options"));
        }
        let aws_service = connector.aws_service();
        let shared = OptionsReader { table: &table, location, environment, aws_service }.read()?;
        let mut source = read_source(table, Some(connector), location, environment)?;
        let client = Some(connector.configure(&keys, &mut source)?);
        // A connector may have its own key of this name.
        let is_own = connector.config_keys().contains(&"notes");
        let notes =
            if is_own { String::new() } else { keys.get::<String>("notes")?.unwrap_or_default() };
        if let Some(options) = &mut options {
            options.0.insert(source.name.clone(), SourceOptions { client, notes, ..shared });
        }
        sources.push(source);
    }
    Ok(Config { public_url, sources, digest: hex::encode(Sha256::digest(text)) })
}

fn describe_syntax_error(error: &toml::de::Error) -> String {
    let message = error.to_string().trim_end().replace('\n', "\n  ");
    if error.message().starts_with("unknown variant `oauth") {
        return format!("{message}\n  OAuth is not supported; use a token");
    }
    message
}

/// Finds a key that `SourceConfig` cannot hold.
fn find_option(
    table: &SourceTable,
    keys: &SourceKeys<'_>,
    connector: &dyn Connector,
) -> Option<&'static str> {
    if matches!(
        table.auth,
        Some(AuthTable::BasicFile(_) | AuthTable::BearerFile(_) | AuthTable::Sigv4(_))
    ) {
        return Some("auth");
    }
    let mut all = HTTP_OPTIONS.iter().chain(connector.config_keys()).copied();
    let is_set = |value: &toml::Value| value.as_table().is_none_or(|table| !table.is_empty());
    all.find(|key| !PLAIN.contains(key) && keys.find(key).is_some_and(is_set))
}

/// The location of a source's table, for error messages and relative paths.
struct Location<'a> {
    file: &'a str,
    line: usize,
    name: String,
    folder: &'a Path,
}

impl Location<'_> {
    fn invalid(&self, key: &'static str, why: impl Into<String>) -> ConfigError {
        let (file, source_name) = (self.file.to_owned(), format!("source \"{}\"", self.name));
        ConfigError::Value { file, line: self.line, source_name, key, why: why.into() }
    }

    /// Reads a file relative to the configuration file.
    fn read(&self, name: &str) -> Result<Vec<u8>, ConfigError> {
        let path = self.folder.join(name);
        std::fs::read(&path).map_err(|source| ConfigError::Unreadable { path, source })
    }
}

/// Without a connector, the source is a recording.
fn read_source(
    table: SourceTable,
    connector: Option<&dyn Connector>,
    location: &Location<'_>,
    environment: Environment<'_>,
) -> Result<SourceConfig, ConfigError> {
    let is_valid_name =
        (1..=64).contains(&table.name.chars().count()) && !table.name.contains(char::is_control);
    if !is_valid_name || table.name.trim() != table.name {
        return Err(location.invalid(
            "name",
            "must have 1 to 64 characters, without control characters or surrounding spaces",
        ));
    }
    let ui_urls = match table.ui_url {
        OneOrMore::One(text) => vec![text],
        OneOrMore::More(texts) => texts,
    };
    let ui_urls = ui_urls
        .iter()
        .map(|text| read_url(text).map_err(|why| location.invalid("ui_url", why)))
        .collect::<Result<_, _>>()?;
    let policy = read_policy(&table.policy, location)?;
    let Some(connector) = connector else {
        let file = table.file.ok_or_else(|| {
            location.invalid(
                "file",
                "is missing; kind \"recording\" needs a file of recorded responses",
            )
        })?;
        let recording = Recording::from_bytes(&location.read(&file)?).map_err(|source| {
            ConfigError::Recording {
                file: location.file.to_owned(),
                line: location.line,
                source_name: location.name.clone(),
                source,
            }
        })?;
        let recording = Arc::new(recording);
        let source = SourceConfig::recorded(&recording, &table.name).ok_or_else(|| {
            let names: Vec<&str> =
                recording.sources().iter().map(|source| source.name.as_str()).collect();
            location.invalid(
                "name",
                format!(
                    "is not among the sources of the recording, which are: {}",
                    names.join(", ")
                ),
            )
        })?;
        return Ok(SourceConfig { ui_urls, policy, ..source });
    };
    let url = match table.url {
        // `Live` needs a URL, which nothing reads.
        _ if !connector.uses_http() => Url::parse("about:blank").map_err(|error| error.to_string()),
        Some(url) => read_url(&url),
        None => Err("is missing; set it to the source's base URL".to_owned()),
    };
    Ok(SourceConfig {
        descriptor: connector.descriptor(),
        reach: Connection::Live(Live {
            url: url.map_err(|why| location.invalid("url", why))?,
            auth: table
                .auth
                .map_or(Ok(Auth::None), |auth| read_auth(auth, location, environment))?,
            ca_pem: table.ca_file.map(|file| location.read(&file)).transpose()?,
            headers: read_headers(table.headers, location)?,
        }),
        ui_urls,
        index: String::new(),
        time_field: String::new(),
        check_syntax: table.check_syntax.unwrap_or(true),
        policy,
        name: table.name,
    })
}

/// Accepts HTTP and HTTPS URLs without credentials, query or fragment.
fn read_url(text: &str) -> Result<Url, String> {
    // Errors do not quote the URL, because it may contain a password.
    let url = Url::parse(text).map_err(|error| {
        format!("is not a valid URL ({error}); for example, use http://127.0.0.1:9090")
    })?;
    if !matches!(url.scheme(), "http" | "https") {
        return Err(format!("has the scheme \"{}\"; use http or https", url.scheme()));
    }
    if !url.username().is_empty() || url.password().is_some() {
        return Err("must not contain a user name or password; use the auth key instead".to_owned());
    }
    if url.query().is_some() || url.fragment().is_some() {
        return Err("must not have a query string or fragment".to_owned());
    }
    Ok(url)
}

/// Pages link to absolute paths, so Inquest cannot be served below a path prefix.
fn read_public_url(text: &str) -> Result<Url, String> {
    let url = read_url(text)?;
    match url.path().trim_end_matches('/') {
        "" => Ok(url),
        path => Err(format!(
            "has the path \"{path}\", but Inquest must be served at the root; give it a host name or port of its own"
        )),
    }
}

/// Rejects headers that look like credentials or that the client sets itself.
fn read_headers(
    headers: BTreeMap<String, String>,
    location: &Location<'_>,
) -> Result<BTreeMap<String, String>, ConfigError> {
    const RESERVED: [HeaderName; 6] =
        [AUTHORIZATION, PROXY_AUTHORIZATION, COOKIE, HOST, CONTENT_TYPE, CONTENT_LENGTH];
    for (name, value) in &headers {
        let known = HeaderName::from_bytes(name.as_bytes())
            .ok()
            .filter(|name| !RESERVED.contains(name) && !looks_secret(name.as_str()));
        if known.is_none() || HeaderValue::from_str(value).is_err() {
            let why = format!(
                "contains \"{name}\", which is invalid or not allowed; credentials belong under auth or headers_env"
            );
            return Err(location.invalid("headers", why));
        }
    }
    Ok(headers)
}

/// Every reader of an incident can see plain headers and parameters in its curl commands.
fn looks_secret(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    ["key", "token", "secret", "password", "auth"].iter().any(|part| name.contains(part))
}

fn read_secret(
    key: &'static str,
    variable: &str,
    location: &Location<'_>,
    environment: Environment<'_>,
) -> Result<Secret, ConfigError> {
    let problem = match environment(variable).filter(|value| !value.is_empty()) {
        Some(value) if value.bytes().all(|byte| (b' '..=b'~').contains(&byte)) => {
            return Ok(Secret::new(variable, value));
        }
        Some(_) => "contains a control or non-ASCII character",
        None => "is not set; set it in the environment of this server",
    };
    Err(location.invalid(key, format!("names ${variable}, which {problem}")))
}

fn read_auth(
    auth: AuthTable,
    location: &Location<'_>,
    environment: Environment<'_>,
) -> Result<Auth, ConfigError> {
    let secret = |variable: String| read_secret("auth", &variable, location, environment);
    Ok(match auth {
        AuthTable::Basic(basic) => {
            Auth::Basic { user: basic.user, password: secret(basic.password_env)? }
        }
        AuthTable::BearerEnv(variable) => Auth::Bearer(secret(variable)?),
        AuthTable::ApiKeyEnv(variable) => Auth::ApiKey(secret(variable)?),
        // Read by `OptionsReader`.
        AuthTable::BasicFile(_) | AuthTable::BearerFile(_) | AuthTable::Sigv4(_) => Auth::None,
    })
}

fn read_policy(table: &PolicyTable, location: &Location<'_>) -> Result<Policy, ConfigError> {
    let defaults = Policy::default();
    let policy = Policy {
        permits: table.permits.unwrap_or(if table.stressed { 1 } else { defaults.permits }),
        timeout: table.timeout_secs.map_or(defaults.timeout, Duration::from_secs),
        max_window_hours: table.max_window_hours,
        max_points: table.max_points.unwrap_or(defaults.max_points),
        max_series: table.max_series.unwrap_or(defaults.max_series),
        max_body_mib: table.max_body_mib.unwrap_or(defaults.max_body_mib),
        stressed: table.stressed,
    };
    if policy.stressed && policy.permits != 1 {
        return Err(
            location.invalid("policy.permits", "must be 1 for a stressed source; leave it out")
        );
    }
    let is_valid_window = policy.max_window_hours.is_none_or(|hours| (1..=87_600).contains(&hours));
    let ranges = [
        ("policy.permits", (1..=64).contains(&policy.permits), "must be 1 to 64"),
        ("policy.timeout_secs", (1..=600).contains(&policy.timeout.as_secs()), "must be 1 to 600"),
        ("policy.max_window_hours", is_valid_window, "must be 1 to 87600; omit it for no limit"),
        ("policy.max_points", (2..=100_000).contains(&policy.max_points), "must be 2 to 100000"),
        ("policy.max_series", (1..=100_000).contains(&policy.max_series), "must be 1 to 100000"),
        ("policy.max_body_mib", (1..=1_024).contains(&policy.max_body_mib), "must be 1 to 1024"),
    ];
    match ranges.into_iter().find(|(_, fits, _)| !fits) {
        Some((key, _, allowed)) => Err(location.invalid(key, allowed)),
        None => Ok(policy),
    }
}
