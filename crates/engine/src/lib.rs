//! Constructs the services of a server, starts its loops and shuts it down.
//!
//! The services themselves are in the crates `core-services` and `workflows`.

mod loops;
mod wiring;

pub use wiring::{Engine, Parts};
