//! Sends a search as a batch of one. Grafana's data source proxy accepts no other POST.

use crate::fetch::{Request, Response};
use percent_encoding::percent_decode_str;
use serde::Deserialize;
use serde_json::value::RawValue;
use serde_json::{Map, Value};

/// `index` is percent-encoded. URL parameters become keys of the header line.
pub(super) fn wrap(index: &str, params: Vec<(String, String)>, body: &Value) -> Request {
    let index = ("index".to_owned(), percent_decode_str(index).decode_utf8_lossy().into_owned());
    let header: Map<String, Value> =
        params.into_iter().chain([index]).map(|(name, value)| (name, value.into())).collect();
    let lines = format!("{}\n{body}\n", Value::Object(header));
    Request::PostLines { path: "/_msearch".to_owned(), lines }
}

/// Replaces the batch with its only response. An error of the whole batch is left as it is.
pub(super) fn extract_response(fetched: &mut Response) {
    #[derive(Deserialize)]
    struct Batch {
        responses: [Box<RawValue>; 1],
    }
    #[derive(Deserialize)]
    struct Item {
        status: u16,
    }
    let Ok(Batch { responses: [response] }) = serde_json::from_slice(&fetched.body) else { return };
    if let Ok(Item { status }) = serde_json::from_str(response.get()) {
        fetched.status = Some(status);
    }
    fetched.body = response.get().as_bytes().to_vec();
}
