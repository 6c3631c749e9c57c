//! Known traps: their list, and saving one from a retraction.

pub(crate) mod dialogs;
pub(crate) mod page;
