//! The measurements in a text, each checked against the evidence that the text cites.

use evidence::time::Micros;
use ledger::id::{AnyId, EvidenceId};
use ledger::model::linked_runs::AnalysisRequest;
use serde::{Deserialize, Serialize};

/// A recorded text or a draft.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Claim {
    pub text: String,
    /// What it cites besides the IDs in `text`. An item stands for everything that it cites.
    #[serde(default)]
    pub cites: Vec<AnyId>,
    /// The page that drafted a text which is not saved yet.
    #[serde(default)]
    pub page: Option<AnalysisRequest>,
}

impl Claim {
    pub fn new(text: String, cites: Vec<AnyId>) -> Self {
        Self { text, cites, page: None }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CheckedNumber {
    /// As written, with its unit.
    pub text: String,
    /// Where `text` starts in the claim, in bytes.
    pub offset: usize,
    #[serde(flatten)]
    pub status: NumberStatus,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "status", rename_all = "snake_case")]
pub enum NumberStatus {
    Found {
        origin: Origin,
    },
    Computed {
        /// Such as `500 ÷ 619 = 80.78%`.
        arithmetic: String,
        /// Where the operands were found. Empty if they are times in the text.
        evidence: Vec<EvidenceId>,
    },
    NotFound {
        /// For an absent number, the value that the cited evidence gives for the same thing, if any.
        /// Otherwise the first candidate.
        nearest: Option<Origin>,
        /// Cited evidence that is redacted, unreadable or too large to search completely.
        unsearched: Vec<EvidenceId>,
    },
}

/// A checked number, and why it is not found.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TracedNumber {
    #[serde(flatten)]
    pub number: CheckedNumber,
    /// Present if and only if the number is not found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Reason>,
    /// What an ambiguous or reported number may stand for, best first. There is at least one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub candidates: Vec<Origin>,
}

impl TracedNumber {
    /// Whether the cited evidence gives another value for the same thing.
    pub fn is_contradicted(&self) -> bool {
        self.reason == Some(Reason::Absent)
            && matches!(self.number.status, NumberStatus::NotFound { nearest: Some(_), .. })
    }
}

impl From<CheckedNumber> for TracedNumber {
    fn from(number: CheckedNumber) -> Self {
        let reason = match &number.status {
            NumberStatus::Found { .. } | NumberStatus::Computed { .. } => None,
            NumberStatus::NotFound { unsearched, .. } if unsearched.is_empty() => {
                Some(Reason::Absent)
            }
            NumberStatus::NotFound { .. } => Some(Reason::Unsearched),
        };
        Self { number, reason, candidates: Vec::new() }
    }
}

/// Why a number is not found. See [`TracedNumber::is_contradicted`] for whether it is wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    /// The cited evidence does not have it.
    Absent,
    /// The evidence has a candidate for it, but the match could be chance.
    Ambiguous,
    /// It may be in evidence that could not be searched.
    Unsearched,
    /// Only text that an agent typed has it. The only candidate is its place there.
    Reported,
}

impl Reason {
    /// As in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Absent => "absent",
            Self::Ambiguous => "ambiguous",
            Self::Unsearched => "unsearched",
            Self::Reported => "reported",
        }
    }
}

/// A value and its place in a piece of evidence.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Origin {
    pub evidence: EvidenceId,
    /// The series, table cell or field; may be empty.
    pub series: String,
    /// From 1, as in `E-28:4`.
    pub line: Option<u32>,
    pub at: Option<Micros>,
    /// Not rounded or converted.
    pub value: f64,
    /// The unit of `value`; empty if unknown.
    pub unit: String,
    /// `value`, rounded and in the unit that the claim uses.
    pub as_written: String,
}
