//! Validates the keys that become [`SourceOptions`].

use super::{
    AuthTable, BasicTable, Environment, KindName, Location, SourceTable, read_secret, read_url,
};
use crate::allow_list::AllowList;
use crate::config::options::{
    ClientIdentity, DynamicAuth, ProxyConfig, SigV4Config, SourceOptions,
};
use crate::config::{ConfigError, Policy, Secret};
use reqwest::header::{
    AUTHORIZATION, CONTENT_LENGTH, CONTENT_TYPE, HOST, HeaderName, PROXY_AUTHORIZATION,
};
use serde::Deserialize;
use std::collections::BTreeMap;

/// These would make a request differ from the query that is recorded.
const RESERVED_PARAMS: [&str; 9] =
    ["query", "start", "end", "step", "time", "match[]", "q", "index", "source"];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct SigV4Table {
    region: String,
    service: Option<String>,
    access_key_env: String,
    secret_key_env: String,
    session_token_env: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ProxyTable {
    url: String,
    basic: Option<BasicTable>,
}

/// The option keys that a source sets, each with the kinds of source that accept it.
pub(super) fn list_keys(
    table: &SourceTable,
) -> impl Iterator<Item = (&'static str, &'static [KindName])> {
    const LIVE: &[KindName] = &[KindName::Prometheus, KindName::Search];
    const PROMETHEUS: &[KindName] = &[KindName::Prometheus];
    const SEARCH: &[KindName] = &[KindName::Search];
    let keys = [
        (matches!(table.auth, Some(AuthTable::BearerFile(_) | AuthTable::Sigv4(_))), "auth", LIVE),
        (table.cert_file.is_some(), "cert_file", LIVE),
        (table.key_file.is_some(), "key_file", LIVE),
        (!table.headers_env.is_empty(), "headers_env", LIVE),
        (table.proxy.is_some(), "proxy", LIVE),
        (!table.params.is_empty(), "params", LIVE),
        (table.msearch.is_some(), "msearch", SEARCH),
        (table.allowed_indices.is_some(), "allowed_indices", SEARCH),
        (table.scrape_interval_secs.is_some(), "scrape_interval_secs", PROMETHEUS),
    ];
    keys.into_iter().filter_map(|(is_set, key, kinds)| is_set.then_some((key, kinds)))
}

pub(super) struct OptionsReader<'a> {
    pub table: &'a SourceTable,
    pub location: &'a Location<'a>,
    pub environment: Environment<'a>,
}

