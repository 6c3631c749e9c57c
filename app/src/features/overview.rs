//! The dashboard of an incident.

mod alert;
pub(crate) mod cards;
mod decisions;
pub(crate) mod dialogs;
pub(crate) mod first_steps;
pub(crate) mod page;
pub(crate) mod summary;
