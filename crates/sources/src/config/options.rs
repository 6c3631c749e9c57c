//! Source settings beyond [`SourceConfig`](super::SourceConfig).

use super::Secret;
use crate::connectors::Client;
use evidence::telemetry::Roles;
use std::collections::BTreeMap;
use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;
use url::Url;

/// The options of each source in a configuration file, for [`crate::Sources::with_options`].
#[derive(Clone, Debug, Default)]
pub struct SourceOptionsMap(pub(super) BTreeMap<String, SourceOptions>);

impl SourceOptionsMap {
    /// Adds the options of sources whose data is generated, and marks those sources as
    /// [simulated](crate::Source::is_simulated). No key of a configuration file does that.
    pub fn add_simulated(&mut self, simulated: Self) {
        for (source, options) in simulated.0 {
            self.0.insert(source, SourceOptions { is_simulated: true, ..options });
        }
    }

    pub(crate) fn get(&self, source: &str) -> SourceOptions {
        self.0.get(source).cloned().unwrap_or_default()
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct SourceOptions {
    pub auth: Option<DynamicAuth>,
    pub identity: Option<ClientIdentity>,
    pub secret_headers: BTreeMap<String, Secret>,
    pub proxy: Option<ProxyConfig>,
    /// Extra URL parameters. An empty value suppresses a parameter that Inquest would add.
    pub params: BTreeMap<String, String>,
    /// The time limit that Prometheus is asked to enforce.
    pub query_timeout_secs: Option<u64>,
    pub roles: Roles,
    pub notes: String,
    pub is_simulated: bool,
    pub client: Option<Arc<dyn Client>>,
}

/// Credentials that can differ for each request.
#[derive(Clone, Debug)]
pub(crate) enum DynamicAuth {
    BasicFile { user: String, path: PathBuf },
    BearerFile(PathBuf),
    SigV4(Box<SigV4Config>),
}

#[derive(Clone, Debug)]
pub(crate) struct SigV4Config {
    pub region: String,
    pub service: String,
    pub access_key: Secret,
    pub secret_key: Secret,
    pub session_token: Option<Secret>,
}

#[derive(Clone, Debug)]
pub(crate) struct ProxyConfig {
    pub url: Url,
    /// A user name and password.
    pub login: Option<(String, Secret)>,
}

impl ProxyConfig {
    pub fn build(&self) -> reqwest::Result<reqwest::Proxy> {
        let proxy = reqwest::Proxy::all(self.url.clone())?;
        Ok(match &self.login {
            Some((user, password)) => proxy.basic_auth(user, password.reveal()),
            None => proxy,
        })
    }
}

/// A PEM certificate chain and its private key.
#[derive(Clone)]
pub(crate) struct ClientIdentity {
    pub cert_pem: Vec<u8>,
    pub key_pem: Vec<u8>,
}

impl fmt::Debug for ClientIdentity {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("ClientIdentity").finish_non_exhaustive()
    }
}
