//! What every request needs: the services that receive it, its actor, new IDs, its time zone, and
//! the errors that refuse it.

pub mod actors;
pub mod ids;
pub mod refusal;
pub mod zones;
