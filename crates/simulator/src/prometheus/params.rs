//! The parameters of a request.

use std::time::Duration;

use axum::Form;
use axum::extract::rejection::FormRejection;
use axum::extract::{FromRequest, Query, Request};
use axum::http::Method;
use chrono::DateTime;

use super::error::{Error, Result};
use super::promql::time::{MAX_DURATION_MS, MAX_TIME_MS, parse_duration_ms, truncate};

type Pairs = Vec<(String, String)>;

/// The pairs of the form, followed by those of the URL.
pub struct Params(pub Pairs);

impl<State: Send + Sync> FromRequest<State> for Params {
    type Rejection = Error;

    async fn from_request(request: Request, state: &State) -> Result<Self> {
        let Query(in_url) = Query::<Pairs>::try_from_uri(request.uri())
            .map_err(|rejection| Error::BadData(rejection.body_text()))?;
        if request.method() != Method::POST {
            return Ok(Self(in_url));
        }
        match Form::<Pairs>::from_request(request, state).await {
            Ok(Form(in_form)) => Ok(Self([in_form, in_url].concat())),
            Err(FormRejection::InvalidFormContentType(_)) => Ok(Self(in_url)),
            Err(rejection) => Err(Error::BadData(rejection.body_text())),
        }
    }
}

impl Params {
    pub fn list(&self, name: &str) -> impl Iterator<Item = &str> {
        self.0.iter().filter(move |(key, _)| key == name).map(|(_, value)| value.as_str())
    }

    /// The first value. A missing parameter is the same as an empty one.
    pub fn get(&self, name: &str) -> &str {
        self.list(name).next().unwrap_or_default()
    }

    /// Reads seconds since 1970, or a time in RFC 3339.
    pub(crate) fn read_time_ms(&self, name: &str) -> Result<i64> {
        let text = self.get(name);
        let at_ms = match text.parse::<f64>() {
            Ok(secs) => truncate((secs * 1_000.0).round()),
            Err(_) => DateTime::parse_from_rfc3339(text).ok().map(|time| time.timestamp_millis()),
        };
        at_ms.filter(|at_ms| (-MAX_TIME_MS..=MAX_TIME_MS).contains(at_ms)).ok_or_else(|| {
            Error::BadData(format!("cannot parse {text:?} to a valid timestamp"))
                .name_parameter(name)
        })
    }

    pub(crate) fn read_time_ms_or(&self, name: &str, default_ms: i64) -> Result<i64> {
        if self.get(name).is_empty() { Ok(default_ms) } else { self.read_time_ms(name) }
    }

    /// Reads seconds, or a duration such as `1m30s`.
    pub(crate) fn read_duration_ms(&self, name: &str) -> Result<i64> {
        let text = self.get(name);
        let duration_ms = match text.parse::<f64>() {
            Ok(secs) => truncate(secs * 1e9).map(|nanos| nanos / 1_000_000),
            Err(_) => parse_duration_ms(text),
        };
        duration_ms.filter(|duration_ms| *duration_ms <= MAX_DURATION_MS).ok_or_else(|| {
            Error::BadData(format!("cannot parse {text:?} to a valid duration"))
                .name_parameter(name)
        })
    }

    pub(crate) fn read_timeout(&self) -> Result<Option<Duration>> {
        if self.get("timeout").is_empty() {
            return Ok(None);
        }
        let timeout_ms = self.read_duration_ms("timeout")?;
        Ok(Some(Duration::from_millis(timeout_ms.try_into().unwrap_or(0))))
    }
}
