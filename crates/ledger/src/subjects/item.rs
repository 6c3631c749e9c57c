//! What any item can have: a title, edits of its text, and comments.

use crate::id::AnyId;
use crate::model::event::Cite;
use crate::model::state::{Stamp, State};
use crate::model::synopsis::Synopsis;
use crate::model::wording::{Row, Wording, field_row, item_row};
use crate::replay::apply::links::{link, link_all, unlink_all};
use crate::replay::apply::{Touched, get_mut, not_found, sign_text};
use crate::rules::retraction_impact;
use crate::text::{one_line, summarize_log_line};
use evidence::display::shorten;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::mem::replace;
use std::sync::Arc;

pub mod commands;
pub(crate) mod texts;

pub(crate) const TITLE: &str = "title";
const MAX_DERIVED_TITLE_CHARS: usize = 80;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum ItemEvent {
    CommentMade {
        on: AnyId,
        text: String,
    },
    /// A hypothesis, action or follow-up was reworded. The previous text is kept.
    TextEdited {
        item: AnyId,
        text: String,
        cites: Vec<Cite>,
    },
    /// An empty title removes it.
    Titled {
        item: AnyId,
        title: String,
    },
    /// A fact for an item that cannot have it. Only an imported ledger can hold one.
    Misplaced {},
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Comment {
    pub stamp: Stamp,
    pub text: String,
}

impl State {
    pub fn title(&self, id: impl Into<AnyId>) -> Option<&str> {
        self.titles.get(&id.into()).map(|title| title.text.as_str())
    }

    /// The title of an item or, for an entry that is a cited log line, the line's message.
    pub fn timeline_title(&self, id: AnyId) -> Option<Cow<'_, str>> {
        self.title(id).map(Cow::Borrowed).or_else(|| {
            let AnyId::MomentId(id) = id else { return None };
            let entry = self.moments.get(&id)?;
            entry.cites.iter().find(|cite| cite.line.is_some())?;
            let message = summarize_log_line(&one_line(&entry.text, usize::MAX))?;
            Some(Cow::Owned(shorten(&message, MAX_DERIVED_TITLE_CHARS)))
        })
    }
}

impl ItemEvent {
    pub(crate) fn synopsis(&self) -> Synopsis<'_> {
        match self {
            Self::CommentMade { on, text } => Synopsis::of(*on).searching(text),
            Self::TextEdited { item, text, cites } => {
                Synopsis::of(*item).searching(text).citing(cites).replacing("text", text)
            }
            Self::Titled { item, title } => {
                Synopsis::of(*item).searching(title).editing(TITLE, title)
            }
            Self::Misplaced {} => Synopsis::default(),
        }
    }

    pub(crate) fn describe(&self, _wording: &Wording<'_>) -> Option<Row> {
        match self {
            Self::CommentMade { on, text } => item_row(*on, "commented on", text),
            Self::TextEdited { item, text, .. } => item_row(*item, "edited", text),
            Self::Titled { item, title } => field_row(Some(*item), TITLE, title),
            Self::Misplaced {} => None,
        }
    }
}

pub(crate) fn apply(
    state: &mut State,
    stamp: &Stamp,
    event: &ItemEvent,
) -> Result<Touched, String> {
    match event {
        ItemEvent::TextEdited { item, text, cites } => {
            edit_text(state, stamp, *item, text, cites)?;
            // Any view can show an item's title or text in a citation.
            Ok(Touched::ALL)
        }
        ItemEvent::Titled { item, title } => {
            if !state.has(*item) {
                return Err(not_found(item));
            }
            if title.is_empty() {
                state.titles.remove(item);
            } else {
                state.titles.insert(*item, sign_text(stamp, title, &[]));
            }
            Ok(Touched::ALL)
        }
        ItemEvent::CommentMade { on, text } => {
            state
                .comments
                .entry(*on)
                .or_default()
                .push(Arc::new(Comment { stamp: stamp.clone(), text: text.clone() }));
            Ok(Touched::DOCUMENT | Touched::NOTE)
        }
        ItemEvent::Misplaced {} => Ok(Touched::NOTHING),
    }
}

fn edit_text(
    state: &mut State,
    stamp: &Stamp,
    item: AnyId,
    text: &str,
    cites: &[Cite],
) -> Result<(), String> {
    let mut addressed = None;
    let (current_text, current_cites) = match item {
        AnyId::HypothesisId(id) => {
            let hypothesis = get_mut(&mut state.hypotheses, &id)?;
            (&mut hypothesis.text, &mut hypothesis.cites)
        }
        AnyId::ActionId(id) => {
            let action = get_mut(&mut state.actions, &id)?;
            (&mut action.text, &mut action.cites)
        }
        AnyId::FollowUpId(id) => {
            let follow_up = get_mut(&mut state.follow_ups, &id)?;
            addressed = follow_up.answers;
            (&mut follow_up.text, &mut follow_up.cites)
        }
        _ => return Err(format!("{item} is not a hypothesis or an action")),
    };
    let old_text = replace(current_text, text.to_owned());
    let old_cites = replace(current_cites, cites.to_vec());
    state.edits.entry(item).or_default().push((stamp.clone(), old_text));
    unlink_all(state, item, &old_cites);
    // An action also depends on its measurements, which the old text may have cited.
    let remaining = retraction_impact::cites(state, item).into_owned();
    link_all(state, item, &remaining);
    if let Some(claim) = addressed {
        link(state, claim, item);
    }
    Ok(())
}
