//! Turns pasted text into a query: a Prometheus, Grafana or Kibana URL, a curl command or an alert.
//!
//! Nothing is fetched, and a pasted URL can only select a configured source. Each part of the input is translated or named in a note.
//! A query that cannot be translated stays a link, with the reason.

mod alert;
mod curl;
mod documents;
mod grafana;
mod kibana;
mod kql;
mod params;
mod prometheus;
mod rison;
mod search;
mod shell;
mod sources;
mod times;

pub use alert::{
    FiringAlert, parse_severity, rank_severity, read_alert, remove_raw_values, title_alerts,
};
pub use kql::{build_kql_search, is_distinctly_kql, translate_kql};

use crate::query::variables::DEFAULT_POINTS;
use crate::query::{Query, SourceKind};
use crate::time::{Micros, TimeError, Zone};
use params::Params;
use std::collections::BTreeMap;
use url::Url;

/// Longer input is treated as plain text.
const MAX_TEXT_BYTES: usize = 262_144;

/// A configured source that pasted text can refer to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KnownSource {
    /// Its name in the configuration.
    pub name: String,
    /// Determines which query languages it accepts.
    pub kind: SourceKind,
    /// The URLs of its API and of its web interfaces.
    pub base_urls: Vec<String>,
}

/// The settings of a search source that dashboard URLs omit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SearchDefaults {
    /// The index or pattern to search when a query names none; may be empty.
    pub index: String,
    /// The date field that the window applies to.
    pub time_field: String,
}

/// Everything besides the text that determines how it is read.
#[derive(Clone, Debug)]
pub struct Context<'a> {
    /// The sources to choose from.
    pub sources: &'a [KnownSource],
    /// The reference for relative times.
    pub now: Micros,
    /// Keyed by source name.
    pub search_defaults: BTreeMap<String, SearchDefaults>,
    /// Scrape intervals in seconds, keyed by source name. Grafana's variables depend on them.
    pub scrape_intervals: BTreeMap<String, u32>,
    /// The user's time zone, in which dashboards round `now/d`. `None` means UTC.
    pub zone: Option<Zone>,
    /// Looks up an IANA time zone, with its offsets around the given time.
    pub find_zone: fn(&str, Micros) -> Option<Zone>,
}

impl<'a> Context<'a> {
    /// Creates a context in UTC, without search defaults or named time zones.
    pub fn new(sources: &'a [KnownSource], now: Micros) -> Self {
        Self {
            sources,
            now,
            search_defaults: BTreeMap::new(),
            scrape_intervals: BTreeMap::new(),
            zone: None,
            find_zone: |_, _| None,
        }
    }
}

/// The result of reading pasted text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Pasted {
    /// A query that is ready to run.
    Query {
        /// The configured source, if the text identifies one.
        source: Option<String>,
        /// The query with an absolute window. Its index is empty if the text names none.
        query: Query,
        /// One sentence for each part that was resolved, assumed or omitted.
        note: Vec<String>,
    },
    /// One Alertmanager alert, or a group of them.
    Alert {
        /// As [`title_alerts`] writes it.
        title: String,
        /// When the most severe firing alert began.
        onset: Option<Micros>,
        /// The labels that all alerts share.
        labels: Vec<(String, String)>,
        /// The query in the generator URL, from an hour before the onset until now.
        query: Option<Query>,
        /// The configured source of that query.
        source: Option<String>,
    },
    /// A URL without a query that can be translated.
    Link {
        /// The URL, without user name and password.
        url: String,
        /// Why it cannot be run.
        why: String,
    },
    /// Anything else.
    Text,
}

/// Reads pasted text with the defaults of [`Context::new`].
pub fn read(text: &str, sources: &[KnownSource], now: Micros) -> Pasted {
    read_with(text, &Context::new(sources, now))
}

/// Reads pasted text. Unrecognised input is [`Pasted::Text`].
pub fn read_with(text: &str, context: &Context<'_>) -> Pasted {
    // Chat clients wrap URLs in angle brackets, and commands are often copied with their prompt.
    let text = text.trim();
    let text = text
        .strip_prefix('<')
        .and_then(|text| text.strip_suffix('>'))
        .or_else(|| text.strip_prefix("$ "))
        .unwrap_or(text)
        .trim();
    if text.len() > MAX_TEXT_BYTES {
        return Pasted::Text;
    }
    if text.starts_with(['{', '[']) {
        return alert::read(text, context).unwrap_or(Pasted::Text);
    }
    if let Some(arguments) = text.strip_prefix("curl ") {
        return curl::read(arguments, context).unwrap_or(Pasted::Text);
    }
    match Url::parse(text) {
        Ok(url)
            if !text.contains(char::is_whitespace) && matches!(url.scheme(), "http" | "https") =>
        {
            translate_or_link(&url, |notes| translate_url(&url, context, notes))
        }
        _ => Pasted::Text,
    }
}

/// A query and the configured source it belongs to.
struct Translation {
    source: Option<String>,
    query: Query,
}

/// The reason why input cannot be translated without changing its meaning.
#[derive(Debug)]
struct Untranslatable(String);

type Result<T> = std::result::Result<T, Untranslatable>;

impl From<&str> for Untranslatable {
    fn from(reason: &str) -> Self {
        Self(reason.to_owned())
    }
}

impl From<String> for Untranslatable {
    fn from(reason: String) -> Self {
        Self(reason)
    }
}

impl From<TimeError> for Untranslatable {
    fn from(error: TimeError) -> Self {
        Self(error.to_string())
    }
}

fn translate_or_link(
    url: &Url,
    translate: impl FnOnce(&mut Vec<String>) -> Result<Translation>,
) -> Pasted {
    let mut notes = Vec::new();
    match translate(&mut notes) {
        Ok(Translation { source, query }) => Pasted::Query { source, query, note: notes },
        Err(Untranslatable(why)) => {
            let mut url = url.clone();
            // These fail only for URLs that cannot hold credentials.
            let _ = url.set_username("");
            let _ = url.set_password(None);
            Pasted::Link { url: url.into(), why }
        }
    }
}

/// Grafana, Kibana and OpenSearch Dashboards use `/goto/ID`, and newer Kibana versions `/r/s/ID`.
fn is_short_link(url: &Url) -> bool {
    let parent = url.path().trim_end_matches('/').rsplit_once('/').map_or("", |(parent, _)| parent);
    parent.ends_with("/goto") || parent.ends_with("/r/s")
}

fn translate_url(url: &Url, context: &Context<'_>, notes: &mut Vec<String>) -> Result<Translation> {
    let path = url.path().trim_end_matches('/');
    if is_short_link(url) {
        Err("a short link does not contain its query; open it and copy the full URL from the browser".into())
    } else if let Some(params) = prometheus::find_graph_params(url) {
        prometheus::translate_graph(url, params, context, notes)
    } else if prometheus::is_api(url) {
        prometheus::translate_api(url, Params::from_query(url), context, notes)
    } else if search::is_api(url) {
        search::translate(url, Params::from_query(url), "", context, notes)
    } else if kibana::is_discover(url) {
        kibana::translate(url, context, notes)
    } else if path.ends_with("/explore") {
        grafana::translate_explore(url, context, notes)
    } else if path.contains("/d/") || path.contains("/d-solo/") {
        Err(grafana::refuse_panel(url, context))
    } else {
        Err("the URL does not contain a supported query".into())
    }
}
