//! Listing, opening and searching incidents.

mod alert;
pub(crate) mod create;
pub(crate) mod list;
mod past_alerts;
pub(crate) mod search;
