//! The Thread dumps page.

mod card;
mod details;
pub(crate) mod dialogs;
mod flame_graph;
pub(crate) mod page;
mod stacks;
