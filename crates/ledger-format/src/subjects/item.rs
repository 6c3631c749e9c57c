//! The stored form of the events about what any item can have.

use super::stored_forms;
use crate::attribute::{Name, Stored};
use ledger::model::event::{Event, ItemEvent};

stored_forms! {
    ItemEvent
    kinds {
        CommentMade => "comment.made",
        TextEdited => "text.edited",
    }
    attributes {
        ItemEvent::Titled { item, title } => Stored::from_text(Name::Title, title).on(*item).into(),
        // The incident itself has no such title, so this is read back as the same event.
        ItemEvent::Misplaced {} => Stored::cleared(Name::Title).into(),
    }
}

pub(super) fn decode(stored: &Stored) -> Option<Event> {
    let item = stored.item?;
    (stored.name == Name::Title).then(|| ItemEvent::Titled { item, title: stored.text() }.into())
}
