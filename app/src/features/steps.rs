//! The steps of a hypothesis.

pub(crate) mod dialogs;
pub(crate) mod list;
