//! Full-text search and redaction.

use evidence::display::format_count;
use evidence::time::Micros;
use ledger::id::{AnyId, EvidenceId, Slug};
use ledger::view::chip::Chip;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hits {
    /// Best match first.
    pub hits: Vec<Hit>,
    /// Whether the list was truncated.
    pub more: bool,
    /// Whether every search term was too short.
    pub too_short: bool,
}

/// An item whose text contains all search terms.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hit {
    pub slug: Slug,
    /// The incident's title.
    pub title: String,
    pub closed: bool,
    pub opened: Micros,
    /// The matching item, or `None` for the incident itself.
    pub thing: Option<AnyId>,
    /// The item's current status.
    pub chip: Option<Chip>,
    pub excerpt: String,
}

/// Does not implement `Debug`, because it may contain a secret.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RedactForm {
    /// Text to redact wherever it occurs; may be empty.
    pub text: String,
    /// Evidence whose response or file is deleted entirely.
    pub evidence: Option<EvidenceId>,
    pub why: String,
}

/// The items affected by a redaction or its preview.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RedactionScope {
    /// The sequence numbers of the rewritten events.
    pub events: Vec<u64>,
    /// Evidence whose response or file is deleted entirely.
    pub evidence: Vec<EvidenceId>,
}

/// The other incidents that a redaction reaches, because alerts have moved to or from them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinkedRedactions {
    pub incidents: Vec<LinkedRedaction>,
    /// How many more there are that the caller may not see.
    pub hidden: usize,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinkedRedaction {
    /// `None` if the title contains the text, so that the redaction can change the slug.
    pub slug: Option<Slug>,
    /// Without the text.
    pub title: String,
    pub scope: RedactionScope,
}

impl LinkedRedactions {
    pub fn is_empty(&self) -> bool {
        self.incidents.is_empty() && self.hidden == 0
    }

    /// Names the incidents, and what each of them loses. `None` if there are none.
    pub fn describe(&self) -> Option<String> {
        let describe_one = |incident: &LinkedRedaction| {
            let RedactionScope { events, evidence } = &incident.scope;
            let changed = (!events.is_empty()).then(|| format_count(events.len(), "event"));
            let items: Vec<_> =
                changed.into_iter().chain(evidence.iter().map(ToString::to_string)).collect();
            format!("“{}” ({})", incident.title, items.join(", "))
        };
        let hidden = (self.hidden > 0)
            .then(|| format!("{} that you cannot open", format_count(self.hidden, "incident")));
        let names: Vec<_> = self.incidents.iter().map(describe_one).chain(hidden).collect();
        (!self.is_empty()).then(|| format!("This includes the copies in {}.", names.join(" and ")))
    }
}

/// Warns of the files that a redaction could not search. `None` if there are none.
pub fn describe_unsearched(files: &[EvidenceId]) -> Option<String> {
    let ids: Vec<String> = files.iter().map(ToString::to_string).collect();
    (!ids.is_empty()).then(|| {
        format!(
            "The text may remain in {}. Inquest cannot search archives, images or PDFs, so \
             redact such a file whole. The same goes for other binary or damaged files.",
            ids.join(", ")
        )
    })
}
