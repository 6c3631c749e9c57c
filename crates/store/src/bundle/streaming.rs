//! Writes a bundle's JSON without holding its bodies in memory.

use super::{Bundle, BundledBlob};
use crate::blobs::BlobStore;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures::stream::{self, BoxStream};
use futures::{StreamExt, TryFutureExt, TryStreamExt};
use ledger::id::LedgerId;
use serde::Serialize;
use std::io;
use std::sync::Arc;

type JsonStream = BoxStream<'static, io::Result<String>>;

/// Serializes the result of [`load_outline`](super::load_outline), filling in each body as the
/// reader reaches it.
pub fn stream_bundle(mut outline: Bundle, blobs: Arc<dyn BlobStore>) -> JsonStream {
    let ledger = outline.ledger.clone();
    let items = stream::iter(std::mem::take(&mut outline.bodies)).enumerate().flat_map(
        move |(index, blob)| {
            let separator = (index > 0).then(|| Ok(",".to_owned()));
            stream::iter(separator).chain(stream_blob(blobs.clone(), ledger.clone(), &blob))
        },
    );
    fill_last_field(&outline, items.boxed(), "]}")
}

fn stream_blob(blobs: Arc<dyn BlobStore>, ledger: LedgerId, blob: &BundledBlob) -> JsonStream {
    let id = blob.body.clone();
    let chunks = async move { blobs.stream(&ledger, &id).await.map_err(io::Error::other) }
        .try_flatten_stream();
    fill_last_field(blob, chunks.map_ok(|chunk| STANDARD.encode(chunk)).boxed(), "\"}")
}

/// Serializes `object`, whose last field is an empty array or string, and inserts `content` before
/// the `closing` characters.
fn fill_last_field(object: &impl Serialize, content: JsonStream, closing: &str) -> JsonStream {
    let opening = serde_json::to_string(object).map_err(io::Error::from).and_then(|json| {
        json.strip_suffix(closing)
            .map(str::to_owned)
            .ok_or_else(|| io::Error::other("the streamed field is not the last one"))
    });
    stream::iter([opening]).chain(content).chain(stream::iter([Ok(closing.to_owned())])).boxed()
}
