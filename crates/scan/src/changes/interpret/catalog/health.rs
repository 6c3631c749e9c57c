//! Recognizes health checks and scrapes by the list in `health-checks.toml`, whatever their metric.

use super::{Entry, Meaning};
use crate::changes::fetch::labels::{Labels, find_first, is_named};
use crate::changes::fetch::promql::write_label;
use evidence::query::promql::quote;
use regex::Regex;
use serde::Deserialize;
use std::sync::LazyLock;

/// A test shows that the embedded file is valid.
static CHECKS: LazyLock<Vec<Check>> = LazyLock::new(|| {
    toml::from_str::<File>(include_str!("health-checks.toml")).map_or(Vec::new(), |file| file.check)
});

#[derive(Deserialize)]
struct File {
    check: Vec<Check>,
}

#[derive(Deserialize)]
struct Check {
    labels: Vec<String>,
    pattern: Pattern,
}

#[derive(Deserialize)]
#[serde(try_from = "String")]
struct Pattern {
    text: String,
    whole: Regex,
}

impl TryFrom<String> for Pattern {
    type Error = regex::Error;

    fn try_from(text: String) -> Result<Self, regex::Error> {
        Ok(Self { whole: Regex::new(&format!("^(?:{text})$"))?, text })
    }
}

/// The label that shows a series to count health checks or scrapes. A gauge of readiness is kept,
/// since it is their result.
pub(in crate::changes) fn find_label<'a>(entry: &Entry, labels: &'a Labels) -> Option<&'a str> {
    if entry.meaning == Meaning::Ready {
        return None;
    }
    CHECKS.iter().find_map(|check| {
        let mut present = check.labels.iter().filter_map(|name| find_first(labels, [&**name]));
        present.find(|(_, value)| check.pattern.whole.is_match(value)).map(|(label, _)| label)
    })
}

/// The matchers that leave them out at a source that has these labels; may be empty.
pub(in crate::changes) fn write_filter<'a>(labels: impl Iterator<Item = &'a str>) -> String {
    let mut matchers = Vec::new();
    for label in labels {
        for check in CHECKS.iter() {
            if check.labels.iter().any(|name| is_named(label, name)) {
                matchers.push(format!("{}!~{}", write_label(label), quote(&check.pattern.text)));
            }
        }
    }
    matchers.join(",")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::changes::fetch::labels::parse_labels;

    #[test]
    fn probes_are_told_from_requests_with_similar_names() {
        let is_check = |labels| find_label(&Entry::default(), &parse_labels(labels)).is_some();
        for labels in [
            "uri=/actuator/health/liveness",
            "handler=/metrics",
            "http.route=/healthz",
            "path=/q/health/ready",
            "rpc_method=grpc.health.v1.Health/Check",
        ] {
            assert!(is_check(labels), "{labels}");
        }
        for labels in ["uri=/health/records", "route=/users/{id}/metrics", "endpoint=metrics"] {
            assert!(!is_check(labels), "{labels}");
        }
    }
}
