//! How a scan read a source of metrics: which services it found, and which metrics it had to guess.

use evidence::display::format_count;
use ledger::id::EvidenceId;
use serde::{Deserialize, Serialize};

/// It is stored, so its JSON must stay readable. A large source's lists are cut, but not its counts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Interpretation {
    pub service_count: usize,
    pub services: Vec<NamedService>,
    /// The families of the built-in catalog that describe some of the source's metrics.
    pub families: Vec<String>,
    pub custom: Vec<CustomEntry>,
    /// A histogram counts once.
    pub guess_count: usize,
    /// Those that matter most come first.
    pub guesses: Vec<GuessedMetric>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct NamedService {
    pub name: String,
    /// Such as `Named by job. 2 instances: mail-01, mail-02`.
    pub description: String,
}

/// An entry that the configuration adds to the catalog.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct CustomEntry {
    /// Its `names`, separated by commas.
    pub names: String,
    /// Such as `Work done. Applies to 2 metrics`.
    pub description: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct GuessedMetric {
    pub name: String,
    /// Such as `Requests served. A counter; code tells failures`.
    pub description: String,
    /// TOML for the configuration file, which makes Inquest read the metric in the same way.
    pub entry: String,
}

/// What the page says about a scan's [`Interpretation`] before that is opened.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InterpretationSummary {
    pub evidence: EvidenceId,
    pub source: String,
    /// Such as `Scanned 6 services, and guessed the meaning of 10 metrics`.
    pub text: String,
}

impl Interpretation {
    /// One sentence without a full stop.
    pub fn describe(&self) -> String {
        let services = format_count(self.service_count, "service");
        match self.guess_count {
            0 => format!("Scanned {services}"),
            count => format!(
                "Scanned {services}, and guessed the meaning of {}",
                format_count(count, "metric")
            ),
        }
    }

    pub fn summarize(&self, evidence: EvidenceId, source: &str) -> InterpretationSummary {
        InterpretationSummary { evidence, source: source.to_owned(), text: self.describe() }
    }
}
