//! The `inquest` program: HTTP routes, the command line and the demo, on top of the engine.

pub mod cli;
mod compat;
pub mod demo;
pub mod http;
mod oidc;
pub mod serve;

#[doc(hidden)]
pub use compat::*;
