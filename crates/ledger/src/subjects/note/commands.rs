//! The commands about the note, its passes, the impact statement and the status summary.

use super::writing;
use crate::access::authorization::Rule;
use crate::decide::{Context, Decision};
use crate::id::ParagraphId;
use crate::model::command::PassEnd;
use crate::model::refusal::Refusal;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NoteCommand {
    StartPass {
        title: String,
    },
    EndPass(PassEnd),
    WriteImpact {
        text: String,
    },
    /// Writes the status summary.
    WriteStatus {
        text: String,
    },
    /// Adds a paragraph to the current pass.
    WriteParagraph {
        text: String,
    },
    /// Saves a new version. An outdated base creates a conflict in which both texts are kept.
    ReviseParagraph {
        paragraph: ParagraphId,
        /// Sequence numbers of the versions that were edited.
        bases: Vec<u64>,
        text: String,
    },
}

impl NoteCommand {
    pub(crate) fn rule(&self) -> Rule<'_> {
        match self {
            Self::StartPass { .. }
            | Self::EndPass(_)
            | Self::WriteImpact { .. }
            | Self::WriteStatus { .. } => Rule::Direct,
            Self::WriteParagraph { .. } | Self::ReviseParagraph { .. } => Rule::Contribute,
        }
    }

    pub(crate) fn describe(&self) -> String {
        match self {
            Self::StartPass { .. } => "starting a pass".to_owned(),
            Self::EndPass(_) => "ending the pass".to_owned(),
            Self::WriteImpact { .. } => "writing the impact".to_owned(),
            Self::WriteStatus { .. } => "writing the status summary".to_owned(),
            Self::WriteParagraph { .. } => "adding a note".to_owned(),
            Self::ReviseParagraph { .. } => "saving the note".to_owned(),
        }
    }

    pub(crate) fn is_allowed_while_closed(&self) -> bool {
        match self {
            Self::EndPass(..) | Self::ReviseParagraph { .. } => true,
            Self::StartPass { .. }
            | Self::WriteImpact { .. }
            | Self::WriteStatus { .. }
            | Self::WriteParagraph { .. } => false,
        }
    }
}

pub(crate) fn decide(context: &Context<'_>, command: &NoteCommand) -> Result<Decision, Refusal> {
    match command {
        NoteCommand::WriteImpact { text } => writing::write_impact(context, text),
        NoteCommand::WriteStatus { text } => writing::write_status_summary(context, text),
        NoteCommand::StartPass { title } => writing::start_pass(context, title),
        NoteCommand::EndPass(end) => writing::end_pass(context, end),
        NoteCommand::WriteParagraph { text } => writing::write_paragraph(context, text),
        NoteCommand::ReviseParagraph { paragraph, bases, text } => {
            writing::revise_paragraph(context, *paragraph, bases, text)
        }
    }
}
