//! Adds credentials to a request, and removes them from a response that repeats them.

mod copies;

use crate::Source;
use crate::config::options::{DynamicAuth, SigV4Config, SourceOptions};
use crate::config::{Auth, Connection};
use base64::prelude::{BASE64_STANDARD, Engine};
use object_store::aws::{AwsAuthorizer, AwsCredential};
use object_store::client::HttpRequest;
use reqwest::Request;
use reqwest::header::{HeaderName, HeaderValue};
use std::error::Error;
use std::path::Path;

type Result<T> = std::result::Result<T, Box<dyn Error + Send + Sync>>;

const PLACEHOLDER: &[u8] = b"[redacted]";

/// The credentials of one request, in the form in which they were sent.
#[derive(Clone, Default)]
pub(super) struct SentSecrets(Vec<String>);

/// The value of a source's `Authorization` header, if it has one.
#[derive(Default)]
pub struct Authorization {
    value: Option<String>,
    secrets: SentSecrets,
}

impl Source {
    /// Reads the credentials under `auth`, for a client that does its own I/O.
    ///
    /// # Errors
    /// The reason that their file is unusable.
    pub async fn read_authorization(&self) -> std::result::Result<Authorization, String> {
        let Connection::Live(live) = &self.config.reach else { return Ok(Default::default()) };
        let read = Authorization::read(&live.auth, &self.options).await;
        let mut authorization = read.map_err(|error| error.to_string())?;
        for (user, password) in self.options.proxy.iter().filter_map(|proxy| proxy.login.as_ref()) {
            let password = password.reveal();
            authorization.secrets.0.extend([encode_login(user, password), password.to_owned()]);
        }
        Ok(authorization)
    }
}

impl Authorization {
    async fn read(auth: &Auth, options: &SourceOptions) -> Result<Self> {
        let (scheme, user, secret) = match (&options.auth, auth) {
            (Some(DynamicAuth::BasicFile { user, path }), _) => {
                ("Basic", Some(user), read_token("password_file", path).await?)
            }
            (Some(DynamicAuth::BearerFile(path)), _) => {
                ("Bearer", None, read_token("bearer_file", path).await?)
            }
            (_, Auth::Basic { user, password }) => ("Basic", Some(user), password.reveal().into()),
            (_, Auth::Bearer(token)) => ("Bearer", None, token.reveal().into()),
            (_, Auth::ApiKey(key)) => ("ApiKey", None, key.reveal().into()),
            (_, Auth::None) => return Ok(Self::default()),
        };
        let sent = user.map_or_else(|| secret.clone(), |user| encode_login(user, &secret));
        Ok(Self {
            value: Some(format!("{scheme} {sent}")),
            secrets: SentSecrets(vec![sent, secret]),
        })
    }

    /// Use this only to authenticate a request.
    pub fn reveal(&self) -> Option<&str> {
        self.value.as_deref()
    }

    /// Removes the credentials from a message that may repeat them.
    pub fn redact(&self, message: &str) -> String {
        self.secrets.redact_header(message)
    }
}

pub(super) async fn authenticate(
    request: &mut Request,
    auth: &Auth,
    options: &SourceOptions,
) -> Result<SentSecrets> {
    let mut sent = SentSecrets::default();
    for (name, secret) in &options.secret_headers {
        sent.set_header(request, name, secret.reveal())?;
    }
    if let Some(value) = Authorization::read(auth, options).await?.reveal() {
        sent.set_header(request, "authorization", value)?;
    }
    if let Some(DynamicAuth::SigV4(config)) = &options.auth {
        sign_request(request, config)?;
        sent.0.extend(config.session_token.iter().map(|token| token.reveal().to_owned()));
    }
    let proxy_login = options.proxy.iter().filter_map(|proxy| proxy.login.as_ref());
    sent.0.extend(proxy_login.map(|(user, password)| encode_login(user, password.reveal())));
    Ok(sent)
}

impl SentSecrets {
    fn set_header(&mut self, request: &mut Request, name: &str, value: &str) -> Result<()> {
        insert_sensitive(request, name, value)?;
        // A server may repeat the credential without its scheme.
        self.0.push(value.split_once(' ').map_or(value, |(_, credential)| credential).to_owned());
        Ok(())
    }

