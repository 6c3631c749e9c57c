//! Parameters and content of the Consumer groups page.

use crate::charts::ChartCard;
use crate::records::Choice;
use ledger::id::{EvidenceId, StreamKey};
use serde::{Deserialize, Serialize};
use views::chip::Chips;

pub use crate::analyses::ResultTable as GroupsTable;

/// The page's URL parameters. The server fills in empty fields.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConsumerGroupsParams {
    /// The evidence, such as `E-7`. Defaults to the newest that shows lag.
    pub of: String,
    /// The group to show in detail. Defaults to the one with the most lag.
    pub group: String,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ConsumerGroupsPage {
    pub params: ConsumerGroupsParams,
    /// Selectable evidence, newest first.
    pub choices: Vec<Choice>,
    /// Failed queries, incomplete data and errors that the tool printed.
    pub warnings: Vec<String>,
    pub snapshot: Option<GroupsSnapshot>,
    /// Evidence of lag over time.
    pub history: Option<EvidenceId>,
    pub chips: Chips,
}

/// The consumer groups in one piece of evidence. A cell is empty where the evidence does not say.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct GroupsSnapshot {
    pub evidence: EvidenceId,
    pub stream: StreamKey,
    pub summary: String,
    /// Lag per group and partitions per member, where known.
    pub charts: Vec<ChartCard>,
    /// Every group, the most lag first.
    pub names: Vec<String>,
    /// The groups, then the members and partitions of the selected one.
    pub tables: Vec<GroupsTable>,
}

/// The raw form fields for querying kafka_exporter.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConsumerGroupsQuery {
    pub stream: StreamKey,
    pub from: String,
    /// Also the time of the snapshot.
    pub to: String,
    /// Additional label matchers, such as `cluster="prod"`; may be empty.
    pub only: String,
}
