//! The stored form of the events about what any item can have.

use super::{Form, Kind};
use crate::attribute::{Name, Stored};
use ledger::model::event::{Event, ItemEvent};

pub(super) const KINDS: &[Kind] =
    &[Kind::new("comment.made", "CommentMade"), Kind::new("text.edited", "TextEdited")];

pub(super) fn encode(event: &ItemEvent) -> Form {
    match event {
        ItemEvent::CommentMade { .. } => Form::Kind("comment.made"),
        ItemEvent::TextEdited { .. } => Form::Kind("text.edited"),
        ItemEvent::Titled { item, title } => Stored::from_text(Name::Title, title).on(*item).into(),
        // The incident itself has no such title, so this is read back as the same event.
        ItemEvent::Misplaced {} => Stored::cleared(Name::Title).into(),
    }
}

pub(super) fn decode(stored: &Stored) -> Option<Event> {
    let item = stored.item?;
    (stored.name == Name::Title).then(|| ItemEvent::Titled { item, title: stored.text() }.into())
}
