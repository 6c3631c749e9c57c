//! Parameters and content of the partition leadership page.

use crate::error::ApiError;
use evidence::reading::Table;
use evidence::time::Micros;
use ledger::id::{AnyId, EvidenceId, StreamKey};
use serde::{Deserialize, Serialize};
use views::chip::Chips;

/// The page's URL parameters. The server fills in empty fields; [`NOTHING`] prevents that.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LeadershipParams {
    /// The evidence with leader counts, such as `E-55`.
    pub of: String,
    /// The minute to show, in UTC.
    pub at: String,
    /// A [`PartitionChoice`](kafka::PartitionChoice) as text.
    pub topics: String,
    /// The key of a [`Measure`](crate::placement::Measure).
    pub sum: String,
    /// The ID of the broker whose partitions the table lists in full.
    pub leader: String,
    /// The evidence to rank brokers by, which stored pins and findings may name.
    pub signal: String,
    /// The evidence to plot over time.
    pub over: String,
    /// The evidence to compare with.
    pub with: String,
    /// The minute to compare with.
    pub then: String,
}

/// Explicitly selects no evidence for an optional parameter.
pub const NOTHING: &str = "nothing";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct LeadershipPage {
    /// The parameters with defaults filled in.
    pub ask: LeadershipParams,
    /// Set if the parameters are invalid. The page then uses defaults, and `ask` keeps the input.
    pub unread: Option<ApiError>,
    pub missed: Option<MissingMinute>,
    /// The headline: missing data, disagreement and coverage, then the measurement. Empty before
    /// the first reading.
    pub said: String,
    /// The state of the replicas and the next step; may be empty.
    pub advice: String,
    /// Thread dumps recorded around the selected time.
    pub dumps: Vec<EvidenceId>,
    /// The findings that cite those dumps.
    pub shown_by: Vec<AnyId>,
    /// Actions and changes that coincide with the end of a stall.
    pub ended_with: Vec<AnyId>,
    /// Selectable evidence with leader counts.
    pub readings: Vec<Choice>,
    /// The page's sections. Empty until there is evidence with leader counts.
    pub sheets: Vec<LeadershipSection>,
    /// The stream of the selected evidence.
    pub stream: Option<StreamKey>,
    /// Previews of the items referenced by ID.
    pub chips: Chips,
}

/// The selected evidence has no sample near the requested minute, so another minute is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MissingMinute {
    /// The selected evidence.
    pub of: EvidenceId,
    pub asked: Micros,
    pub shown: Micros,
    /// Other evidence that covers the requested minute.
    pub other: Option<EvidenceId>,
}

/// An option in an evidence selector.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Choice {
    pub id: EvidenceId,
    /// The option's label.
    pub words: String,
}

/// A page section with charts, a table and the evidence behind them.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct LeadershipSection {
    pub title: String,
    /// The subtitle: topic set, time and time zone.
    pub about: String,
    /// One large chart, or several small ones that share a scale.
    pub charts: Vec<SectionChart>,
    /// A summary of the charts.
    pub said: String,
    /// Missing data and assumptions.
    pub remarks: Vec<String>,
    /// The events marked on the charts: ID, time and an optional description.
    pub marked: Vec<(AnyId, Micros, String)>,
    /// Truncated to the first rows.
    pub table: Option<Table>,
    /// The number of rows before truncation.
    pub rows: usize,
    /// The URL query string for downloading the full table.
    pub file: String,
    /// The evidence whose chart can be pinned to the post-mortem.
    pub pin: Option<EvidenceId>,
    pub cites: Vec<EvidenceId>,
    /// The text of a suggested finding.
    pub claim: Option<String>,
    /// The contradiction that this section reports, if any.
    pub clash: Option<String>,
}

impl LeadershipSection {
    /// Compares sections, ignoring their URLs, which change with the incident's state.
    pub fn has_same_content(&self, other: &Self) -> bool {
        let shown = |sheet: &Self| {
            let charts = sheet
                .charts
                .iter()
                .map(|chart| SectionChart { query: String::new(), ..chart.clone() })
                .collect();
            Self { charts, file: String::new(), ..sheet.clone() }
        };
        shown(self) == shown(other)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SectionChart {
    /// Empty for a single large chart.
    pub title: String,
    /// The query string of the chart's URL.
    pub query: String,
    /// A text description of the chart.
    pub said: String,
}

/// The raw form fields for a leadership query.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeadershipQueryForm {
    pub stream: StreamKey,
    /// A [`PartitionChoice`](kafka::PartitionChoice) as text. Empty selects the whole cluster.
    pub topics: String,
    /// Additional label matchers, such as `strimzi_io_cluster="prod"`; may be empty.
    pub only: String,
    /// Empty queries only the minute in `to`.
    pub from: String,
    /// Defaults to now.
    pub to: String,
    /// Whether to fetch the writes, the lag and single partitions too.
    pub with_placement: bool,
    /// The ID of the broker whose partitions to fetch, instead of some of each broker. May be empty.
    pub leader: String,
    /// The time at which `leader` leads them. Defaults to `to`.
    pub minute: String,
}

impl LeadershipQueryForm {
    /// Asks for the counts of the whole cluster.
    pub fn new(stream: StreamKey, only: String, from: String, to: String) -> Self {
        let (topics, leader, minute) = Default::default();
        Self { stream, topics, only, from, to, with_placement: false, leader, minute }
    }
}
