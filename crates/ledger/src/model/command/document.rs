//! Commands for the post-mortem and follow-ups.

use super::Command;
use crate::id::{AnyId, FollowUpId};
use crate::model::authoring::{ReportEdit, SuggestedChange};
use crate::model::event::{Attribute, Part, Profile};
use crate::model::publication::Appendix;
use evidence::time::Micros;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DocumentCommand {
    /// Writes the text of a section.
    Write {
        part: Part,
        /// If empty, the section has only generated content.
        text: String,
    },
    /// Includes an item in the post-mortem, or removes it.
    Pin {
        id: AnyId,
        pinned: bool,
    },
    Comment {
        on: AnyId,
        text: String,
    },
    /// Sets the replacement for a name in external documents.
    SetAlias {
        name: String,
        /// An empty string removes the alias.
        alias: String,
    },
    Publish {
        profile: Profile,
        /// The changes since the previous version.
        why: String,
    },
    /// Signs off on a published version.
    Sign {
        version: u32,
    },
    Edit(ReportEdit),
    Suggest(SuggestedChange),
    /// An empty text clears the field.
    SetField {
        field: ReportField,
        text: String,
    },
    /// Chooses the appendices of the version that is published next.
    ChooseAppendices(Vec<Appendix>),
}

/// A text of the post-mortem that is not one of its sections.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReportField {
    /// All its root causes share this title.
    Title,
    Owner,
    /// The headline numbers, one `value | label` per line.
    KeyFigures,
    RootCause,
    Resolution,
    CustomerTitle,
    /// Markdown, in which each second-level heading starts a section.
    CustomerText,
}

impl ReportField {
    /// The field that is printed in the place of a part's own text.
    pub fn of_part(part: Part) -> Option<Self> {
        match part {
            Part::Hypotheses => Some(Self::RootCause),
            Part::Actions => Some(Self::Resolution),
            _ => None,
        }
    }

    pub fn attribute(self) -> Attribute {
        match self {
            Self::Title => Attribute::ReportTitle,
            Self::Owner => Attribute::PostMortemOwner,
            Self::KeyFigures => Attribute::KeyFigures,
            Self::RootCause => Attribute::RootCause,
            Self::Resolution => Attribute::Resolution,
            Self::CustomerTitle => Attribute::CustomerTitle,
            Self::CustomerText => Attribute::CustomerText,
        }
    }

    pub fn to_command(self, text: impl Into<String>) -> Command {
        Command::Document(DocumentCommand::SetField { field: self, text: text.into() })
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FollowUpCommand {
    Record {
        text: String,
        /// The claim that this follow-up addresses.
        answers: Option<AnyId>,
        /// May be empty.
        owner: String,
        due: Option<Micros>,
        /// Ticket URL. May be empty.
        ticket: String,
    },
    Assign {
        follow_up: FollowUpId,
        /// May be empty.
        owner: String,
        due: Option<Micros>,
        /// Ticket URL. May be empty.
        ticket: String,
    },
    /// An empty priority clears it.
    Prioritize { follow_up: FollowUpId, priority: String },
    Close {
        follow_up: FollowUpId,
        /// `false` means abandoned, which requires a reason.
        done: bool,
        why: String,
    },
}
