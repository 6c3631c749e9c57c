//! The analysis of a file, prepared for display.

use evidence::reading::Table;
use serde::{Deserialize, Serialize};

/// How a file is read. An empty field means the detected value.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FileSettings {
    pub kind: String,
    pub taken_at: String,
    pub zone: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FileReport {
    /// The name of its kind, such as `thread-dump`.
    pub kind: String,
    /// The kind, encoding, lines read and time zone, as short phrases.
    pub facts: Vec<String>,
    pub summary: String,
    pub warnings: Vec<String>,
    pub sections: Vec<FileSection>,
    pub has_text: bool,
    /// False for a chat or a table whose citations count its entries.
    pub cites_lines: bool,
    pub settings: FileSettings,
    /// The name and label of each kind that can be chosen.
    pub kinds: Vec<(String, String)>,
}

/// Where a file leads.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct FileLinks {
    /// The title and path of the page that shows it in depth.
    pub page: Option<(String, String)>,
    /// `None` unless it has stack frames with a file and line.
    pub deployment: Option<Deployment>,
}

/// The program that a stack trace comes from. Either part is empty if it is unknown.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Deployment {
    pub service: String,
    pub revision: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FileSection {
    pub title: String,
    pub content: SectionContent,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum SectionContent {
    /// The first of `total` rows. A column named `Line` holds line numbers of the file.
    Table {
        table: Table,
        total: usize,
    },
    Bars(BarChart),
}

/// Values in consecutive intervals of time.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct BarChart {
    /// The length of an interval, such as `30s`.
    pub interval: String,
    /// The label and value of each interval; `None` if nothing was logged in it.
    pub bars: Vec<(String, Option<f64>)>,
}
