//! The dashboard of an incident.

pub(crate) mod alert;
pub(crate) mod cards;
mod decisions;
pub(crate) mod dialogs;
#[cfg(feature = "ssr")]
pub(crate) mod first_screen;
pub(crate) mod first_steps;
#[cfg(feature = "ssr")]
pub(crate) mod history;
#[cfg(feature = "ssr")]
pub(crate) mod lanes;
#[cfg(feature = "ssr")]
pub(crate) mod leader_bars;
mod leaders;
#[cfg(feature = "ssr")]
mod offers;
#[cfg(feature = "ssr")]
mod order;
pub(crate) mod page;
#[cfg(feature = "ssr")]
pub(crate) mod present;
mod related;
#[cfg(feature = "ssr")]
pub(crate) mod related_list;
#[cfg(feature = "ssr")]
mod same_metric;
mod set_aside;
pub(crate) mod summary;
#[cfg(feature = "ssr")]
mod word_count;
mod work;
