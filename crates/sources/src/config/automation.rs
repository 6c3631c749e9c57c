//! The `[api]`, `[alerts]`, `[webhook]`, `[tickets]` and `[post_mortem]` tables.

use super::options::ProxyConfig;
use super::{ConfigError, Secret, read_environment};
use serde::Deserialize;
use std::num::NonZeroU32;
use std::path::{Path, PathBuf};
use std::time::Duration;
use url::Url;

const DEFAULT_REQUESTS_PER_MINUTE: NonZeroU32 = NonZeroU32::new(6_000).unwrap();
/// Half of what a written section may have, which leaves room for the answers.
const MAX_TEMPLATE_CHARS: usize = 10_000;

#[derive(Clone, Debug)]
pub struct AutomationConfig {
    /// The limit on REST and MCP requests per token.
    pub requests_per_minute: NonZeroU32,
    /// Where to post notifications. Chat services put the credential in this URL.
    pub webhook_url: Option<Secret>,
    webhook_proxy: Option<ProxyConfig>,
    /// The URL of an issue tracker's form, with `{title}` and `{description}` in its query.
    pub ticket_url: Option<String>,
    /// Whether an alert that opens an incident starts a first look.
    pub runs_first_pass: bool,
    /// How long after its alerts have resolved an incident closes, if nobody has touched it.
    pub close_untouched_after: Option<Duration>,
    /// How long after Inquest has closed it an incident is deleted, if nobody has touched it.
    pub delete_untouched_after: Option<Duration>,
    /// The Markdown that prefills the team's own sections of a post-mortem.
    pub post_mortem_template: Option<String>,
}

