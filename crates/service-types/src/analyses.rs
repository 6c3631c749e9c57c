//! What every analysis shares: its description, its inputs and its result.

use crate::kafka_readings::FollowedPage;
use evidence::reading::Table;
use ledger::id::{EvidenceId, StreamKey};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use views::chip::Chips;

/// Describes an analysis to pages, REST and MCP.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Descriptor {
    /// In snake case. The tool is `analyze_NAME`.
    pub name: String,
    pub title: String,
    pub description: String,
    /// The parameters that the generic view and the generic operation offer.
    pub params: Vec<Field>,
    /// What its queries accept besides a stream, a window and label matchers.
    pub options: Vec<Field>,
    /// Whether the sidebar lists it under "Tools".
    pub is_listed: bool,
}

/// An optional text input.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Field {
    pub name: String,
    pub label: String,
}

impl Descriptor {
    pub fn new(name: &str, title: &str, description: &str) -> Self {
        let [name, title, description] = [name, title, description].map(str::to_owned);
        Self { name, title, description, is_listed: true, ..Self::default() }
    }

    pub fn param(mut self, name: &str, label: &str) -> Self {
        self.params.push(Field { name: name.to_owned(), label: label.to_owned() });
        self
    }

    pub fn option(mut self, name: &str, label: &str) -> Self {
        self.options.push(Field { name: name.to_owned(), label: label.to_owned() });
        self
    }

    /// For an analysis that has a menu entry of its own.
    pub fn unlisted(self) -> Self {
        Self { is_listed: false, ..self }
    }

    /// The path of its page and of its REST route, within an incident.
    pub fn path(&self) -> String {
        format!("analyses/{}", self.name.replace('_', "-"))
    }
}

/// The values of parameters or options, by name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Params(pub BTreeMap<String, String>);

impl Params {
    /// Empty if the value was not given.
    pub fn get(&self, name: &str) -> String {
        self.0.get(name).cloned().unwrap_or_default()
    }
}

/// Asks for the queries of an analysis. Times are as the user typed them.
#[derive(Clone, Debug)]
pub struct QueryRequest {
    pub stream: StreamKey,
    pub from: String,
    pub to: String,
    /// Label matchers, such as `cluster="prod"`; may be empty.
    pub matchers: String,
    pub options: Params,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct AnalysisResult {
    /// The main measurement. Empty until there is evidence.
    pub headline: String,
    /// What was checked and what was skipped.
    pub coverage: String,
    pub warnings: Vec<String>,
    pub tables: Vec<ResultTable>,
    /// The evidence that the result rests on.
    pub evidence: Vec<EvidenceId>,
    /// Whether queries are still running, so that the result will change.
    pub is_pending: bool,
    /// The typed result as JSON, for an analysis with its own view.
    pub details: String,
    /// The findings that its page offers, besides the headline. Their numbers count as confirmed.
    #[serde(skip)]
    pub drafts: Vec<Draft>,
    /// Set only for a page that follows an ongoing incident.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub followed: Option<FollowedPage>,
}

/// A text that Inquest writes about a piece of evidence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Draft {
    pub text: String,
    pub evidence: EvidenceId,
    /// The row that it describes, as in `E-7:3`.
    pub row: Option<u32>,
}

impl Draft {
    pub fn new(text: impl Into<String>, evidence: EvidenceId, row: Option<u32>) -> Self {
        Self { text: text.into(), evidence, row }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ResultTable {
    pub title: String,
    /// The first rows.
    pub table: Table,
    pub total_rows: usize,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AnalysisPage {
    pub descriptor: Descriptor,
    pub result: AnalysisResult,
    /// Previews of the result's evidence.
    pub chips: Chips,
}
