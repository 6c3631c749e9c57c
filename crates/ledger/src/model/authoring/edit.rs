//! The commands that change the post-mortem, or offer a change.

use super::{PastBelief, SectionKey};
use crate::id::{ActorId, AnyId};
use crate::model::command::{Command, ReportCommand};
use serde::{Deserialize, Serialize};

/// A change that only a person may make.
///
/// A `base` is the last event that the person saw. A `basis` is
/// [that of the section](report::draft::DraftSection::basis) which they saw, or empty.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReportEdit {
    /// Replaces the text of a section. If somebody wrote another text after `base`, theirs stays,
    /// this one becomes a suggestion, and the result has a hint that says so.
    Write {
        section: SectionKey,
        text: String,
        base: Option<u64>,
        #[serde(default)]
        basis: String,
    },
    /// Writes a text that began as the suggestion `suggestion`, and settles that suggestion if it is
    /// still open. `heading` names a section that was only suggested, and renames another one only if
    /// the suggestion has the same. `None` stands for the suggestion's heading.
    WriteReworded {
        section: SectionKey,
        suggestion: String,
        heading: Option<String>,
        text: String,
        base: Option<u64>,
        #[serde(default)]
        basis: String,
    },
    /// Makes a section follow the record again, with all its figures and rows. Its typed text is kept
    /// as a [replaced](super::Suggestion::is_replaced) one.
    Restore {
        section: SectionKey,
        base: Option<u64>,
    },
    /// Adds a section for the team in front of `before`, or else at the end.
    Add {
        heading: String,
        text: String,
        before: Option<SectionKey>,
    },
    /// An empty heading restores the one that Inquest gives.
    Rename {
        section: SectionKey,
        heading: String,
    },
    /// Renames a section that the person saw under the heading `seen`. A heading that somebody has
    /// typed since is kept as a replaced one, and the result has a hint that says so.
    RenameFrom {
        section: SectionKey,
        seen: String,
        heading: String,
    },
    /// Puts a section in front of `before`, or else at the end.
    Move {
        section: SectionKey,
        before: Option<SectionKey>,
    },
    /// Removes a section or an appendix, or brings it back. A removed section keeps its text.
    Include {
        section: SectionKey,
        is_included: bool,
    },
    ShowToManagement {
        section: SectionKey,
        is_shown: bool,
    },
    /// Adds a row to the timeline, or leaves it out.
    ShowRow {
        row: String,
        is_shown: bool,
    },
    /// Replaces a figure with the Markdown in `figure`, or removes it if that is empty.
    ChangeFigure {
        section: SectionKey,
        slot: FigureSlot,
        figure: String,
    },
    KeepAsPastBelief {
        section: SectionKey,
        belief: PastBelief,
    },
    /// Makes a suggestion the text of its section, and keeps what it replaces. `text` is the person's
    /// rewording of it.
    Accept {
        suggestion: String,
        text: Option<String>,
        base: Option<u64>,
        #[serde(default)]
        basis: String,
    },
    Dismiss {
        suggestion: String,
    },
    /// Puts a task into the inbox of another member.
    AskForReview {
        reviewer: ActorId,
    },
    /// Ends the person's review with an approval.
    Approve {
        base: Option<u64>,
    },
    /// Ends the person's review without an approval.
    Comment {
        text: String,
    },
}

/// Identifies a figure within its section.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FigureSlot {
    /// The figure that Inquest placed for this item, or its replacement.
    Generated(AnyId),
    /// A figure in the typed text, counted from 0, as that text was at the event `written_at`.
    Typed { position: usize, written_at: u64 },
}

impl ReportEdit {
    pub fn to_command(&self) -> Command {
        Command::Report(ReportCommand::Edit(self.clone()))
    }
}

/// Offers a text or a remark for a section. Agents may do this too. An agent's text replaces the one
/// that it offered for the same section before.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct SuggestedChange {
    /// `None` suggests a new section, which needs a heading.
    pub section: Option<SectionKey>,
    pub heading: String,
    /// A new section goes in front of this one, or else in front of the timeline.
    pub before: Option<SectionKey>,
    pub text: String,
    pub remark: String,
}

impl SuggestedChange {
    pub fn to_command(&self) -> Command {
        Command::Report(ReportCommand::Suggest(self.clone()))
    }
}
