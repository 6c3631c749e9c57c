//! The post-mortem and the handover brief.

pub(crate) mod aliases;
pub(crate) mod brief;
mod customer;
pub(crate) mod dialogs;
mod editor;
pub(crate) mod export;
mod figure_dialog;
pub(crate) mod follow_ups;
mod open_points;
pub(crate) mod page;
mod revision;
mod unfinished;
pub(crate) mod versions;
