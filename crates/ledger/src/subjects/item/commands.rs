//! The commands about what any item can have: a title, edits of its text, and comments.

use super::texts;
use crate::access::authorization::{Rule, describe_edit};
use crate::decide::{Context, Decision};
use crate::id::AnyId;
use crate::model::refusal::Refusal;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ItemCommand {
    /// Gives an item a short name for lists and chart headings. An empty title removes it.
    SetTitle {
        item: AnyId,
        title: String,
    },
    /// Rewords a hypothesis, hunch, action or open follow-up.
    EditText {
        item: AnyId,
        text: String,
    },
    Comment {
        on: AnyId,
        text: String,
    },
}

impl ItemCommand {
    pub(crate) fn rule(&self) -> Rule<'_> {
        match self {
            // Rewording an action would let an agent change what a person approved.
            Self::EditText { item: AnyId::ActionId(_), .. } => Rule::Judge,
            Self::EditText { .. } | Self::SetTitle { .. } | Self::Comment { .. } => {
                Rule::Contribute
            }
        }
    }

    pub(crate) fn describe(&self) -> String {
        match self {
            Self::EditText { item, .. } | Self::SetTitle { item, .. } => describe_edit(*item),
            Self::Comment { on, .. } => format!("commenting on {}", on.mention()),
        }
    }

    pub(crate) fn is_allowed_while_closed(&self) -> bool {
        true
    }
}

pub(crate) fn decide(context: &Context<'_>, command: &ItemCommand) -> Result<Decision, Refusal> {
    match command {
        ItemCommand::SetTitle { item, title } => texts::set_title(context, *item, title),
        ItemCommand::EditText { item, text } => texts::edit_text(context, *item, text),
        ItemCommand::Comment { on, text } => texts::comment(context, *on, text),
    }
}