#[derive(Deserialize)]
struct FileTable {
    #[serde(default)]
    api: ApiTable,
    #[serde(default)]
    alerts: AlertsTable,
    webhook: Option<WebhookTable>,
    tickets: Option<TicketsTable>,
    post_mortem: Option<PostMortemTable>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PostMortemTable {
    template_file: PathBuf,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct TicketsTable {
    url: String,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct AlertsTable {
    /// Whether an alert starts a first look.
    first_pass: bool,
    close_untouched_after_minutes: Option<NonZeroU32>,
    delete_untouched_after_days: Option<NonZeroU32>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct ApiTable {
    requests_per_minute: Option<NonZeroU32>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct WebhookTable {
    url: Option<String>,
    url_env: Option<String>,
    proxy: Option<ProxyTable>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ProxyTable {
    url: String,
    basic: Option<LoginTable>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct LoginTable {
    user: String,
    password_env: String,
}

impl Default for AutomationConfig {
    fn default() -> Self {
        Self {
            requests_per_minute: DEFAULT_REQUESTS_PER_MINUTE,
            webhook_url: None,
            webhook_proxy: None,
            ticket_url: None,
            runs_first_pass: false,
            close_untouched_after: None,
            delete_untouched_after: None,
            post_mortem_template: None,
        }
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
        Self::parse(&text, path.parent().unwrap_or(path))
            .map_err(|message| ConfigError::Syntax { file: path.display().to_string(), message })
    }

    /// Returns the proxy that notifications go through, if one is set.
    ///
    /// # Errors
    /// If the HTTP client cannot use the proxy's URL.
    pub fn build_webhook_proxy(&self) -> reqwest::Result<Option<reqwest::Proxy>> {
        self.webhook_proxy.as_ref().map(ProxyConfig::build).transpose()
    }

    /// Files are named relative to `folder`.
    fn parse(text: &str, folder: &Path) -> Result<Self, String> {
        let FileTable { api, alerts, webhook, tickets, post_mortem } =
            toml::from_str(text).map_err(|error| error.to_string())?;
        Ok(Self {
            requests_per_minute: api.requests_per_minute.unwrap_or(DEFAULT_REQUESTS_PER_MINUTE),
            webhook_url: webhook.as_ref().map(read_webhook_url).transpose()?,
            webhook_proxy: webhook.and_then(|table| table.proxy).map(read_proxy).transpose()?,
            ticket_url: tickets.map(read_ticket_url).transpose()?,
            runs_first_pass: alerts.first_pass,
            close_untouched_after: (alerts.close_untouched_after_minutes)
                .map(|minutes| Duration::from_mins(minutes.get().into())),
            delete_untouched_after: (alerts.delete_untouched_after_days)
                .map(|days| Duration::from_hours(24 * u64::from(days.get()))),
            post_mortem_template: post_mortem
                .map(|table| read_template(&folder.join(table.template_file)))
                .transpose()?,
        })
    }
}

fn read_template(path: &Path) -> Result<String, String> {
    let key = format!("[post_mortem] template_file names {}", path.display());
    let text = std::fs::read_to_string(path)
        .map_err(|error| format!("{key}, which cannot be read: {error}"))?;
    if text.chars().count() > MAX_TEMPLATE_CHARS {
        return Err(format!("{key}, which has over {MAX_TEMPLATE_CHARS} characters; shorten it"));
    }
    // A byte order mark would hide the first heading.
    Ok(text.trim_start_matches('\u{feff}').to_owned())
}

fn read_ticket_url(TicketsTable { url }: TicketsTable) -> Result<String, String> {
    let (address, query) = url.split_once('?').unwrap_or((&url, ""));
    let rest = query.replace("{title}", "").replace("{description}", "");
    if !Url::parse(address).is_ok_and(|url| matches!(url.scheme(), "http" | "https")) {
        Err("[tickets] url is not an http or https URL".to_owned())
    } else if address.contains('{') || rest.contains('{') || !query.contains("{title}") {
        Err("[tickets] url needs {title} after its \"?\", and may also have {description}"
            .to_owned())
    } else {
        Ok(url)
    }
}

fn read_proxy(table: ProxyTable) -> Result<ProxyConfig, String> {
    if table.url.contains('@') {
        return Err("[webhook] proxy.url must not contain credentials; use proxy.basic".to_owned());
    }
    let url = Url::parse(&table.url).ok().filter(|url| matches!(url.scheme(), "http" | "https"));
    let read_login = |login: LoginTable| {
        read_variable("proxy.basic", &login.password_env).map(|password| (login.user, password))
    };
    Ok(ProxyConfig {
        url: url.ok_or("[webhook] proxy.url is not an http or https URL")?,
        login: table.basic.map(read_login).transpose()?,
    })
}

fn read_variable(key: &str, variable: &str) -> Result<Secret, String> {
    let secret = read_environment(variable).map(|value| Secret::new(variable, value));
    secret.ok_or_else(|| format!("[webhook] {key} names ${variable}, which is not set"))
}

fn read_webhook_url(table: &WebhookTable) -> Result<Secret, String> {
    let url = match (&table.url, &table.url_env) {
        (Some(url), None) => Secret::new("url", url.clone()),
        (None, Some(variable)) => read_variable("url_env", variable)?,
        _ => return Err("[webhook] needs exactly one of url and url_env".to_owned()),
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
            ("[webhook]\naddress = ''", "unknown field `address`"),
            ("[webhook]\nurl = 'http://a'\nurl_env = 'B'", "exactly one of url and url_env"),
            ("[webhook]\nurl = 'http://a'\nproxy.url = 'http://u:p@b'", "use proxy.basic"),
            ("[tickets]\nurl = 'javascript:a?{title}'", "not an http or https URL"),
            ("[tickets]\nurl = 'https://a.example/new'", "needs {title}"),
            ("[tickets]\nurl = 'https://a.example/?a={title}&b={body}'", "needs {title}"),
            ("[alerts]\nclose_untouched_after_minutes = 0", "nonzero"),
            ("[alerts]\ndelete_untouched_after_days = 0", "nonzero"),
            ("[api]\nlegacy_step_defaults = true", "unknown field `legacy_step_defaults`"),
            ("[api]\nlegacy_proofs = false", "unknown field `legacy_proofs`"),
            ("[api]\nrequests_per_minute = 0", "nonzero"),
        ] {
            let error = AutomationConfig::parse(text, Path::new(".")).unwrap_err();
            assert!(error.contains(cause), "{error}");
        }
    }
}
