//! Formats a query as a curl command and a link.

use super::fetch::Request;
use crate::Source;
use crate::config::options::{DynamicAuth, SourceOptions};
use crate::config::{Auth, Connection, Live, Secret};
use evidence::query::Query;
use evidence::query::request::{Payload, build_source_link, curl};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestPreview {
    /// One command per request, with environment variables in place of secrets.
    pub curl: String,
    /// A link to the same query and window in the source's own UI.
    pub link_out: Option<String>,
}

impl Source {
    /// Formats the HTTP requests of a query. The link leads to `default_page` unless the source
    /// has a `ui_url`.
    pub(crate) fn preview_requests(
        &self,
        query: &Query,
        requests: &[Request],
        default_page: Option<&str>,
    ) -> Option<RequestPreview> {
        let Connection::Live(live) = &self.config.reach else { return None };
        let base = self.base_url()?;
        let command = format!("curl {}{}", credentials(live), format_options(&self.options));
        let format_request = |request: &Request| {
            let line = match request {
                Request::Get { path, params } => curl(base, "GET", path, Payload::Params(params)),
                Request::PostForm { path, params } => {
                    curl(base, "POST", path, Payload::Params(params))
                }
                Request::PostJson { path, body } => curl(base, "POST", path, Payload::Json(body)),
                Request::PostLines { path, lines } => format!(
                    "curl -sS {} -H 'Content-Type: application/x-ndjson' --data-raw {}",
                    quote(&format!("{base}{path}")),
                    quote(lines)
                ),
            };
            line.replacen("curl ", &command, 1)
        };
        let page = self.config.ui_urls.first().map(|url| url.as_str()).or(default_page);
        Some(RequestPreview {
            curl: requests.iter().map(format_request).collect::<Vec<_>>().join("\n"),
            link_out: page
                .and_then(|page| build_source_link(self.descriptor().source_kind()?, page, query)),
        })
    }
}

/// The curl options for headers and credentials.
fn credentials(live: &Live) -> String {
    let headers = live
        .headers
        .iter()
        .map(|(name, value)| format!("-H {} ", quote(&format!("{name}: {value}"))));
    let auth = match &live.auth {
        Auth::None => String::new(),
        Auth::Basic { user, password } => {
            format!("-u {} ", format_login(user, password))
        }
        Auth::Bearer(token) => format!("-H \"Authorization: Bearer ${}\" ", token.variable()),
        Auth::ApiKey(key) => format!("-H \"Authorization: ApiKey ${}\" ", key.variable()),
    };
    headers.chain([auth]).collect()
}

/// Files on the server appear as variables, like secrets.
fn format_options(options: &SourceOptions) -> String {
    let header = |name: &str, secret: &Secret| format!("-H \"{name}: ${}\" ", secret.variable());
    let mut flags: Vec<String> =
        options.secret_headers.iter().map(|(name, secret)| header(name, secret)).collect();
    match &options.auth {
        Some(DynamicAuth::BasicFile { user, .. }) => {
            flags.push(format!("-u {}:\"$PASSWORD\" ", quote(user)))
        }
        Some(DynamicAuth::BearerFile(_)) => {
            flags.push("-H \"Authorization: Bearer $TOKEN\" ".to_owned())
        }
        Some(DynamicAuth::SigV4(aws)) => {
            flags.push(format!("--aws-sigv4 aws:amz:{}:{} ", aws.region, aws.service));
            flags.push(format!(
                "-u \"${}:${}\" ",
                aws.access_key.variable(),
                aws.secret_key.variable()
            ));
            flags.extend(
                aws.session_token.iter().map(|token| header("X-Amz-Security-Token", token)),
            );
        }
        None => {}
    }
    if options.identity.is_some() {
        flags.push("--cert \"$CERT_FILE\" --key \"$KEY_FILE\" ".to_owned());
    }
    if let Some(proxy) = &options.proxy {
        flags.push(format!("--proxy {} ", quote(proxy.url.as_str())));
        flags.extend(
            proxy
                .login
                .iter()
                .map(|(user, password)| format!("--proxy-user {} ", format_login(user, password))),
        );
    }
    flags.concat()
}

fn format_login(user: &str, password: &Secret) -> String {
    format!("{}:\"${}\"", quote(user), password.variable())
}

fn quote(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}
