//! The `[api]` and `[webhook]` tables.

use super::{ConfigError, Secret, read_environment};
use serde::Deserialize;
use std::num::NonZeroU32;
use std::path::Path;
use url::Url;

const DEFAULT_REQUESTS_PER_MINUTE: NonZeroU32 = NonZeroU32::new(6_000).unwrap();

#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct AutomationConfig {
    /// The limit on REST and MCP requests per token.
    pub requests_per_minute: NonZeroU32,
    /// Where to post notifications. Chat services put the credential in this URL.
    pub webhook_url: Option<Secret>,
}

#[derive(Deserialize)]
struct FileTable {
    #[serde(default)]
    api: ApiTable,
    webhook: Option<WebhookTable>,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct ApiTable {
    requests_per_minute: Option<NonZeroU32>,
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum WebhookTable {
    Url(String),
    UrlEnv(String),
}

impl Default for AutomationConfig {
    fn default() -> Self {
        Self { requests_per_minute: DEFAULT_REQUESTS_PER_MINUTE, webhook_url: None }
    }
}

impl AutomationConfig {
    /// Reads the same file as [`Config::load`](super::Config::load).
    ///
    /// # Errors
    /// [`ConfigError`] with the cause.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        let text = std::fs::read_to_string(path)
            .map_err(|source| ConfigError::Unreadable { path: path.to_owned(), source })?;
        Self::parse(&text)
            .map_err(|message| ConfigError::Syntax { file: path.display().to_string(), message })
    }

    fn parse(text: &str) -> Result<Self, String> {
        let FileTable { api, webhook } = toml::from_str(text).map_err(|error| error.to_string())?;
        Ok(Self {
            requests_per_minute: api.requests_per_minute.unwrap_or(DEFAULT_REQUESTS_PER_MINUTE),
            webhook_url: webhook.map(read_webhook_url).transpose()?,
        })
    }
}

fn read_webhook_url(table: WebhookTable) -> Result<Secret, String> {
    let url = match table {
        WebhookTable::Url(url) => Secret::new("url", url),
        WebhookTable::UrlEnv(variable) => match read_environment(&variable) {
            Some(url) => Secret::new(variable, url),
            None => return Err(format!("[webhook] url_env names ${variable}, which is not set")),
        },
    };
    match Url::parse(url.reveal()) {
        Ok(parsed) if matches!(parsed.scheme(), "http" | "https") => Ok(url),
        _ => Err(format!("[webhook] {} is not an http or https URL", url.variable())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_settings_are_refused_with_the_cause() {
        for (text, cause) in [
            ("[webhook]\nurl = 'chat'", "url is not an http or https URL"),
            ("[webhook]\nurl_env = 'INQUEST_UNSET'", "$INQUEST_UNSET, which is not set"),
            ("[webhook]\naddress = ''", "expected `url` or `url_env`"),
            ("[api]\nrequests_per_minute = 0", "nonzero"),
        ] {
            let error = AutomationConfig::parse(text).unwrap_err();
            assert!(error.contains(cause), "{error}");
        }
    }
}
