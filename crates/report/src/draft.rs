//! The post-mortem as its authors see it: each section with the Markdown behind it, and with what
//! still needs a decision. None of that is exported.

mod outline;
mod pending;
mod unused;

pub use outline::outline_draft;
pub use pending::PendingDraft;

use super::pages::PostMortemPreview;
use ledger::id::AnyId;
use ledger::model::authoring::{FigureSlot, PastBelief, SectionKey, Suggestion};
use ledger::text::figure::Figure;
use serde::{Deserialize, Serialize};
use views::parts::Attribution;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReportDraft {
    /// The open points, warnings and versions. Its `html` is only the report's header.
    pub preview: PostMortemPreview,
    /// The title and the owner as they are stored, without aliases.
    pub title: String,
    pub owner: String,
    /// In the order of the report, including those that are [not shown](DraftSection::is_shown).
    pub sections: Vec<DraftSection>,
    /// The appendices that no author can remove, and that follow the last section.
    pub closing_html: String,
    /// The sections of the team's template that the report lacks.
    pub questions: Vec<TemplateQuestion>,
    /// The rows that the timeline could have, but does not.
    pub other_rows: Vec<OtherRow>,
    pub unused: Vec<UnusedItem>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DraftSection {
    pub key: SectionKey,
    /// Its heading, or the name of a section that is printed without one.
    pub name: String,
    pub kind: SectionKind,
    /// The section as an export has it, with its heading and with the [`DraftControls`]. It is empty
    /// if nothing would be printed, and in the result of [`outline_draft`].
    pub html: String,
    /// The appendices in front of it that no author can remove, such as that of the retracted claims.
    pub preceding_html: String,
    /// The Markdown that editing starts from. It lacks a [live table](SectionKey::has_live_table).
    pub source: String,
    /// Identifies what the record says for this section. A save passes it back.
    pub basis: String,
    /// What to ask while the section is empty.
    pub question: Option<String>,
    /// Whether the record or an author has given it anything to print.
    pub has_content: bool,
    /// Whether somebody has typed in it, so that it no longer follows the record.
    pub is_written: bool,
    /// Whether it has changes that [restoring](ledger::model::authoring::ReportEdit::Restore) undoes.
    pub can_restore: bool,
    pub is_removed: bool,
    pub is_for_management: bool,
    /// What the record says now, as Markdown, if that has changed since the text was written. Saving
    /// the same text again clears it.
    pub changed_record: Option<String>,
    pub flags: Vec<FlaggedSentence>,
    pub suggestions: Vec<DraftSuggestion>,
}

impl DraftSection {
    /// Whether the editor has it on the sheet. The others can be added.
    pub fn is_shown(&self) -> bool {
        let is_wanted =
            self.has_content || self.is_written || self.can_restore || self.question.is_some();
        is_wanted && !self.is_removed || !self.suggestions.is_empty()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SectionKind {
    /// A part of page one without a heading, unless an author gives it one.
    Untitled,
    /// A row of page one, with its name at the left.
    Row,
    Headed,
    /// A new section that exists only as a suggestion.
    Suggested,
    /// It can be added and removed, and its figures can be changed.
    Appendix,
}

/// A sentence that rests on a retracted claim, and that its author has not yet settled.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FlaggedSentence {
    /// The sentence, and the retracted claims behind it.
    pub belief: PastBelief,
    /// Why those were retracted, as plain text.
    pub reason: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DraftSuggestion {
    pub suggestion: Suggestion,
    pub suggested: Attribution,
    /// Its text with its figures and cautions. It is empty in the result of [`outline_draft`].
    pub html: String,
    /// Whether accepting it would replace a text that somebody typed.
    pub replaces_typed_text: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TemplateQuestion {
    pub heading: String,
    /// The Markdown beneath the heading in the template. May be empty.
    pub text: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OtherRow {
    /// Identifies the row in [`ShowRow`](ledger::model::authoring::ReportEdit::ShowRow).
    pub row: String,
    pub time: String,
    /// Plain text.
    pub text: String,
}

/// A finding, chart or measured action that the report does not use before its appendices.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnusedItem {
    pub id: AnyId,
    /// Plain text.
    pub label: String,
    /// What inserting it adds to a section.
    pub markdown: String,
}

/// Gives the markup that the editor puts into a section's HTML. It must have all its text escaped.
pub trait DraftControls {
    /// The result follows the figure.
    fn render_for_figure(&self, section: &SectionKey, slot: &FigureSlot, figure: &Figure)
    -> String;

    /// The result ends the text of a row of the timeline. `label` is the start of that text.
    fn render_for_row(&self, row: &str, label: &str) -> String;
}
