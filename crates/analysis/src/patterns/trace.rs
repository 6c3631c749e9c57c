//! Reduces a stack trace to its exception and its top application frame.

use super::bytes;
use crate::record::{PYTHON_TITLE, find_exception};
use crate::text::{before, contains_any, starts_with_any, truncate};

const MAX_NAME_BYTES: usize = 200;
const LIBRARY_PACKAGES: &[&str] = &[
    "java.",
    "javax.",
    "jakarta.",
    "jdk.",
    "sun.",
    "com.sun.",
    "scala.",
    "kotlin.",
    "kotlinx.",
    "org.springframework.",
    "org.hibernate.",
    "org.apache.",
    "org.eclipse.",
    "org.postgresql.",
    "com.mysql.",
    "com.zaxxer.",
    "com.fasterxml.",
    "com.google.",
    "io.netty.",
    "io.grpc.",
    "reactor.",
    "okhttp3.",
    "System.",
    "Microsoft.",
];
const LIBRARY_PATHS: &[&str] =
    &["node_modules", "node:", "(<anonymous>)", "-packages", "/lib/python", "<frozen "];

/// Reads the traces of the JVM, .NET, Node.js and Python, a line at a time.
#[derive(Clone, Debug, Default)]
pub(super) struct Trace {
    pub exception: String,
    /// A function or file. Line numbers and folders are left out, since releases change them.
    pub frame: String,
    is_application_frame: bool,
    /// Whether the frames of a Python traceback are being read. Its exception comes last.
    pub awaits_exception: bool,
}

impl Trace {
    pub fn clear(&mut self) {
        self.exception.clear();
        self.frame.clear();
        (self.is_application_frame, self.awaits_exception) = (false, false);
    }

    pub fn read_line(&mut self, line: &str) {
        let text = line.trim_start();
        if let Some(frame) = text.strip_prefix("at ") {
            if !self.is_application_frame {
                self.note_frame(name_function(frame), is_library(frame));
            }
        } else if let Some(frame) = text.strip_prefix("File \"") {
            let function = frame.rsplit_once(", in ").map_or("", |(_, function)| function);
            self.note_frame(function, is_library(frame));
        } else if text.starts_with(PYTHON_TITLE) {
            self.clear();
            self.awaits_exception = true;
        } else if self.awaits_exception {
            if text.len() == line.len() && !text.is_empty() {
                replace(&mut self.exception, before(text, ":"));
                self.awaits_exception = false;
            }
        } else if self.exception.is_empty() {
            replace(&mut self.exception, find_exception(text).unwrap_or_default());
        }
    }

    /// Reads the first line of an entry, which matters only if it opens a Python traceback.
    pub fn read_title(&mut self, message: &str) {
        self.awaits_exception = message.starts_with(PYTHON_TITLE);
    }

    /// 0 without a trace.
    pub fn hash(&self) -> u64 {
        if self.exception.is_empty() && self.frame.is_empty() {
            return 0;
        }
        bytes::mix(bytes::hash(self.exception.as_bytes())) ^ bytes::hash(self.frame.as_bytes())
    }

    fn note_frame(&mut self, name: &str, is_library: bool) {
        if !is_library || self.frame.is_empty() {
            replace(&mut self.frame, name);
            self.is_application_frame = !is_library;
        }
    }
}

/// Whether a line that is not indented is part of a trace.
pub(super) fn is_trace_line(line: &str) -> bool {
    let starts =
        ["at ", "Caused by: ", "During handling of ", "The above exception ", PYTHON_TITLE];
    starts_with_any(line, &starts) || find_exception(line).is_some()
}

fn is_library(frame: &str) -> bool {
    starts_with_any(frame, LIBRARY_PACKAGES) || contains_any(frame, LIBRARY_PATHS)
}

/// The function in what follows `at`, or else its file.
fn name_function(frame: &str) -> &str {
    let frame = frame.trim_start_matches("async ").trim_start_matches("new ");
    let name = frame.split(['(', ' ']).next().unwrap_or(frame);
    let name = before(name, "$$");
    before(name.rsplit(['/', '\\']).next().unwrap_or(name), ":")
}

fn replace(target: &mut String, name: &str) {
    target.clear();
    target.push_str(truncate(name, MAX_NAME_BYTES));
}
