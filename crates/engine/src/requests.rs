//! What every request needs: the services that receive it, its actor, new IDs, its time zone, and
//! the errors that refuse it.

pub(crate) mod actors;
pub mod ids;
pub(crate) mod refusal;
pub(crate) mod zones;
