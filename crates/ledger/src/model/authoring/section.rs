//! What people have typed and chosen within one section of the post-mortem.

use super::{SectionKey, Stamped};
use crate::id::AnyId;
use crate::model::state::{Stamp, State};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct SectionEdits {
    pub key: SectionKey,
    /// Markdown. `None` while the section follows the record.
    pub text: Option<String>,
    /// The sequence number at which `text` last changed.
    pub written_at: u64,
    /// Identifies what the record said for this section when `text` was written. May be empty.
    pub basis: String,
    pub(crate) figures: Vec<FigureChoice>,
    pub rows: Vec<RowChoice>,
    pub past_beliefs: Vec<PastBelief>,
}

/// Replaces a figure that Inquest placed, while the rest of its section follows the record.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FigureChoice {
    /// The item that Inquest's own figure shows.
    pub replaces: AnyId,
    /// The Markdown of the chosen figure. It is empty if the figure was removed.
    pub figure: String,
}

impl FigureChoice {
    /// A chosen key chart stays when Inquest would choose a newer one.
    pub fn applies_to(&self, section: &SectionKey, subject: AnyId) -> bool {
        self.replaces == subject || section.as_str() == SectionKey::KEY_CHART
    }
}

/// Adds a row to the timeline, or leaves one out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowChoice {
    pub row: String,
    pub is_shown: bool,
}

/// A sentence that rests on retracted claims. Its author can keep it as what was believed at the
/// time. That choice lapses when the sentence is reworded, or loses more of its support.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PastBelief {
    /// Plain text.
    pub sentence: String,
    pub retracted: Vec<AnyId>,
}

impl SectionEdits {
    pub fn new(key: SectionKey) -> Self {
        Self { key, ..Self::default() }
    }

    pub fn is_empty(&self) -> bool {
        *self == Self::new(self.key.clone())
    }

    /// What replaces the figure of `subject` that Inquest places in this section.
    pub fn find_figure_choice(&self, subject: AnyId) -> Option<&FigureChoice> {
        self.figures.iter().find(|choice| choice.applies_to(&self.key, subject))
    }

    /// Whether an author wants this row in the timeline, if one has said so.
    pub fn find_row_choice(&self, row: &str) -> Option<bool> {
        self.rows.iter().find(|choice| choice.row == row).map(|choice| choice.is_shown)
    }
}

impl State {
    pub fn list_section_edits(&self) -> impl Iterator<Item = &Stamped<SectionEdits>> {
        self.report.sections.iter().map(AsRef::as_ref)
    }

    /// The result is empty if nobody has changed the section.
    pub fn read_section_edits(&self, key: &SectionKey) -> SectionEdits {
        let stored = self.list_section_edits().find(|stored| stored.value.key == *key);
        stored.map_or_else(|| SectionEdits::new(key.clone()), |stored| stored.value.clone())
    }

    /// The event that last changed the typed text of a section. `None` while it follows the record.
    pub fn find_last_writing(&self, key: &SectionKey) -> Option<&Stamp> {
        self.report.writings.get(key)
    }

    /// The sections that have typed text and are not removed, in the order of the report.
    pub fn list_written_sections(&self) -> Vec<SectionEdits> {
        let outline = self.read_outline();
        let find_position = |edits: &SectionEdits| {
            outline.entries.iter().position(|entry| entry.key == edits.key && !entry.is_removed)
        };
        let mut written: Vec<_> =
            self.list_section_edits().map(|stored| stored.value.clone()).collect();
        written.retain(|edits| edits.text.is_some() && find_position(edits).is_some());
        written.sort_by_key(find_position);
        written
    }

    /// Whether the report has what Inquest generates for this section.
    pub fn follows_record(&self, key: &str) -> bool {
        !self.is_section_removed(key) && self.read_section_edits(&key.into()).text.is_none()
    }

    /// Changes the typed text of a section, in a copy of the state from which a document is built.
    pub fn replace_section_text(&mut self, key: &SectionKey, text: String) {
        let mut sections = Arc::make_mut(&mut self.report).sections.iter_mut();
        if let Some(stored) = sections.find(|stored| stored.value.key == *key) {
            Arc::make_mut(stored).value.text = Some(text);
        }
    }
}
