//! Tests of the file readers. Expected values come from the samples' indexes, from `grep` and
//! `awk`, or from the program that produced the sample.
#![expect(clippy::expect_used, clippy::indexing_slicing, reason = "helpers fail by panicking")]

mod crashes;
mod decoding;
mod fields;
mod fuzz;
mod groups;
mod inputs;
mod json_logs;
mod jvm;
mod kubectl;
mod log_formats;
mod logs;
mod pattern_baseline;
mod patterns;
mod records;
mod runtimes;
#[path = "../../../../tests/support/samples.rs"]
pub mod samples;
#[path = "../../../../tests/support/shop.rs"]
pub mod shop;
mod skipped_lines;
mod thread_dumps;
mod traces;

use file_readers::{Options, analyze};
use samples::{NOW, load, load_text};
use serde_json::Value;

/// What `inquest read auto` prints.
fn read(bytes: impl AsRef<[u8]>) -> Value {
    let analysis = analyze(bytes.as_ref(), &Options { recorded_at: NOW, ..Options::default() });
    serde_json::to_value(analysis.expect("no I/O")).expect("serializable")
}

/// The text as it is, from Windows, in a chat, and behind the prefixes of log collectors.
fn list_layouts(text: &str) -> Vec<String> {
    let prefixes = [
        "2026-04-07T08:12:44.120931002Z ",
        "Apr 07 08:12:44 node-1 ferry[812]: ",
        "2026-04-07T10:12:44+02:00 node-1 ferry[812]: ",
        "[pod/ferry-0/app] ",
        "ferry-1  | ",
    ];
    let prefixed = prefixes.map(|prefix| text.lines().flat_map(|it| [prefix, it, "\n"]).collect());
    let saved = [text.to_owned(), text.replace('\n', "\r\n"), format!("```\n{text}\n```\n")];
    [saved.as_slice(), prefixed.as_slice()].concat()
}

/// The values at space-separated paths such as `input/lines`, for an object or each item of a list.
fn pick(value: &Value, paths: &str) -> Value {
    match value.as_array() {
        Some(items) => items.iter().map(|item| pick(item, paths)).collect(),
        None => paths.split(' ').map(|path| value.pointer(&format!("/{path}")).cloned()).collect(),
    }
}

#[track_caller]
fn assert_warns(result: &Value, text: &str) {
    assert!(result["warnings"].to_string().contains(text), "{}", result["warnings"]);
}
