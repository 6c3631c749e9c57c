//! The permanent page of each ID.

pub(crate) mod annotations;
pub(crate) mod details;
pub(crate) mod page;
