//! The dashboard of an incident.

pub(crate) mod board;
pub(crate) mod page;
pub(crate) mod share;
pub(crate) mod status;
pub(crate) mod streams;
