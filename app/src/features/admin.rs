//! Pages for administrators.

pub(crate) mod audit;
pub(crate) mod sources;
pub(crate) mod users;
