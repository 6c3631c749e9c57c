//! Pages for administrators.

pub(crate) mod audit;
pub(crate) mod connect;
pub(crate) mod sources;
pub(crate) mod storage;
pub(crate) mod users;
