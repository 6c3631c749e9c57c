//! Extractors that fail with problem details.

use crate::json_text::{check_value_count, refuse_syntax};
use crate::problem::{Problem, ProblemCode};
use crate::schema::Object;
use axum::body::Bytes;
use axum::extract::rejection::{BytesRejection, PathRejection, QueryRejection};
use axum::extract::{FromRequest, FromRequestParts, Request};
use axum::http::StatusCode;

#[derive(FromRequestParts)]
#[from_request(via(axum::extract::Path), rejection(Problem))]
pub(super) struct Path<T>(pub T);

#[derive(FromRequestParts)]
#[from_request(via(axum::extract::Query), rejection(Problem))]
pub(super) struct Query<T>(pub T);

/// A JSON object, which is empty if there is no body. The content type is ignored, so that
/// `curl -d` works.
pub(super) struct JsonBody(pub Object);

impl<S: Send + Sync> FromRequest<S> for JsonBody {
    type Rejection = Problem;

    async fn from_request(request: Request, state: &S) -> Result<Self, Problem> {
        let bytes = Bytes::from_request(request, state).await?;
        if bytes.is_empty() {
            return Ok(Self(Object::new()));
        }
        check_value_count(&bytes)?;
        serde_json::from_slice(&bytes).map(Self).map_err(refuse_syntax)
    }
}

impl From<PathRejection> for Problem {
    fn from(rejection: PathRejection) -> Self {
        Self::invalid(rejection.body_text())
    }
}

impl From<QueryRejection> for Problem {
    fn from(rejection: QueryRejection) -> Self {
        Self::invalid(rejection.body_text())
    }
}

impl From<BytesRejection> for Problem {
    fn from(rejection: BytesRejection) -> Self {
        if rejection.status() == StatusCode::PAYLOAD_TOO_LARGE {
            Self::new(
                ProblemCode::TooLarge,
                "the body is larger than 4 MiB",
                "Upload it as a file.",
            )
        } else {
            Self::new(ProblemCode::MalformedRequest, rejection.body_text(), "Send it again.")
        }
    }
}
