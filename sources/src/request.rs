//! Formats a query as a curl command and a link.

use super::fetch::Request;
use crate::config::{Auth, Connection, Live, SourceConfig};
use crate::drivers::driver_for;
use evidence::query::Query;
use evidence::request::{Payload, build_source_link, curl};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestPreview {
    /// One command per request, with environment variables in place of secrets.
    pub curl: String,
    /// A link to the same query and window in the source's own UI.
    pub link_out: Option<String>,
}

/// `None` for a recording or an invalid query.
pub(super) fn show(source: &SourceConfig, query: &Query) -> Option<RequestPreview> {
    let Connection::Live(live) = &source.reach else { return None };
    let driver = driver_for(source.kind);
    let base = live.url.as_str().trim_end_matches('/');
    let line = |piece: &Query| {
        let line = match driver.build_request(piece)? {
            Request::Get { path, params } => curl(base, "GET", &path, Payload::Params(&params)),
            Request::PostForm { path, params } => {
                curl(base, "POST", &path, Payload::Params(&params))
            }
            Request::PostJson { path, body } => curl(base, "POST", &path, Payload::Json(&body)),
        };
        Some(match line.strip_prefix("curl ") {
            Some(rest) => format!("curl {}{rest}", credentials(live)),
            None => line,
        })
    };
    let curl = query.pieces().iter().map(line).collect::<Option<Vec<String>>>()?.join("\n");
    let page = source.ui_urls.first().map(|url| url.as_str().trim_end_matches('/'));
    let page = page.or(driver.has_web_ui().then_some(base));
    Some(RequestPreview {
        curl,
        link_out: page.and_then(|page| build_source_link(source.kind, page, query)),
    })
}

/// The curl options for headers and credentials.
fn credentials(live: &Live) -> String {
    let headers = live
        .headers
        .iter()
        .map(|(name, value)| format!("-H '{name}: {}' ", value.replace('\'', r"'\''")));
    let auth = match &live.auth {
        Auth::None => String::new(),
        Auth::Basic { user, password } => {
            format!("-u '{}':\"${}\" ", user.replace('\'', r"'\''"), password.variable())
        }
        Auth::Bearer(token) => format!("-H \"Authorization: Bearer ${}\" ", token.variable()),
        Auth::ApiKey(key) => format!("-H \"Authorization: ApiKey ${}\" ", key.variable()),
    };
    headers.chain([auth]).collect()
}
