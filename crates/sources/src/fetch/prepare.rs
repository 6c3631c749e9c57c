//! Adapts a driver's request to a deployment's options.

use super::{Fetcher, Request, msearch};
use evidence::query::SourceKind;
use std::sync::atomic::Ordering;
use url::form_urlencoded::Serializer;

impl Fetcher {
    /// Returns the request as it is sent. Its path may then have a query string.
    pub fn prepare(&self, request: &Request) -> Request {
        let configured = self.options.params.iter().filter(|(_, value)| !value.is_empty());
        let extra: Vec<_> = configured.map(|(name, value)| (name.clone(), value.clone())).collect();
        match request.clone() {
            Request::PostForm { path, mut params } => {
                params.extend(self.list_automatic_params(&params));
                Request::PostForm { path: append_query(path, &extra), params }
            }
            Request::Get { path, params } if self.kind == SourceKind::Prometheus => {
                Request::Get { path: append_query(path, &extra), params }
            }
            // The other endpoints of a search engine reject search parameters.
            Request::PostJson { path, body } => match path.strip_suffix("/_search") {
                Some(index) if self.options.msearch => {
                    msearch::wrap(index.trim_start_matches('/'), extra, &body)
                }
                Some(_) => Request::PostJson { path: append_query(path, &extra), body },
                None => Request::PostJson { path, body },
            },
            request => request,
        }
    }

    /// Records whether the source may be VictoriaMetrics, which is assumed until a health check.
    pub fn set_aligns_ranges(&self, aligns: bool) {
        self.aligns_ranges.store(aligns, Ordering::Relaxed);
    }

    fn list_automatic_params(&self, params: &[(String, String)]) -> Vec<(String, String)> {
        let timeout = self.options.query_timeout_secs.map(|secs| ("timeout", format!("{secs}s")));
        // To use its cache, VictoriaMetrics moves a range to a multiple of the step.
        let would_move = self.aligns_ranges.load(Ordering::Relaxed) && starts_between_steps(params);
        let automatic = timeout.into_iter().chain(would_move.then(|| ("nocache", "1".to_owned())));
        automatic
            .filter(|(name, _)| !self.options.params.contains_key(*name))
            .map(|(name, value)| (name.to_owned(), value))
            .collect()
    }
}

fn starts_between_steps(params: &[(String, String)]) -> bool {
    let read = |key: &str| params.iter().find(|(name, _)| name == key)?.1.parse::<i64>().ok();
    read("step")
        .is_some_and(|step| read("start").and_then(|start| start.checked_rem(step)) != Some(0))
}

fn append_query(path: String, params: &[(String, String)]) -> String {
    if params.is_empty() { path } else { format!("{path}?{}", encode_params(params)) }
}

pub(super) fn encode_params(params: &[(String, String)]) -> String {
    Serializer::new(String::new()).extend_pairs(params).finish()
}
