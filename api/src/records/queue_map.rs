//! The queue map: what it is asked to show, and what it shows.

use super::Choice;
use evidence::kafka::QueueMap;
use ledger::id::{AnyId, EvidenceId, QuestionId, StreamKey};
use ledger::view::chip::Chips;
use serde::{Deserialize, Serialize};

/// What the page is asked to show, as it stands in its address. Empty fields are chosen by the server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueMapAsk {
    /// The evidence of the incident's window: `E-110`.
    pub of: String,
    /// The evidence of the healthy window.
    pub healthy: String,
    /// The broker; empty: the one that moved most in the incident's window, whichever that is.
    pub broker: String,
    /// Evidence of what clients measured, over the incident's window or both.
    pub client: String,
    /// Evidence of the same over the healthy window, if it is another.
    pub client_healthy: String,
}

/// What the page shows.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct QueueMapPage {
    /// What was chosen.
    pub ask: QueueMapAsk,
    /// Evidence that has request metrics over a window.
    pub readings: Vec<Choice>,
    /// Evidence that could be a client's latency.
    pub clients: Vec<Choice>,
    /// The brokers of both windows.
    pub brokers: Vec<String>,
    /// The windows and what was read in them, in words; without a map, what it waits for.
    pub about: String,
    /// The evidence that is taken for the healthy window although nobody chose it and nothing on record says that it was healthy.
    pub assumed: Option<EvidenceId>,
    /// The map; none while no evidence has request metrics.
    pub map: Option<QueueMap>,
    /// Which of the map's questions were asked already.
    pub filed: Vec<(String, QuestionId)>,
    /// The thread dumps of the broker that are on record.
    pub dumps: Vec<EvidenceId>,
    /// What the map rests on.
    pub cites: Vec<EvidenceId>,
    /// The stream of the evidence that was chosen.
    pub stream: Option<StreamKey>,
    /// A stream without a source, for questions that somebody answers by hand.
    pub people: Option<StreamKey>,
    /// What the ids open into.
    pub chips: Chips,
}

impl QueueMapPage {
    /// The question's id if it was asked already.
    pub fn asked(&self, text: &str) -> Option<AnyId> {
        self.filed.iter().find(|(asked, _)| asked == text).map(|(_, id)| (*id).into())
    }

    /// The evidence on record that a question asks for.
    pub fn on_record(&self, text: &str) -> &[EvidenceId] {
        if text.contains("thread dumps") { &self.dumps } else { &[] }
    }
}

/// A reading of request metrics to be taken, as typed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TakeMapForm {
    /// The stream that asks.
    pub stream: StreamKey,
    /// Start of the incident's window.
    pub from: String,
    /// Its end.
    pub to: String,
    /// Start of the healthy window; empty: only the incident's is read.
    pub healthy_from: String,
    /// Its end.
    pub healthy_to: String,
    /// Matchers that every series has to fit, such as `cluster="prod"`; may be empty.
    pub only: String,
    /// The requests whose timers are read; empty: the usual ones.
    pub requests: Vec<String>,
}

/// What became of the two readings.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MapTaken {
    /// One sentence each.
    pub said: Vec<String>,
    /// The evidence of the incident's window, if it was asked.
    pub of: Option<EvidenceId>,
    /// The evidence of the healthy window, if it was asked.
    pub healthy: Option<EvidenceId>,
}
