//! The parts from which features build the page and the drawer of an item.

pub(crate) mod annotations;
pub(crate) mod context;
pub(crate) mod details;
pub(crate) mod retraction;
pub(crate) mod reversal;
