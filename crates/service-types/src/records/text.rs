//! A page of a file's decoded text.

use serde::{Deserialize, Serialize};

/// An empty field matches every line.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct TextFilter {
    pub search: String,
    /// The lowest level to show: `debug`, `info`, `warn` or `error`.
    pub level: String,
    /// A time in UTC. Without a date, it is on the last day of the log that has that time.
    pub from: String,
    pub to: String,
    /// Earlier lines are left out.
    pub line: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TextPage {
    pub lines: Vec<TextLine>,
    pub total_lines: usize,
    /// The matching lines in the whole file; `None` without a filter.
    pub matches: Option<usize>,
    /// The first line of the previous page.
    pub previous: Option<u32>,
    /// The first line of the next page.
    pub next: Option<u32>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TextLine {
    pub number: u32,
    pub text: String,
    pub is_error: bool,
    pub is_warning: bool,
    pub is_truncated: bool,
}
