//! The dashboard of an incident.

pub(crate) mod axis;
mod decisions;
pub(crate) mod dialogs;
pub(crate) mod first_steps;
pub(crate) mod follow;
pub(crate) mod hypotheses;
pub(crate) mod leads;
mod note_card;
pub(crate) mod page;
mod related;
mod set_aside;
pub(crate) mod summary;
mod title;
mod work;
