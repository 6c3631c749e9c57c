//! The running note.

pub(crate) mod list;
pub(crate) mod paragraph;
