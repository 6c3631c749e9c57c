//! Reads a saved response whose source kind is known but whose endpoint is not.

use crate::formats::json::{self, Json};
use crate::reading::Reading;
use crate::responses::{elasticsearch, prometheus};
use std::str::FromStr;

/// The API that produced a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Kind {
    /// The Prometheus HTTP API.
    Prometheus,
    /// Elasticsearch or OpenSearch.
    Search,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("unknown kind \"{0}\"; the kinds are: prometheus, search")]
pub struct UnknownKind(String);

impl FromStr for Kind {
    type Err = UnknownKind;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text {
            "prometheus" => Ok(Self::Prometheus),
            "search" => Ok(Self::Search),
            other => Err(UnknownKind(other.chars().take(64).collect())),
        }
    }
}

/// Reads a response, inferring the endpoint from its structure.
pub fn read_any(kind: Kind, status: u16, content_type: Option<&str>, body: &[u8]) -> Reading {
    match kind {
        Kind::Prometheus => prometheus::read(guess_prometheus(body), status, content_type, body),
        Kind::Search => {
            elasticsearch::read(elasticsearch::guess_endpoint(body), status, content_type, body)
        }
    }
}

fn guess_prometheus(body: &[u8]) -> prometheus::Endpoint {
    use prometheus::Endpoint;
    // A matrix can be tens of megabytes. Its type comes first, so avoid parsing it twice.
    let prefix = body.get(..256).unwrap_or(body);
    if prefix.windows(12).any(|part| part == b"\"resultType\"") {
        return Endpoint::Query;
    }
    let Ok(response) = json::parse(body) else { return Endpoint::Query };
    let Some(data) = response.get("data") else { return Endpoint::Query };
    match data {
        Json::List(items) if items.iter().any(|item| matches!(item, Json::Object(_))) => Endpoint::Series,
        Json::List(_) => Endpoint::LabelValues,
        Json::Object(_) if data.get("resultType").is_some() => Endpoint::Query,
        Json::Object(_) if data.get("activeTargets").is_some() => Endpoint::Targets,
        Json::Object(_) if data.get("version").is_some() => Endpoint::BuildInfo,
        Json::Object(metrics)
            if metrics
                .iter()
                .all(|(_, entries)| matches!(entries, Json::List(list) if list.iter().all(|entry| entry.get("type").is_some()))) =>
        {
            Endpoint::Metadata
        }
        _ => Endpoint::Query,
    }
}
