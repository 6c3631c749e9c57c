//! Builds traces for the unit tests of `file-readers` and `scan`.

use evidence::traces::Traces;
use serde_json::{Value, json};
use std::ops::Range;

/// A span in Zipkin's format, without its IDs.
#[derive(Clone)]
pub struct TestSpan(Value);

/// Spans count from 1 in their trace, and a root's parent is 0. `words` are the kind, the service
/// and optionally the name.
pub fn span(parent: u32, words: &str, ms: Range<i64>) -> TestSpan {
    let words: Vec<&str> = words.splitn(3, ' ').collect();
    TestSpan(json!({
        "parentId": format!("{parent:x}"), "kind": words[0],
        "localEndpoint": { "serviceName": words[1] }, "name": words.get(2).unwrap_or(&"work"),
        "timestamp": (1 + ms.start) * 1000, "duration": (ms.end - ms.start) * 1000, "tags": {},
    }))
}

impl TestSpan {
    pub fn tag(mut self, key: &str, value: &str) -> Self {
        self.0["tags"][key] = value.into();
        self
    }

    pub fn failed(self, is_failed: bool) -> Self {
        if is_failed { self.tag("error", "true") } else { self }
    }

    pub fn unfinished(mut self) -> Self {
        self.0["duration"] = Value::Null;
        self
    }
}

/// The IDs of the traces count from 1.
pub fn read(traces: impl IntoIterator<Item = Vec<TestSpan>>) -> Traces {
    let mut all = Vec::new();
    for (trace, spans) in (1_u32..).zip(traces) {
        for (id, TestSpan(mut span)) in (1_u32..).zip(spans) {
            span["traceId"] = format!("{trace:x}").into();
            span["id"] = format!("{id:x}").into();
            all.push(span);
        }
    }
    Traces::parse(&Value::Array(all).to_string())
}
