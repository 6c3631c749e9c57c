//! Types used by post-mortem and redaction events.

use serde::{Deserialize, Serialize};

/// A post-mortem section that can start with authored text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Part {
    /// Defaults to the status summary.
    Summary,
    /// Defaults to the war room's impact statement.
    Impact,
    /// Defaults to the note.
    WhatHappened,
    Findings,
    Hypotheses,
    Actions,
    /// Points that could not be checked.
    NotKnown,
    FollowUps,
}

impl Part {
    /// In document order.
    pub const ALL: [Self; 8] = [
        Self::Summary,
        Self::Impact,
        Self::WhatHappened,
        Self::Findings,
        Self::Hypotheses,
        Self::Actions,
        Self::NotKnown,
        Self::FollowUps,
    ];

    /// The section's URL fragment.
    pub fn anchor(self) -> &'static str {
        match self {
            Self::Summary => "summary",
            Self::Impact => "impact",
            Self::WhatHappened => "what-happened",
            Self::Findings => "findings",
            Self::Hypotheses => "hypotheses",
            Self::Actions => "actions",
            Self::NotKnown => "not-known",
            Self::FollowUps => "follow-ups",
        }
    }
}

/// The audience of a post-mortem.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Profile {
    /// The full document, for investigators and operators.
    #[default]
    Internal,
    /// A two-page summary.
    Management,
    /// For affected customers.
    Customer,
}

/// An event whose body was changed by a redaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RewrittenEvent {
    pub seq: u64,
    /// Hex SHA-256 of the redacted body.
    pub digest: String,
}

pub fn heading(part: Part) -> &'static str {
    match part {
        Part::Summary => "Summary",
        Part::Impact => "Impact",
        Part::WhatHappened => "What happened",
        Part::Findings => "Findings",
        Part::Hypotheses => "Root cause",
        Part::Actions => "Fix",
        Part::NotKnown => "What could not be checked",
        Part::FollowUps => "Follow-ups",
    }
}
