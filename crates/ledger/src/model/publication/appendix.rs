//! Names the optional parts of the internal post-mortem.

use serde::{Deserialize, Serialize};
use std::str::FromStr;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Appendix {
    Timeline,
    Hypotheses,
    Findings,
    Actions,
    Note,
    Evidence,
    UncitedEvidence,
    OpenPoints,
}

impl Appendix {
    /// In document order.
    pub const ALL: [Self; 8] = [
        Self::Timeline,
        Self::Hypotheses,
        Self::Findings,
        Self::Actions,
        Self::Note,
        Self::Evidence,
        Self::UncitedEvidence,
        Self::OpenPoints,
    ];

    /// The appendices of an export that does not choose any. Scripts expect such an export to have
    /// every finding.
    pub fn defaults() -> Vec<Self> {
        vec![Self::Findings, Self::Evidence, Self::OpenPoints]
    }

    /// Returns each of `chosen` once, in document order.
    pub fn sort(chosen: &[Self]) -> Vec<Self> {
        Self::ALL.into_iter().filter(|appendix| chosen.contains(appendix)).collect()
    }

    /// The name in URLs and on the command line.
    pub fn as_str(self) -> &'static str {
        self.names().0
    }

    pub fn label(self) -> &'static str {
        self.names().1
    }

    /// Parses comma-separated names. An empty list selects no appendix.
    pub fn parse_list(list: &str) -> Result<Vec<Self>, String> {
        list.split(',').map(str::trim).filter(|name| !name.is_empty()).map(str::parse).collect()
    }

    fn names(self) -> (&'static str, &'static str) {
        match self {
            Self::Timeline => ("timeline", "Full timeline"),
            Self::Hypotheses => ("hypotheses", "Hypotheses and retractions"),
            Self::Findings => ("findings", "Findings"),
            Self::Actions => ("actions", "Actions and charts"),
            Self::Note => ("note", "Running note"),
            Self::Evidence => ("evidence", "Cited evidence"),
            Self::UncitedEvidence => ("uncited-evidence", "Uncited evidence"),
            Self::OpenPoints => ("open-points", "Open points"),
        }
    }
}

impl FromStr for Appendix {
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        Self::ALL.into_iter().find(|appendix| appendix.as_str() == name).ok_or_else(|| {
            format!("\"{name}\" is not an appendix ({})", Self::ALL.map(Self::as_str).join(", "))
        })
    }
}
