//! Completion of metrics, labels and fields for the query editor.

use super::{AppState, evidence::error_response};
use axum::extract::{Path, Query, State};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use axum::{Extension, Json};
use ledger::id::{Slug, StreamKey};
use serde::Deserialize;
use service_types::error::ApiError;
use services::caller::Session;
use sources::CompletionRequest;

#[derive(Deserialize)]
pub struct CompletionParams {
    #[serde(default)]
    metric: String,
    #[serde(default)]
    label: String,
    #[serde(default)]
    index: String,
}

/// Serves completions as JSON.
pub async fn help(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path((slug, stream, kind)): Path<(Slug, StreamKey, String)>,
    Query(params): Query<CompletionParams>,
) -> Response {
    let metric = params.metric;
    let request = match kind.as_str() {
        "metric-names" => CompletionRequest::MetricNames,
        "label-names" => CompletionRequest::LabelNames { metric },
        "label-values" => {
            CompletionRequest::LabelValues { label: params.label, metric, series: String::new() }
        }
        "metadata" => CompletionRequest::Metadata,
        "fields" => CompletionRequest::Fields,
        _ => return error_response(&ApiError::Missing),
    };
    let items = match (request, params.index.trim()) {
        (CompletionRequest::Fields, index) if !index.is_empty() => {
            state.engine.queries.list_fields(&session, &slug, &stream, index).await
        }
        (request, _) => {
            state.engine.queries.list_completions(&session, &slug, &stream, request).await
        }
    };
    match items {
        // The editor's PromQL mode expects a map for metadata, and otherwise a list of names.
        Ok(Some(items)) if kind == "metadata" => {
            let known = items
                .into_iter()
                .map(|item| (item.name, serde_json::json!([{ "type": "", "help": item.detail }])));
            Json(serde_json::Value::Object(known.collect())).into_response()
        }
        Ok(Some(items)) => {
            Json(items.into_iter().map(|item| item.name).collect::<Vec<_>>()).into_response()
        }
        // An unavailable source should not log an error in the browser's console.
        Ok(None) => StatusCode::NO_CONTENT.into_response(),
        Err(error) => error_response(&error),
    }
}
