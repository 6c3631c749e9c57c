//! What a search finds, and what a redaction takes out.

use evidence::time::Micros;
use ledger::id::{AnyId, EvidenceId, Slug};
use ledger::view::chip::Chip;
use serde::{Deserialize, Serialize};

/// What a search over all incidents found.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hits {
    /// The hits, the best first.
    pub hits: Vec<Hit>,
    /// There are more than are listed.
    pub more: bool,
    /// No word is long enough to be looked for.
    pub too_short: bool,
}

/// One thing whose text holds all words of a search.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hit {
    /// The incident.
    pub slug: Slug,
    /// What failed in it.
    pub title: String,
    /// It is closed.
    pub closed: bool,
    /// When it was opened.
    pub opened: Micros,
    /// Which thing; none: the incident as a whole.
    pub thing: Option<AnyId>,
    /// How that stands now.
    pub chip: Option<Chip>,
    /// The line of its text that holds the words.
    pub excerpt: String,
}

/// What is to be taken out of the record. It has no `Debug`: it may hold a secret.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RedactForm {
    /// A text, taken out wherever it stands; may be empty.
    pub text: String,
    /// Evidence whose answer or file goes as a whole.
    pub evidence: Option<EvidenceId>,
    /// Why.
    pub why: String,
}

/// What holds a text, or was taken out.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Redacted {
    /// The events whose text changes.
    pub events: Vec<u64>,
    /// The evidence whose answer or file goes as a whole.
    pub evidence: Vec<EvidenceId>,
}
