//! Failures, with Prometheus's status codes. Clients tell them apart by its wording, so that is kept.

use std::fmt::Display;

use axum::Json;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use serde_json::json;

pub type Result<Value, Failure = Error> = std::result::Result<Value, Failure>;

#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The request is invalid.
    #[error("{0}")]
    BadData(String),
    /// The query is valid, but has no result on these series.
    #[error("{0}")]
    Execution(String),
    /// Prometheus might answer, but the simulator could not give the same answer.
    #[error("the simulated Prometheus does not support {0}")]
    Unsupported(String),
    #[error("query processing would load too many samples into memory in query execution")]
    TooManySamples,
    #[error("query timed out in expression evaluation")]
    Timeout,
    #[error("the simulated Prometheus failed unexpectedly")]
    Internal,
}

impl Error {
    pub(crate) fn in_syntax(cause: impl Display) -> Self {
        Self::BadData(format!("parse error: {cause}"))
    }

    /// Refuses syntax of a later Prometheus or of another product.
    pub(crate) fn in_dialect(construct: impl Display) -> Self {
        Self::in_syntax(format!("Prometheus 2.42 does not support {construct}"))
    }

    /// Names the parameter that made the request invalid.
    pub(crate) fn name_parameter(self, name: &str) -> Self {
        match self {
            Self::BadData(cause) => Self::BadData(format!("invalid parameter {name:?}: {cause}")),
            other => other,
        }
    }
}

impl IntoResponse for Error {
    fn into_response(self) -> Response {
        let (status, kind) = match self {
            Self::BadData(_) | Self::Unsupported(_) => (StatusCode::BAD_REQUEST, "bad_data"),
            Self::Execution(_) | Self::TooManySamples => {
                (StatusCode::UNPROCESSABLE_ENTITY, "execution")
            }
            Self::Timeout => (StatusCode::SERVICE_UNAVAILABLE, "timeout"),
            Self::Internal => (StatusCode::INTERNAL_SERVER_ERROR, "internal"),
        };
        let body = json!({"status": "error", "errorType": kind, "error": self.to_string()});
        (status, Json(body)).into_response()
    }
}
