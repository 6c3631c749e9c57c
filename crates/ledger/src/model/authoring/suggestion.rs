//! What agents and reviewers offer for the post-mortem.

use super::{SectionKey, Stamped};
use crate::model::state::State;
use serde::{Deserialize, Serialize};

/// No report prints a suggestion until a person accepts it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Suggestion {
    /// Identifies the suggestion within its incident.
    pub key: String,
    pub section: SectionKey,
    /// The heading of a new section, or another heading for an existing one. May be empty.
    #[serde(default)]
    pub heading: String,
    /// The section in front of which a new one goes.
    #[serde(default)]
    pub before: Option<SectionKey>,
    /// Markdown that would replace the section's text. It is empty for a mere remark.
    #[serde(default)]
    pub text: String,
    /// A message to the author, which is never printed. May be empty.
    #[serde(default)]
    pub remark: String,
    /// Whether the section had this text or heading until another took its place. Nobody needs to
    /// decide on it, and accepting it puts it back.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_replaced: bool,
}

impl Suggestion {
    /// Whether it offers no text and puts back no heading, and so cannot be accepted.
    pub fn is_remark(&self) -> bool {
        self.text.is_empty() && (self.heading.is_empty() || !self.is_replaced)
    }
}

impl State {
    /// The suggestions that nobody has accepted or dismissed, the oldest first.
    pub fn list_suggestions(&self) -> Vec<&Stamped<Suggestion>> {
        self.report.suggestions.iter().map(AsRef::as_ref).collect()
    }
}
