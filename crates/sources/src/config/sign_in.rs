//! The `[sign_in]` table, documented in `docs/reference/configuration.md`.

use super::{ConfigError, Secret, read_environment};
use serde::{Deserialize, Deserializer, de};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use url::{Host, Url};

/// In `allowed_groups`, it stands for all of the provider's users.
const EVERYBODY: &str = "*";

#[derive(Clone, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct SignInConfig {
    /// Whether people may sign in without the provider: with a password, or as guests.
    pub passwords: bool,
    pub oidc: Option<OidcConfig>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct OidcConfig {
    /// Completes the label "Sign in with".
    pub name: String,
    pub issuer: String,
    pub client_id: String,
    /// `None` for a public client.
    #[serde(rename = "client_secret_env", deserialize_with = "read_secret")]
    pub client_secret: Option<Secret>,
    /// Certificates to trust instead of the system's.
    pub ca_file: Option<PathBuf>,
    /// Requested in addition to `openid`.
    pub scopes: Vec<String>,
    /// A claim's name, or a dotted path into nested claims.
    pub groups_claim: String,
    /// Required, because anybody can have an account at a public provider.
    pub allowed_groups: Option<Vec<String>>,
    /// `None` leaves administrator rights to Inquest.
    pub admin_groups: Option<Vec<String>>,
    /// The groups that may query each source. Other sources are open to everybody.
    pub source_groups: BTreeMap<String, Vec<String>>,
    /// How long a session lasts, even if it is in use.
    pub session_hours: u16,
    /// How long a user's tokens and links work after their last sign-in.
    pub token_days: u16,
}

#[derive(Deserialize)]
struct FileTable {
    #[serde(default)]
    sign_in: SignInConfig,
    #[serde(default)]
    source: Vec<SourceTable>,
}

#[derive(Deserialize)]
struct SourceTable {
    name: String,
}

impl Default for SignInConfig {
    fn default() -> Self {
        Self { passwords: true, oidc: None }
    }
}

impl Default for OidcConfig {
    fn default() -> Self {
        Self {
            name: "SSO".to_owned(),
            issuer: String::new(),
            client_id: String::new(),
            client_secret: None,
            ca_file: None,
            scopes: vec!["profile".to_owned(), "email".to_owned()],
            groups_claim: "groups".to_owned(),
            allowed_groups: None,
            admin_groups: None,
            source_groups: BTreeMap::new(),
            session_hours: 12,
            token_days: 30,
        }
    }
}

impl SignInConfig {
    /// Reads the same file as [`Config::load`](super::Config::load).
    ///
    /// # Errors
    /// [`ConfigError`] with the cause.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        let text = std::fs::read_to_string(path)
            .map_err(|source| ConfigError::Unreadable { path: path.to_owned(), source })?;
        Self::parse(&text, path)
    }

    /// Parses `text` as if it were the file at `path`.
    ///
    /// # Errors
    /// [`ConfigError`] with the cause.
    pub fn parse(text: &str, path: &Path) -> Result<Self, ConfigError> {
        let invalid = |message| ConfigError::Syntax { file: path.display().to_string(), message };
        let FileTable { mut sign_in, source } =
            toml::from_str(text).map_err(|error| invalid(error.to_string()))?;
        if let Some(oidc) = &mut sign_in.oidc {
            oidc.validate(&source).map_err(|why| invalid(format!("[sign_in.oidc] {why}")))?;
            oidc.ca_file = oidc.ca_file.take().map(|file| path.with_file_name(file));
        } else if !sign_in.passwords {
            return Err(invalid("[sign_in] passwords = false needs [sign_in.oidc]".to_owned()));
        }
        Ok(sign_in)
    }
}

impl OidcConfig {
    pub fn admits_everybody(&self) -> bool {
        self.allowed_groups.iter().flatten().any(|group| group == EVERYBODY)
    }

    pub fn uses_groups(&self) -> bool {
        !self.admits_everybody() || self.admin_groups.is_some() || !self.source_groups.is_empty()
    }

    fn validate(&self, sources: &[SourceTable]) -> Result<(), String> {
        let is_unknown = |name: &&String| !sources.iter().any(|source| source.name == **name);
        // Ignoring a misspelled name would leave the intended source open to everybody.
        if let Some(name) = self.source_groups.keys().find(is_unknown) {
            return Err(format!("source_groups names \"{name}\", which is not a source"));
        }
        let problem = if !Url::parse(&self.issuer).is_ok_and(|url| is_secure(&url)) {
            "issuer must be an https URL (http is allowed on loopback)"
        } else if self.issuer.contains("/.well-known/") {
            "issuer must not include /.well-known/openid-configuration"
        } else if self.client_id.is_empty() {
            "client_id is required"
        } else if self.session_hours == 0 || self.token_days == 0 {
            "session_hours and token_days must be at least 1"
        } else if self.allowed_groups.is_none() {
            "allowed_groups is required; list the groups that may sign in, or use [\"*\"] to admit \
             everybody who has an account at the provider"
        } else {
            return Ok(());
        };
        Err(problem.to_owned())
    }
}

fn is_secure(url: &Url) -> bool {
    match (url.scheme(), url.host()) {
        ("https", _) | ("http", Some(Host::Domain("localhost"))) => true,
        ("http", Some(Host::Ipv4(address))) => address.is_loopback(),
        ("http", Some(Host::Ipv6(address))) => address.is_loopback(),
        _ => false,
    }
}

fn read_secret<'de, D: Deserializer<'de>>(input: D) -> Result<Option<Secret>, D::Error> {
    let variable = String::deserialize(input)?;
    match read_environment(&variable).filter(|value| !value.trim().is_empty()) {
        Some(value) => Ok(Some(Secret::new(variable, value.trim()))),
        None => Err(de::Error::custom(format!("${variable} is not set"))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_settings_are_refused_with_the_cause() {
        let oidc = |issuer: &str, rest: &str| {
            format!("[sign_in.oidc]\nissuer = '{issuer}'\nclient_id = 'inquest'\n{rest}")
        };
        let valid = "https://id.example";
        for (text, cause) in [
            ("[sign_in]\npasswords = false".to_owned(), "needs [sign_in.oidc]"),
            (oidc("http://id.example", ""), "must be an https URL"),
            (oidc(valid, ""), "allowed_groups is required"),
            (oidc(valid, "client_secret_env = 'INQUEST_UNSET'"), "$INQUEST_UNSET is not set"),
            (oidc(valid, "source_groups.log = ['sre']"), "\"log\", which is not a source"),
            (oidc(valid, "allowed_group = ['sre']"), "unknown field `allowed_group`"),
            (oidc(valid, "session_hours = 0"), "at least 1"),
        ] {
            let error = SignInConfig::parse(&text, Path::new("inquest.toml")).unwrap_err();
            assert!(error.to_string().contains(cause), "{error}");
        }
    }
}
