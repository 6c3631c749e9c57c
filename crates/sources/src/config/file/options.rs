//! Validates the keys that become [`SourceOptions`].

use super::{AuthTable, BasicTable, Environment, Location, SourceTable, read_secret, read_url};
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

pub(super) struct OptionsReader<'a> {
    pub table: &'a SourceTable,
    pub location: &'a Location<'a>,
    pub environment: Environment<'a>,
    pub aws_service: &'static str,
}

impl OptionsReader<'_> {
    pub fn read(&self) -> Result<SourceOptions, ConfigError> {
        let (table, roles) = (self.table, self.table.roles.clone().validate());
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
            roles: roles.map_err(|why| self.location.invalid("roles", why))?,
            notes: String::new(),
            is_simulated: false,
            client: None,
        })
    }

    fn read_secret(&self, key: &'static str, variable: &str) -> Result<Secret, ConfigError> {
        read_secret(key, variable, self.location, self.environment)
    }

    fn read_auth(&self) -> Result<Option<DynamicAuth>, ConfigError> {
        // Reports a wrong path at startup instead of during an incident.
        let locate = |file: &str| self.location.read(file).map(|_| self.location.folder.join(file));
        Ok(match &self.table.auth {
            Some(AuthTable::BasicFile(basic)) => Some(DynamicAuth::BasicFile {
                user: basic.user.clone(),
                path: locate(&basic.password_file)?,
            }),
            Some(AuthTable::BearerFile(file)) => Some(DynamicAuth::BearerFile(locate(file)?)),
            Some(AuthTable::Sigv4(table)) => {
                Some(DynamicAuth::SigV4(Box::new(self.read_sigv4(table)?)))
            }
            _ => None,
        })
    }

    fn read_sigv4(&self, table: &SigV4Table) -> Result<SigV4Config, ConfigError> {
        let service = table.service.as_deref().unwrap_or(self.aws_service);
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
}
