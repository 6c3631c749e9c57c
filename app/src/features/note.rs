//! The running note.

pub(crate) mod composer;
pub(crate) mod dialogs;
pub(crate) mod entry;
pub(crate) mod list;
pub(crate) mod paragraph;
pub(crate) mod suggestions;
mod unread;
