//! The post-mortem and the handover brief.

pub(crate) mod brief;
mod customer;
pub(crate) mod dialogs;
pub(crate) mod editor;
pub(crate) mod follow_ups;
mod open_points;
pub(crate) mod page;
pub(crate) mod preview;
mod proof_dialog;
mod sections;
mod unfinished;
pub(crate) mod versions;
