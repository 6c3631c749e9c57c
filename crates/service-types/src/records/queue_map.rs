//! Parameters and content of the queue map, which shows where Kafka requests spend their time.

use super::Choice;
use kafka::{Check, QueueMap};
use ledger::id::{AnyId, EvidenceId, QuestionId, StreamKey};
use serde::{Deserialize, Serialize};
use views::chip::Chips;

/// The page's URL parameters. The server fills in empty fields.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueMapParams {
    /// The evidence for the incident window, such as `E-110`.
    pub of: String,
    /// The evidence for the healthy window.
    pub healthy: String,
    /// Defaults to the broker that changed most in the incident window.
    pub broker: String,
    /// Evidence of client-side latency in the incident window or in both windows.
    pub client: String,
    /// Evidence of client-side latency in the healthy window, if separate.
    pub client_healthy: String,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct QueueMapPage {
    /// The parameters with defaults filled in.
    pub ask: QueueMapParams,
    /// Selectable evidence with request metrics.
    pub readings: Vec<Choice>,
    /// Selectable evidence that may be client latency.
    pub clients: Vec<Choice>,
    pub brokers: Vec<String>,
    /// Describes the windows and their data, or the data still needed for a map.
    pub about: String,
    /// Evidence used as the healthy window without being selected or known to be healthy.
    pub assumed: Option<EvidenceId>,
    /// `None` until there is evidence with request metrics.
    pub map: Option<QueueMap>,
    /// Suggested questions that have already been asked.
    pub filed: Vec<(String, QuestionId)>,
    /// The broker's recorded thread dumps.
    pub dumps: Vec<EvidenceId>,
    pub cites: Vec<EvidenceId>,
    /// The stream of the selected evidence.
    pub stream: Option<StreamKey>,
    /// A stream without a source, for questions that are answered manually.
    pub people: Option<StreamKey>,
    /// Previews of the items referenced by ID.
    pub chips: Chips,
}

impl QueueMapPage {
    /// The conclusion and the advice, as the text of a finding.
    pub fn draft_finding(&self) -> Option<String> {
        self.map.as_ref().map(|map| format!("{} {}", map.headline(), map.advice))
    }

    /// Returns the ID of a suggested question that has already been asked.
    pub fn asked(&self, text: &str) -> Option<AnyId> {
        self.filed.iter().find(|(asked, _)| asked == text).map(|(_, id)| (*id).into())
    }

    /// Returns existing evidence that answers a suggested question.
    pub fn on_record(&self, text: &str) -> &[EvidenceId] {
        if Check::needs_dumps(text) { &self.dumps } else { &[] }
    }
}

/// The raw form fields for querying request metrics.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueMapQueryForm {
    pub stream: StreamKey,
    /// The start of the incident window.
    pub from: String,
    pub to: String,
    /// Empty queries only the incident window.
    pub healthy_from: String,
    pub healthy_to: String,
    /// Additional label matchers, such as `cluster="prod"`; may be empty.
    pub only: String,
    /// The Kafka request types to query. Empty selects the defaults.
    pub requests: Vec<String>,
}

/// The outcome of submitting the queries for both windows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueMapSubmission {
    /// One status message per query.
    pub said: Vec<String>,
    /// The evidence for the incident window, if its query was queued.
    pub of: Option<EvidenceId>,
    /// The evidence for the healthy window, if its query was queued.
    pub healthy: Option<EvidenceId>,
}
