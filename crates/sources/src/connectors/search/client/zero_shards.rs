//! Tells a search without matches from a search of a missing index, if it reports zero shards.
//!
//! OpenSearch Serverless reports zero shards in every response. Other servers do so only if no index
//! matches the pattern.

use crate::Source;
use crate::connectors::search::time_field::FieldCaps;
use crate::connectors::search::{Failures, field_caps_path, parse};
use crate::connectors::{Request, Response};
use evidence::query::Query;
use evidence::responses::elasticsearch::{EXISTING_INDICES, Endpoint};
use serde_json::{Map, Value, json};

/// The body with the indices that the search covered, so that it reads as a zero. `None` unless it
/// would read as a missing index, and the source lists some.
pub(super) async fn add_indices(
    source: &Source,
    query: &Query,
    response: &Response,
) -> Option<Vec<u8>> {
    let Failures { shards, .. } = serde_json::from_slice(&response.body).ok()?;
    if shards.get("total") != Some(&json!(0))
        || parse(Endpoint::Search, response.as_parts()).reason?.code != "no_such_index"
    {
        return None;
    }
    let field = query.ask.time_field().filter(|field| !field.is_empty()).unwrap_or("*");
    let params = vec![("fields".to_owned(), field.to_owned())];
    let request = Request::Get { path: field_caps_path(query.ask.index()?).ok()?, params };
    let caps: FieldCaps = serde_json::from_slice(&source.send(&request).await.body).ok()?;
    if caps.indices.is_empty() {
        return None;
    }
    let mut body: Map<String, Value> = serde_json::from_slice(&response.body).ok()?;
    body.insert(EXISTING_INDICES.to_owned(), json!(caps.indices));
    serde_json::to_vec(&body).ok()
}
