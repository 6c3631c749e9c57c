//! Full-text search and redaction.

use crate::error::ApiError;
use evidence::display::format_count;
use evidence::time::Micros;
use ledger::id::{AnyId, EvidenceId, Slug};
use ledger::model::authoring::SectionKey;
use ledger::model::refusal::{Refusal, RefusalKind};
use serde::{Deserialize, Serialize};
use views::chip::Chip;

const NOT_LISTED: &str = "nothing was erased yet";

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
    /// When the item was recorded, or else when the text was saved.
    pub at: Micros,
    /// The matching item, or `None` for the incident itself.
    pub thing: Option<AnyId>,
    /// The section of the post-mortem that has the text.
    pub section: Option<HitSection>,
    /// The item's current status.
    pub chip: Option<Chip>,
    pub excerpt: String,
    /// Why the excerpt should not be relied on, apart from the status of its item.
    pub warning: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HitSection {
    pub key: SectionKey,
    pub name: String,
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

/// What a redaction removes, and where its text may remain.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RedactionScope {
    /// The sequence numbers of the rewritten events.
    pub events: Vec<u64>,
    /// Evidence whose response or file is deleted entirely.
    pub evidence: Vec<EvidenceId>,
    /// The files that are kept although they could not be searched.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unsearched: Vec<EvidenceId>,
    #[serde(default, skip_serializing_if = "LinkedRedactions::is_empty")]
    pub linked: LinkedRedactions,
    /// In a preview, everything that is erased. Each clause continues "This redaction".
    pub losses: Vec<String>,
    /// In a preview, the ID and title of each result or file that is deleted.
    pub titles: Vec<String>,
}

impl RedactionScope {
    /// The whole preview in one sentence, with which a user confirms it.
    pub fn summarize(&self) -> String {
        let unsearched: Vec<_> = self.unsearched.iter().map(ToString::to_string).collect();
        let mut clauses = self.losses.clone();
        clauses.extend(
            (!unsearched.is_empty()).then(|| format!("cannot search {}", unsearched.join(", "))),
        );
        format!("this redaction {}", clauses.join("; "))
    }

    /// Refuses with the summary, unless that is what the user was shown.
    pub fn check_listed(&self, listed: &str) -> Result<(), Refusal> {
        let summary = self.summarize();
        if listed == summary {
            return Ok(());
        }
        let hint = "If that is what you want, send the form again.";
        Err(Refusal::new(RefusalKind::Conflict, NOT_LISTED, &summary, hint))
    }

    /// The summary with which [`Self::check_listed`] has refused.
    pub fn find_unlisted(error: &ApiError) -> Option<String> {
        let ApiError::Refused { refusal } = error else { return None };
        (refusal.what == NOT_LISTED).then(|| refusal.why.clone())
    }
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
    /// The sequence numbers of its rewritten events.
    pub events: Vec<u64>,
    /// Its evidence that is deleted entirely.
    pub evidence: Vec<EvidenceId>,
}

impl LinkedRedactions {
    pub fn is_empty(&self) -> bool {
        self.incidents.is_empty() && self.hidden == 0
    }

    /// Names the incidents, and what each of them loses. `None` if there are none.
    pub fn describe(&self) -> Option<String> {
        let describe_one = |incident: &LinkedRedaction| {
            let LinkedRedaction { title, events, evidence, .. } = incident;
            let changed = (!events.is_empty()).then(|| format_count(events.len(), "event"));
            let items: Vec<_> =
                changed.into_iter().chain(evidence.iter().map(ToString::to_string)).collect();
            format!("“{title}” ({})", items.join(", "))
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
