//! The dashboard of an incident.

pub(crate) mod alert;
pub(crate) mod cards;
mod decisions;
pub(crate) mod dialogs;
#[cfg(feature = "ssr")]
pub(crate) mod first_screen;
pub(crate) mod first_steps;
pub(crate) mod page;
pub(crate) mod summary;
mod work;
