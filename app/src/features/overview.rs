//! The dashboard of an incident.

pub(crate) mod alert;
pub(crate) mod cards;
mod decisions;
pub(crate) mod dialogs;
pub(crate) mod first_steps;
mod leaders;
pub(crate) mod page;
mod related;
mod set_aside;
pub(crate) mod summary;
mod work;
