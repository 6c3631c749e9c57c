//! The same requests in both of Jaeger's HTTP APIs.

use super::reply::Page;
use crate::Source;
use crate::connectors::Request;
use evidence::time::Micros;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::{Map, Value};

/// The characters of usual service names need no escape.
const ESCAPED_IN_PATH: &AsciiSet =
    &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b':');

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Api {
    /// That of Jaeger's own web interface, and of compatible servers.
    V1,
    V3,
    /// Version 3 in Jaeger 1.31, which takes each attribute as a parameter of its own.
    EarlyV3,
}

impl Api {
    fn get(self, source: &Source, path: &str, params: Vec<(String, String)>) -> Request {
        let prefix = if self == Self::V1 { "/api" } else { "/api/v3" };
        Request::Get { path: source.append_params(&format!("{prefix}/{path}")), params }
    }

    pub fn list_services(self, source: &Source) -> Request {
        self.get(source, "services", Vec::new())
    }

    pub(crate) fn list_operations(self, source: &Source, service: &str) -> Request {
        let kind = if self == Self::V1 { "spanKind" } else { "span_kind" };
        let params = [("service", service), (kind, "server")];
        self.get(source, "operations", params.map(|(name, it)| (name.into(), it.into())).into())
    }

    /// It lists operations of every kind, and exists only in the older API.
    pub(crate) fn list_operations_by_path(source: &Source, service: &str) -> Request {
        let service = utf8_percent_encode(service, ESCAPED_IN_PATH);
        Self::V1.get(source, &format!("services/{service}/operations"), Vec::new())
    }

    /// Like a search, it asks for spans that are not adjusted for clock skew.
    pub(crate) fn get_trace(self, source: &Source, id: u128) -> Request {
        let raw = if self == Self::V1 { "raw" } else { "raw_traces" };
        self.get(source, &format!("traces/{id:032x}"), vec![(raw.to_owned(), "true".to_owned())])
    }

    pub fn search(self, source: &Source, page: &Page, asks_for_raw: bool) -> Request {
        let Page { search, window, limit } = page;
        let time = |at: Micros| if self == Self::V1 { at.0.to_string() } else { at.rfc3339() };
        let duration = |micros: i64| match self {
            Self::V1 => format!("{micros}us"),
            _ => format!("{}s", micros as f64 / 1e6),
        };
        let error = search.is_failed.then(|| ("error".to_owned(), "true".to_owned()));
        let attributes = search.attributes.iter().cloned().chain(error);
        let object: Map<_, _> = attributes.clone().map(|(key, it)| (key, it.into())).collect();
        let has_object = !object.is_empty() && self != Self::EarlyV3;
        let named = [
            ("service", "service_name", search.service.clone()),
            ("operation", "operation_name", search.operation.clone()),
            ("start", "start_time_min", Some(time(window.start))),
            ("end", "start_time_max", Some(time(window.end))),
            ("minDuration", "duration_min", search.min_micros.map(duration)),
            ("maxDuration", "duration_max", search.max_micros.map(duration)),
            ("tags", "attributes", has_object.then(|| Value::Object(object).to_string())),
            ("limit", "num_traces", Some(limit.to_string())),
            ("raw", "raw_traces", asks_for_raw.then(|| "true".to_owned())),
        ];
        let params = named.into_iter().filter_map(|(v1, v3, value)| {
            Some((if self == Self::V1 { v1.to_owned() } else { format!("query.{v3}") }, value?))
        });
        let separate = attributes.filter(|_| self == Self::EarlyV3);
        let separate = separate.map(|(key, value)| (format!("query.attributes[{key}]"), value));
        self.get(source, "traces", params.chain(separate).collect())
    }
}
