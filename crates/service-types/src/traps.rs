//! Known traps and their warnings.

use ledger::id::{RetractionId, Slug};
use ledger::model::trap::SavedTrap;
use serde::{Deserialize, Serialize};

/// A trap that one query raised.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrapWarning {
    pub trap: String,
    pub warning: String,
    pub explanation: String,
    /// The whole query, rewritten to avoid the trap.
    pub corrected: Option<String>,
}

/// A query that is being edited.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DraftQuery {
    pub language: String,
    pub text: String,
    /// `None` unless it is a range query.
    pub step_secs: Option<u32>,
}

/// A trap that applies to an incident.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrapEntry {
    pub id: String,
    pub warning: String,
    pub explanation: String,
    /// The language of the examples, as in the query form.
    pub language: String,
    pub example: String,
    /// Empty for a saved trap without a replacement.
    pub counterexample: String,
    pub origin: TrapOrigin,
    pub muted: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TrapOrigin {
    Catalog,
    ThisIncident {
        retraction: RetractionId,
        shared: bool,
    },
    /// The slug is withheld from guests and agents.
    OtherIncident {
        retraction: RetractionId,
        slug: Option<Slug>,
    },
}

impl TrapEntry {
    /// Whether every word of `search` occurs, in any case.
    pub fn contains_words(&self, search: &str) -> bool {
        let Self { id, warning, explanation, language, example, .. } = self;
        let text = format!("{id} {warning} {explanation} {language} {example}").to_lowercase();
        search.to_lowercase().split_whitespace().all(|word| text.contains(word))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrapList {
    /// Saved traps first.
    pub traps: Vec<TrapEntry>,
    /// Whether the user may confirm this incident's traps for every incident.
    pub can_share: bool,
}

/// The initial values for saving a retraction's trap.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrapSuggestion {
    pub trap: SavedTrap,
    /// The first query that the retracted claim cites.
    pub query: Option<String>,
}