    /// Adds secrets, and a login's password on its own, because a server that passes the login on may
    /// repeat only that.
    pub(crate) fn add_with_passwords(&mut self, sent: Self) {
        let passwords: Vec<String> = sent.0.iter().filter_map(|one| decode_password(one)).collect();
        for secret in sent.0.into_iter().chain(passwords) {
            if !self.0.contains(&secret) {
                self.0.push(secret);
            }
        }
    }

    /// Replaces each secret, in [any encoding](copies). In a successful response, a short one is more
    /// likely to be data.
    pub fn redact(&self, body: &mut Vec<u8>, is_success: bool) {
        let min_length = if is_success { 16 } else { 4 };
        for secret in self.0.iter().filter(|secret| secret.len() >= min_length) {
            replace_all(body, secret);
        }
    }

    pub(crate) fn redact_header(&self, text: &str) -> String {
        let mut bytes = text.as_bytes().to_vec();
        self.redact(&mut bytes, false);
        String::from_utf8_lossy(&bytes).into_owned()
    }
}

fn replace_all(body: &mut Vec<u8>, secret: &str) {
    let (mut redacted, mut copied) = (Vec::new(), 0);
    for copy in copies::find_copies(body, secret) {
        redacted.extend_from_slice(body.get(copied..copy.start).unwrap_or_default());
        redacted.extend_from_slice(PLACEHOLDER);
        copied = copy.end;
    }
    body.splice(..copied, redacted);
}

fn insert_sensitive(request: &mut Request, name: &str, value: &str) -> Result<()> {
    let mut value = HeaderValue::from_str(value)?;
    value.set_sensitive(true);
    request.headers_mut().insert(HeaderName::from_bytes(name.as_bytes())?, value);
    Ok(())
}

fn encode_login(user: &str, password: &str) -> String {
    BASE64_STANDARD.encode(format!("{user}:{password}"))
}

fn decode_password(login: &str) -> Option<String> {
    let login = String::from_utf8(BASE64_STANDARD.decode(login).ok()?).ok()?;
    Some(login.split_once(':')?.1.to_owned())
}

/// Reads the file for every request, so that a rotated token applies at once.
async fn read_token(key: &str, path: &Path) -> Result<String> {
    let text = tokio::fs::read_to_string(path)
        .await
        .map_err(|error| format!("{key} cannot be read: {error}"))?;
    let token = text.trim_start_matches('\u{feff}').trim();
    if token.is_empty() || !token.bytes().all(|byte| byte.is_ascii_graphic()) {
        return Err(format!("{key} must contain one token of printable ASCII").into());
    }
    Ok(token.to_owned())
}

/// Signs everything but the secret headers. It also sends the body's checksum, which OpenSearch
/// Serverless requires.
fn sign_request(request: &mut Request, config: &SigV4Config) -> Result<()> {
    // AWS services disagree on whether `+` in a query string is a space.
    let query = request.url().query().map(|query| query.replace('+', "%20"));
    request.url_mut().set_query(query.as_deref());

    let body = request.body().and_then(reqwest::Body::as_bytes).unwrap_or_default();
    let mut signed = HttpRequest::new(body.to_vec().into());
    *signed.method_mut() = request.method().clone();
    *signed.uri_mut() = request.url().as_str().parse()?;
    for (name, value) in request.headers().iter().filter(|(_, value)| !value.is_sensitive()) {
        signed.headers_mut().append(name, value.clone());
    }
    let credential = AwsCredential {
        key_id: config.access_key.reveal().to_owned(),
        secret_key: config.secret_key.reveal().to_owned(),
        token: config.session_token.as_ref().map(|token| token.reveal().to_owned()),
    };
    AwsAuthorizer::new(&credential, &config.service, &config.region)
        .try_authorize(&mut signed, None)?;

    for (name, value) in signed.headers() {
        if !request.headers().get_all(name).iter().any(|sent| sent == value) {
            insert_sensitive(request, name.as_str(), value.to_str()?)?;
        }
    }
    Ok(())
}
