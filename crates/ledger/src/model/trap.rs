//! An incident's record of traps: queries whose results are easy to misread.

use crate::id::{EvidenceId, RetractionId};
use evidence::query::SourceKind;
use serde::{Deserialize, Serialize};

/// A trap learned from a retraction. Each retraction has at most one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedTrap {
    pub retraction: RetractionId,
    pub kind: SourceKind,
    /// The part of a query that misleads: a PromQL expression, or `field` or `field:value`.
    pub pattern: String,
    /// What to query instead. May be empty.
    pub replacement: String,
    /// Warns only if the result is zero or has no data.
    pub only_if_empty: bool,
    pub warning: String,
    pub explanation: String,
}

/// A warning that came with a query result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RaisedTrap {
    pub evidence: EvidenceId,
    pub trap: String,
    /// Empty for another incident's trap, so that a redaction there leaves no copy here.
    pub warning: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Traps {
    pub raised: Vec<RaisedTrap>,
    pub saved: Vec<SavedTrap>,
    /// The saved traps that a person confirmed for every incident.
    pub shared: Vec<RetractionId>,
    /// The IDs of the traps that raise no warnings in this incident.
    pub muted: Vec<String>,
}

impl Traps {
    pub fn is_empty(&self) -> bool {
        self.raised.is_empty() && self.saved.is_empty() && self.muted.is_empty()
    }

    pub fn find_saved(&self, retraction: RetractionId) -> Option<&SavedTrap> {
        self.saved.iter().find(|trap| trap.retraction == retraction)
    }

    pub fn raised_by(&self, evidence: EvidenceId) -> impl Iterator<Item = &RaisedTrap> {
        self.raised.iter().filter(move |raised| raised.evidence == evidence)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TrapCommand {
    /// Creates or replaces a retraction's trap.
    Save(SavedTrap),
    /// Confirms a saved trap for every incident, or withdraws it.
    Share {
        retraction: RetractionId,
        shared: bool,
    },
    Mute {
        trap: String,
        muted: bool,
    },
}
