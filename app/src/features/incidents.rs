//! Listing, opening and searching incidents.

pub(crate) mod create;
pub(crate) mod first_query;
pub(crate) mod list;
pub(crate) mod search;
