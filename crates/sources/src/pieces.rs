//! Range queries that are split into several requests and stored as one result.

use super::Source;
use super::execute::{
    QueryRequest, StoredResponse, fetch_query, micros_since, store_response,
    summarize_in_background,
};
use super::fetch::Response;
use evidence::reading::{Outcome, Remark, Summary};
use evidence::responses::transport::{self, Failure};
use std::time::Instant;
use store::blobs::{BlobError, BlobStore};

/// Fetches the pieces in order and stores their responses in one blob, separated by newlines.
///
/// Stops at the first failure, keeping the earlier pieces and adding a warning.
pub(super) async fn fetch_and_store(
    target: &Source,
    request: &QueryRequest,
    blobs: &dyn BlobStore,
    started: Instant,
) -> Result<StoredResponse, BlobError> {
    let limit_bytes = target.config.policy.max_body_bytes();
    let pieces = request.query.pieces();
    let mut combined: Option<Response> = None;
    let mut remark = None;
    for (index, piece) in pieces.iter().enumerate() {
        let fetched = fetch_query(target, piece).await;
        if index > 0 && fetched.refusal.is_some() {
            let (count, mode) = (pieces.len(), target.mode().as_str());
            let text = format!("stopped after piece {index} of {count}: the source is {mode}");
            remark = Some(Remark::warning(text));
            break;
        }
        let (summary, fetched) = summarize_in_background(target, request, piece, fetched).await;
        let Some(before) = &mut combined else {
            combined = Some(fetched);
            if summary.outcome == Outcome::CouldNotAsk {
                break;
            }
            continue;
        };
        let too_large = (before.body.len() + fetched.body.len()) as u64 >= limit_bytes;
        let summary = if too_large {
            transport::reading(&target.config.name, &Failure::TooLarge { limit_bytes }).summary()
        } else {
            summary
        };
        if summary.outcome == Outcome::CouldNotAsk {
            remark = Some(Remark::warning(format!(
                "piece {} of {} failed: {}",
                index + 1,
                pieces.len(),
                reason(summary)
            )));
            break;
        }
        before.body.push(b'\n');
        before.body.extend_from_slice(&fetched.body);
    }
    let mut stored = store_response(
        combined.unwrap_or_else(Response::invalid_request),
        request,
        blobs,
        micros_since(started),
    )
    .await?;
    stored.remark = remark;
    Ok(stored)
}

fn reason(summary: Summary) -> String {
    let Some(reason) = summary.reason else { return summary.headline.text };
    if reason.detail.is_empty() {
        reason.what
    } else {
        format!("{}: {}", reason.what, reason.detail)
    }
}
