//! The dashboard of an incident.

pub(crate) mod alert;
mod decisions;
pub(crate) mod dialogs;
pub(crate) mod first_steps;
mod hypotheses;
mod leaders;
mod note_card;
pub(crate) mod page;
mod related;
mod set_aside;
pub(crate) mod summary;
mod timeline;
mod title;
mod work;
