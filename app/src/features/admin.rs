//! Pages for administrators.

pub(crate) mod sources;
pub(crate) mod users;
