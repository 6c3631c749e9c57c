//! Lists the fields of the indices that have documents in a window.
//!
//! An old index may map a field differently, which would spoil the requests about today's lines.

use crate::Source;
use crate::connectors::{Request, Response};
use crate::fetch::encode_params;
use evidence::time::Window;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::json;

#[derive(Deserialize)]
struct Listing {
    indices: Vec<IgnoredAny>,
}

/// Falls back on all indices if the window has none, or if an old server or a gateway refuses the filter.
pub(super) async fn fetch(
    source: &Source,
    path: String,
    params: Vec<(String, String)>,
    window: Option<Window>,
) -> Response {
    let time_field = source.config.time_field.as_str();
    if let Some(Window { start, end }) = window.filter(|_| !time_field.is_empty()) {
        let range = json!({
            "gte": start.rfc3339(), "lte": end.rfc3339(), "format": "strict_date_optional_time",
        });
        let body = json!({ "index_filter": { "range": { time_field: range } } });
        let request =
            Request::PostJson { path: format!("{path}?{}", encode_params(&params)), body };
        let response = source.send(&request).await;
        let is_refused = matches!(response.status, Some(400 | 403..=405));
        let listing = serde_json::from_slice::<Listing>(&response.body);
        if !is_refused && !listing.is_ok_and(|listing| listing.indices.is_empty()) {
            return response;
        }
    }
    source.send(&Request::Get { path, params }).await
}