impl OptionsReader<'_> {
    pub fn read(&self) -> Result<SourceOptions, ConfigError> {
        let table = self.table;
        if let Some((key, _)) = list_keys(table).find(|(_, kinds)| !kinds.contains(&table.kind)) {
            return Err(self.location.invalid(key, "is not allowed for this kind of source"));
        }
        if table.scrape_interval_secs.is_some_and(|secs| !(1..=86_400).contains(&secs)) {
            return Err(self.location.invalid("scrape_interval_secs", "must be 1 to 86400"));
        }
        let is_grafana =
            table.url.as_ref().is_some_and(|url| url.contains("/api/datasources/proxy/"));
        Ok(SourceOptions {
            auth: self.read_auth()?,
            identity: self.read_identity()?,
            secret_headers: self.read_secret_headers()?,
            proxy: table.proxy.as_ref().map(|proxy| self.read_proxy(proxy)).transpose()?,
            params: self.read_params()?,
            query_timeout_secs: table
                .policy
                .timeout_secs
                .or(Some(Policy::default().timeout.as_secs())),
            msearch: table.msearch.unwrap_or(is_grafana),
            allowed_indices: self.read_allow_list()?,
            scrape_interval_secs: table.scrape_interval_secs,
        })
    }

    fn read_secret(&self, key: &'static str, variable: &str) -> Result<Secret, ConfigError> {
        read_secret(key, variable, self.location, self.environment)
    }

    fn read_auth(&self) -> Result<Option<DynamicAuth>, ConfigError> {
        Ok(match &self.table.auth {
            Some(AuthTable::BearerFile(file)) => {
                // Reports a wrong path at startup instead of during an incident.
                self.location.read(file)?;
                Some(DynamicAuth::BearerFile(self.location.folder.join(file)))
            }
            Some(AuthTable::Sigv4(table)) => {
                Some(DynamicAuth::SigV4(Box::new(self.read_sigv4(table)?)))
            }
            _ => None,
        })
    }

    fn read_sigv4(&self, table: &SigV4Table) -> Result<SigV4Config, ConfigError> {
        let default_service = if self.table.kind == KindName::Search { "es" } else { "aps" };
        let service = table.service.as_deref().unwrap_or(default_service);
        let is_name = |text: &str| {
            !text.is_empty() && text.chars().all(|char| char.is_ascii_alphanumeric() || char == '-')
        };
        if !is_name(&table.region) || !is_name(service) {
            let why = "needs a region such as eu-west-1 and a service such as aps, es or aoss";
            return Err(self.location.invalid("auth.sigv4", why));
        }
        let secret = |variable: &String| self.read_secret("auth", variable);
        Ok(SigV4Config {
            region: table.region.clone(),
            service: service.to_owned(),
            access_key: secret(&table.access_key_env)?,
            secret_key: secret(&table.secret_key_env)?,
            session_token: table.session_token_env.as_ref().map(secret).transpose()?,
        })
    }

    fn read_identity(&self) -> Result<Option<ClientIdentity>, ConfigError> {
        match (&self.table.cert_file, &self.table.key_file) {
            (None, None) => Ok(None),
            (Some(cert), Some(key)) => Ok(Some(ClientIdentity {
                cert_pem: self.location.read(cert)?,
                key_pem: self.location.read(key)?,
            })),
            _ => Err(self.location.invalid("cert_file and key_file", "must be set together")),
        }
    }

    fn read_secret_headers(&self) -> Result<BTreeMap<String, Secret>, ConfigError> {
        let is_free = |name: HeaderName| match name {
            name if name == AUTHORIZATION => self.table.auth.is_none(),
            name => ![HOST, CONTENT_TYPE, CONTENT_LENGTH, PROXY_AUTHORIZATION].contains(&name),
        };
        let read = |(name, variable): (&String, &String)| {
            if !HeaderName::from_bytes(name.as_bytes()).is_ok_and(is_free) {
                let why = format!("contains \"{name}\", which is invalid or set by Inquest");
                return Err(self.location.invalid("headers_env", why));
            }
            Ok((name.clone(), self.read_secret("headers_env", variable)?))
        };
        self.table.headers_env.iter().map(read).collect()
    }

    fn read_proxy(&self, table: &ProxyTable) -> Result<ProxyConfig, ConfigError> {
        if table.url.contains('@') {
            return Err(self
                .location
                .invalid("proxy.url", "must not contain credentials; use proxy.basic"));
        }
        let read_login = |basic: &BasicTable| {
            self.read_secret("proxy.basic", &basic.password_env)
                .map(|password| (basic.user.clone(), password))
        };
        Ok(ProxyConfig {
            url: read_url(&table.url).map_err(|why| self.location.invalid("proxy.url", why))?,
            login: table.basic.as_ref().map(read_login).transpose()?,
        })
    }

    fn read_params(&self) -> Result<BTreeMap<String, String>, ConfigError> {
        for name in self.table.params.keys() {
            let why = if RESERVED_PARAMS.contains(&name.as_str()) {
                "is part of each query"
            } else if super::looks_secret(name) {
                "users could read in curl commands; credentials belong under auth or headers_env"
            } else {
                continue;
            };
            return Err(self
                .location
                .invalid("params", format!("contains \"{name}\", which {why}")));
        }
        Ok(self.table.params.clone())
    }

    fn read_allow_list(&self) -> Result<Option<AllowList>, ConfigError> {
        let Some(patterns) = &self.table.allowed_indices else { return Ok(None) };
        let list = AllowList::new(patterns)
            .map_err(|why| self.location.invalid("allowed_indices", why))?;
        if !self.table.index.is_empty() && list.check_index(&self.table.index).is_err() {
            return Err(self.location.invalid("index", "is not covered by allowed_indices"));
        }
        Ok(Some(list))
    }
}
