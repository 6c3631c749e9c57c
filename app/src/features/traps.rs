//! Known traps: warnings on queries, the list of traps, and saving one from a retraction.

pub(crate) mod dialogs;
pub(crate) mod page;
pub(crate) mod warnings;
