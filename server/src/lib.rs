//! The `inquest` program: HTTP routes, the command line and the demo, on top of the engine.

// `cargo install --git` ignores `.cargo/config.toml`, so view types are not erased and nest deeply.
#![recursion_limit = "512"]

pub mod cli;
mod compat;
pub mod demo;
pub mod http;
pub mod serve;

#[doc(hidden)]
pub use compat::*;
