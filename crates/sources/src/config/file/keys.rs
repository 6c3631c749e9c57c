//! The keys of a `[[source]]` table that depend on its kind.

use super::{Location, Stage};
use crate::config::{ConfigError, RECORDING_KIND};
use crate::connectors::{Connector, list_connectors};
use serde::de::DeserializeOwned;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use toml::{Spanned, Value};

pub(super) type RawTable = BTreeMap<Spanned<String>, Value>;

const COMMON: &[&str] = &["name", "kind", "ui_url", "check_syntax", "policy", "notes"];
const HTTP: &[&str] = &["url", "auth", "ca_file", "headers"];
pub(super) const HTTP_OPTIONS: &[&str] =
    &["headers_env", "cert_file", "key_file", "proxy", "params", "roles"];
/// The connectors' keys that `SourceConfig` can hold.
pub(super) const PLAIN: &[&str] = &["index", "time_field"];

/// A source's table in the configuration file.
pub struct SourceKeys<'a> {
    pub(super) table: &'a RawTable,
    pub(super) location: Location<'a>,
    pub(super) stage: Stage,
}

impl SourceKeys<'_> {
    /// Calls `read` with the empty table of a source that comes from no file.
    pub(crate) fn with_empty<T>(name: &str, read: impl FnOnce(&SourceKeys<'_>) -> T) -> T {
        let (file, name, folder) = ("the configuration", name.to_owned(), Path::new(""));
        let location = Location { file, line: 1, name, folder };
        read(&SourceKeys { table: &RawTable::new(), location, stage: Stage::Complete })
    }

    /// Whether the source is only being described, so that a key may still be missing.
    pub(crate) fn is_draft(&self) -> bool {
        self.stage == Stage::Draft
    }

    pub fn get<T: DeserializeOwned>(&self, key: &'static str) -> Result<Option<T>, ConfigError> {
        let parsed = self.find(key).map(|value| T::deserialize(value.clone())).transpose();
        parsed.map_err(|error| self.invalid(key, format!("is invalid: {}", error.message())))
    }

    pub fn require<T: DeserializeOwned>(&self, key: &'static str) -> Result<T, ConfigError> {
        self.get(key)?.ok_or_else(|| self.invalid(key, "is missing"))
    }

    /// Makes a path absolute. It is relative to the configuration file.
    pub(crate) fn resolve_path(&self, path: &str) -> PathBuf {
        let path = self.location.folder.join(path);
        std::path::absolute(&path).unwrap_or(path)
    }

    /// Reads the path of a file, which must be readable.
    pub(crate) fn get_file(&self, key: &'static str) -> Result<Option<PathBuf>, ConfigError> {
        let check = |name: String| self.location.read(&name).map(|_| self.resolve_path(&name));
        self.get(key)?.map(check).transpose()
    }

    /// An error that reads "`key` `why`", with the file, line and source.
    pub fn invalid(&self, key: &'static str, why: impl Into<String>) -> ConfigError {
        self.location.invalid(key, why)
    }

    pub(super) fn find(&self, key: &str) -> Option<&Value> {
        self.table.iter().find(|(name, _)| name.get_ref() == key).map(|(_, value)| value)
    }

    /// Refuses an unknown kind, and any key that the kind lacks. Returns `None` for a recording.
    pub(super) fn find_connector(
        &self,
        kind: &Spanned<String>,
        line_of: &dyn Fn(usize) -> usize,
    ) -> Result<Option<&'static dyn Connector>, ConfigError> {
        let unknown = |what: &str, name: &Spanned<String>, expected: &[&str]| {
            let (line, name) = (line_of(name.span().start), name.get_ref());
            let expected = expected.join("`, `");
            let message =
                format!("line {line}: unknown {what} `{name}`, expected one of `{expected}`");
            ConfigError::Syntax { file: self.location.file.to_owned(), message }
        };
        let all = list_connectors();
        let found = all.iter().find(|(descriptor, _)| descriptor.kind == *kind.get_ref());
        let connector = found.map(|(_, connector)| *connector);
        let allowed = match connector {
            Some(own) if own.uses_http() => {
                [COMMON, HTTP, HTTP_OPTIONS, own.config_keys()].concat()
            }
            Some(own) => [COMMON, own.config_keys()].concat(),
            None if kind.get_ref() == RECORDING_KIND => [COMMON, PLAIN, &["file"][..]].concat(),
            None => {
                let kinds = all.iter().map(|(descriptor, _)| descriptor.kind.as_str());
                let kinds: Vec<_> = kinds.chain([RECORDING_KIND]).collect();
                return Err(unknown("kind", kind, &kinds));
            }
        };
        let refused = connector.map(Connector::list_refused_keys).unwrap_or_default();
        if let Some((key, why)) = refused.iter().find(|(key, _)| self.find(key).is_some()) {
            return Err(self.invalid(key, *why));
        }
        // An empty value has no effect, so every kind accepts it for a known key.
        let is_empty = |value: &Value| {
            value.as_str() == Some("") || value.as_table().is_some_and(|table| table.is_empty())
        };
        for (name, value) in self.table {
            if allowed.contains(&name.get_ref().as_str()) {
                continue;
            }
            let others = all.iter().flat_map(|(_, connector)| connector.config_keys());
            let mut known = others.chain(HTTP).chain(HTTP_OPTIONS).copied().chain(["file"]);
            let key = known.find(|key| *key == name.get_ref().as_str());
            let key = key.ok_or_else(|| unknown("field", name, &allowed))?;
            if !is_empty(value) {
                return Err(self.invalid(key, "is not allowed for this kind of source"));
            }
        }
        Ok(connector)
    }
}
