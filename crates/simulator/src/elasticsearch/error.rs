//! Refusals, in Elasticsearch's format.

use std::fmt::Display;

use axum::http::StatusCode;
use serde_json::{Value, json};

pub type Result<T, E = Error> = std::result::Result<T, E>;

#[derive(Debug)]
pub struct Error {
    status: StatusCode,
    kind: &'static str,
    reason: String,
    cause: Option<Box<Error>>,
    /// Whether Elasticsearch finds the fault only when a shard runs the search.
    is_from_shard: bool,
}

impl Error {
    pub fn new(kind: &'static str, reason: impl Into<String>) -> Self {
        let status = StatusCode::BAD_REQUEST;
        Self { status, kind, reason: reason.into(), cause: None, is_from_shard: false }
    }

    /// The request is malformed.
    pub fn parsing(reason: impl Into<String>) -> Self {
        Self::new("parsing_exception", reason)
    }

    pub(crate) fn illegal_argument(reason: impl Into<String>) -> Self {
        Self::new("illegal_argument_exception", reason)
    }

    /// The request may be valid, but the simulator does not know `construct`.
    pub fn unsupported(construct: impl Display) -> Self {
        Self::illegal_argument(format!("the simulated cluster does not support {construct}"))
    }

    /// The query does not suit the mapping.
    pub fn query(reason: impl Into<String>) -> Self {
        Self::new("query_shard_exception", reason).on_shard()
    }

    pub fn no_such_index(name: &str) -> Self {
        Self::new("index_not_found_exception", format!("no such index [{name}]"))
            .with_status(StatusCode::NOT_FOUND)
    }

    pub(crate) fn with_status(self, status: StatusCode) -> Self {
        Self { status, ..self }
    }

    pub(crate) fn caused_by(self, cause: Self) -> Self {
        Self { cause: Some(Box::new(cause)), ..self }
    }

    pub(crate) fn on_shard(self) -> Self {
        Self { is_from_shard: true, ..self }
    }

    pub(crate) fn is_from_shard(&self) -> bool {
        self.is_from_shard
    }

    pub fn status(&self) -> StatusCode {
        self.status
    }

    pub fn to_json(&self) -> Value {
        let root_cause = json!([{ "type": self.kind, "reason": self.reason }]);
        let error = if self.is_from_shard {
            json!({
                "root_cause": root_cause, "type": "search_phase_execution_exception",
                "reason": "all shards failed", "phase": "query", "grouped": true,
                "failed_shards": [{ "shard": 0, "reason": self.describe() }],
            })
        } else {
            super::options::merge(json!({ "root_cause": root_cause }), self.describe())
        };
        json!({ "error": error, "status": self.status.as_u16() })
    }

    fn describe(&self) -> Value {
        match &self.cause {
            Some(cause) => {
                json!({ "type": self.kind, "reason": self.reason, "caused_by": cause.describe() })
            }
            None => json!({ "type": self.kind, "reason": self.reason }),
        }
    }
}
