//! The log documents of the shop recording. Its `truth.json` gives the windows and the counts.

use serde_json::Value;
use std::sync::LazyLock;

/// Times of day, with an exclusive end.
pub type Window = [&'static str; 2];

pub const BASELINE: Window = ["21:43:55", "21:50:45"];
pub const BASELINE_HALVES: [Window; 2] = [["21:43:55", "21:47:20"], ["21:47:20", "21:50:45"]];
pub const FIRST_INCIDENT: Window = ["21:50:50", "21:56:43"];
pub const SECOND_INCIDENT: Window = ["21:59:45", "22:04:36"];

static TEXT: LazyLock<String> = LazyLock::new(|| crate::load_text("shop/logs.ndjson.gz"));

pub fn list_documents([start, end]: Window) -> Vec<Value> {
    let offset = r#"{"@timestamp":"2026-12-25T"#.len();
    let lines = TEXT.lines().filter(|line| (start..end).contains(&&line[offset..offset + 8]));
    lines.map(|line| serde_json::from_str(line).expect("a document")).collect()
}
