//! Extracts Discover's state from a URL: Rison in the fragment, or JSON in a share link.

use crate::import::paste::{Params, Result, rison};
use serde_json::Value;
use url::Url;

/// Bounds the decompressed size, which can grow with the square of the compressed size.
const MAX_COMPRESSED_BYTES: usize = 8_192;

const SAVED_SEARCH: &str = "the query or filters of this saved search are stored in Kibana; open it and share a snapshot URL";

pub(in crate::import::paste) fn is_discover(url: &Url) -> bool {
    is_share_link(url)
        || url.path().trim_end_matches('/').ends_with("/discover")
        || route(url).starts_with("/discover")
}

fn is_share_link(url: &Url) -> bool {
    Params::from_query(url).take("l").as_deref() == Some("DISCOVER_APP_LOCATOR")
}

fn route(url: &Url) -> &str {
    url.fragment().and_then(|fragment| fragment.split('?').next()).unwrap_or_default()
}

/// The parts of the state that determine the result. Missing parts are `null`.
pub(super) struct State {
    pub time: Value,
    pub query: Value,
    pub filters: Vec<Value>,
    pub sort: Value,
    /// An ID, or an inline definition.
    pub data_view: Value,
}

impl State {
    pub fn parse(url: &Url) -> Result<Self> {
        if is_share_link(url) { Self::parse_share_link(url) } else { Self::parse_fragment(url) }
    }

    fn parse_fragment(url: &Url) -> Result<Self> {
        let mut params = Params::from_fragment(url);
        let (global, app, separate) = (
            take_rison(&mut params, "_g")?,
            take_rison(&mut params, "_a")?,
            take_rison(&mut params, "_q")?,
        );
        // OpenSearch Dashboards keeps the query and filters in a parameter of their own.
        let search =
            if separate.is_null() && app.get("metadata").is_none() { &app } else { &separate };
        let route = route(url).trim_start_matches("/discover").trim_matches('/');
        if route.starts_with("context/") || route.starts_with("doc/") {
            return Err("the URL shows a single document or its surroundings, not a search".into());
        }
        if !route.is_empty() && !overrides_saved_search(search) {
            return Err(SAVED_SEARCH.into());
        }
        if search.is_null() {
            return Err("the URL does not contain a query; it may have been cut off".into());
        }
        let data_view = find(
            &app,
            &["/index", "/dataSource/dataViewId", "/metadata/indexPattern", "/indexPattern"],
        );
        Ok(Self {
            time: find(&global, &["/time"]),
            query: find(search, &["/query"]),
            filters: [list_filters(search)?, list_filters(&global)?].concat(),
            sort: find(&app, &["/sort", "/discover/sort"]),
            data_view: search.pointer("/query/dataset").cloned().unwrap_or(data_view),
        })
    }

    fn parse_share_link(url: &Url) -> Result<Self> {
        let mut params = Params::from_query(url);
        let json = match params.take("lz") {
            Some(compressed) if compressed.len() > MAX_COMPRESSED_BYTES => {
                return Err(
                    "the share link is too long; open it and copy the URL from the browser".into(),
                );
            }
            Some(compressed) => decompress(&compressed),
            None => params.take("p"),
        };
        let json = json.filter(|json| json.len() <= crate::import::paste::MAX_TEXT_BYTES);
        let state: Value = json
            .and_then(|json| serde_json::from_str(&json).ok())
            .ok_or("the share link is cut off or malformed")?;
        if state.get("savedSearchId").is_some_and(Value::is_string)
            && !overrides_saved_search(&state)
        {
            return Err(SAVED_SEARCH.into());
        }
        Ok(Self {
            time: find(&state, &["/timeRange"]),
            query: find(&state, &["/query"]),
            filters: list_filters(&state)?,
            sort: find(&state, &["/sort"]),
            data_view: find(
                &state,
                &[
                    "/dataViewSpec",
                    "/dataViewId",
                    "/dataSource/dataViewId",
                    "/indexPatternId",
                    "/index",
                ],
            ),
        })
    }
}

fn overrides_saved_search(state: &Value) -> bool {
    state.pointer("/query/esql").is_some()
        || (state.get("query").is_some() && state.get("filters").is_some())
}

fn take_rison(params: &mut Params, name: &str) -> Result<Value> {
    let Some(text) = params.take(name) else { return Ok(Value::Null) };
    if text.starts_with("h@") {
        return Err(
            "the query is stored in the browser session; share a snapshot URL instead".into()
        );
    }
    let state = rison::parse(&text).filter(Value::is_object);
    state.ok_or_else(|| {
        format!("the {name} parameter of the URL is cut off, malformed or nested too deeply").into()
    })
}

/// Accepts both the Base64 and the URL-safe alphabet of lz-string. An unescaped `+` arrives as a space.
fn decompress(compressed: &str) -> Option<String> {
    String::from_utf16(&lz_str::decompress_from_base64(
        &compressed.replace(' ', "+").replace('-', "/"),
    )?)
    .ok()
}

fn find(state: &Value, pointers: &[&str]) -> Value {
    pointers.iter().find_map(|pointer| state.pointer(pointer)).cloned().unwrap_or_default()
}

fn list_filters(state: &Value) -> Result<Vec<Value>> {
    match find(state, &["/filters"]) {
        Value::Null => Ok(Vec::new()),
        Value::Array(filters) => Ok(filters),
        _ => Err("the filters in the URL have an unsupported format".into()),
    }
}
