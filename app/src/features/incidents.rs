//! Listing, opening and searching incidents.

mod alert;
pub(crate) mod create;
pub(crate) mod list;
pub(crate) mod search;
