//! Errors as RFC 9457 problem details, for REST responses and MCP tool results alike.

use axum::Json;
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use core_services::files::upload::UploadError;
use evidence::time::TimeFieldError;
use ledger::model::refusal::RefusalKind;
use serde::Serialize;
use service_types::error::ApiError;
use std::fmt::Display;
use utoipa::ToSchema;

pub(crate) const MEDIA_TYPE: &str = "application/problem+json";
const QUEUE_RETRY_SECS: u64 = 5;
const OUTAGE_RETRY_SECS: u64 = 2;

/// An error (RFC 9457).
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Problem {
    r#type: &'static str,
    title: &'static str,
    status: u16,
    pub code: ProblemCode,
    /// The cause.
    pub detail: String,
    /// What to change.
    hint: String,
    /// Set if the same request can succeed later.
    #[serde(skip_serializing_if = "Option::is_none")]
    retry_after_secs: Option<u64>,
    /// With `query_rejected`: similar queries that the source would accept.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Vec<QueryOffer>>)]
    offers: Option<Box<[QueryOffer]>>,
}

#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct QueryOffer {
    /// How it differs from the rejected query.
    pub change: String,
    /// Pass these to run_query.
    pub arguments: serde_json::Value,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum ProblemCode {
    MalformedRequest,
    Unauthenticated,
    Forbidden,
    BudgetExhausted,
    NotFound,
    MethodNotAllowed,
    Conflict,
    TooLarge,
    InvalidInput,
    QueryRejected,
    RateLimited,
    SourceBusy,
    Internal,
    Unavailable,
    DiskFull,
}

impl ProblemCode {
    fn status(self) -> StatusCode {
        match self {
            Self::MalformedRequest => StatusCode::BAD_REQUEST,
            Self::Unauthenticated => StatusCode::UNAUTHORIZED,
            Self::Forbidden | Self::BudgetExhausted => StatusCode::FORBIDDEN,
            Self::NotFound => StatusCode::NOT_FOUND,
            Self::MethodNotAllowed => StatusCode::METHOD_NOT_ALLOWED,
            Self::Conflict => StatusCode::CONFLICT,
            Self::TooLarge => StatusCode::PAYLOAD_TOO_LARGE,
            Self::InvalidInput | Self::QueryRejected => StatusCode::UNPROCESSABLE_ENTITY,
            Self::RateLimited | Self::SourceBusy => StatusCode::TOO_MANY_REQUESTS,
            Self::Internal => StatusCode::INTERNAL_SERVER_ERROR,
            Self::Unavailable => StatusCode::SERVICE_UNAVAILABLE,
            Self::DiskFull => StatusCode::INSUFFICIENT_STORAGE,
        }
    }
}

impl Problem {
    pub fn new(code: ProblemCode, detail: impl Into<String>, hint: impl Into<String>) -> Self {
        Self {
            r#type: "about:blank",
            title: code.status().canonical_reason().unwrap_or_default(),
            status: code.status().as_u16(),
            code,
            detail: detail.into(),
            hint: hint.into(),
            retry_after_secs: None,
            offers: None,
        }
    }

    /// For a `detail` that already shows what to change.
    pub fn invalid(detail: impl Display) -> Self {
        Self::new(ProblemCode::InvalidInput, detail.to_string(), "Correct it and try again.")
    }

    pub(crate) fn missing_item(id: impl Display) -> Self {
        let detail = format!("this incident has no {id}");
        Self::new(ProblemCode::NotFound, detail, "Look up the ID with list_items.")
    }

    /// Logs the cause and reveals only a reference to it.
    pub fn internal(error: impl std::error::Error) -> Self {
        core_services::failed(error).into()
    }

    pub(crate) fn with_offers(self, offers: Vec<QueryOffer>) -> Self {
        Self { offers: Some(offers.into()), ..self }
    }

    pub(crate) fn retry_after(self, secs: u64) -> Self {
        Self { retry_after_secs: Some(secs), ..self }
    }
}

impl From<ApiError> for Problem {
    fn from(error: ApiError) -> Self {
        let with_code = |code| Self::new(code, error.to_string(), error.hint());
        match &error {
            ApiError::SignIn => Self::new(
                ProblemCode::Unauthenticated,
                "the token is missing, unknown, expired or revoked",
                "Send a valid token in the header `Authorization: Bearer TOKEN`.",
            ),
            ApiError::Missing => Self::new(
                ProblemCode::NotFound,
                "it does not exist, or this token has no access to it",
                "Check the incident and the ID.",
            ),
            _ if error == ApiError::unavailable() => {
                with_code(ProblemCode::Unavailable).retry_after(OUTAGE_RETRY_SECS)
            }
            _ if error == ApiError::disk_full() => with_code(ProblemCode::DiskFull),
            _ if core_services::access::limits::is_budget_exhausted(&error) => {
                with_code(ProblemCode::BudgetExhausted)
            }
            _ if core_services::queries::admission::is_queue_busy(&error) => {
                with_code(ProblemCode::SourceBusy).retry_after(QUEUE_RETRY_SECS)
            }
            ApiError::Refused { refusal } => with_code(match refusal.kind {
                RefusalKind::Forbidden => ProblemCode::Forbidden,
                RefusalKind::Missing => ProblemCode::NotFound,
                RefusalKind::Invalid => ProblemCode::InvalidInput,
                RefusalKind::Conflict | RefusalKind::ReadOnly => ProblemCode::Conflict,
            }),
            ApiError::Failed { .. } | ApiError::Unreached { .. } => {
                with_code(ProblemCode::Internal)
            }
        }
    }
}

impl From<UploadError> for Problem {
    fn from(error: UploadError) -> Self {
        match error {
            UploadError::Api(error) => error.into(),
            UploadError::TooLarge(_) => {
                Self::new(ProblemCode::TooLarge, error.to_string(), "Send a smaller file.")
            }
            _ => Self::invalid(error),
        }
    }
}

impl From<TimeFieldError> for Problem {
    fn from(error: TimeFieldError) -> Self {
        Self::invalid(error)
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let mut response =
            (self.code.status(), [(header::CONTENT_TYPE, MEDIA_TYPE)], Json(&self)).into_response();
        let headers = response.headers_mut();
        if let Some(secs) = self.retry_after_secs {
            headers.insert(header::RETRY_AFTER, secs.into());
        }
        if self.code == ProblemCode::Unauthenticated {
            headers.insert(header::WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
        }
        response
    }
}
