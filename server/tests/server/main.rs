//! Integration tests of the server, in one binary so that it is linked once.

#![expect(
    clippy::unneeded_wildcard_pattern,
    reason = "the lists of released items name each field, to prove that it exists"
)]
#![expect(
    clippy::unwrap_used,
    clippy::panic,
    clippy::indexing_slicing,
    reason = "test helpers fail by panicking"
)]

mod analyses;
mod bundle;
mod cli;
mod connector;
mod demo;
mod following;
#[rustfmt::skip]
#[macro_use]
#[path = "../../../tests/compat/b425576/public_paths.rs"]
mod public_paths;
#[rustfmt::skip]
#[path = "../../../tests/compat/74d5f83/public_paths.rs"]
mod public_paths_0_2;
#[rustfmt::skip]
#[macro_use]
#[path = "../../../tests/compat/ba209210/public_paths.rs"]
mod public_paths_0_3;
#[rustfmt::skip]
#[macro_use]
#[path = "../../../tests/compat/808096a8/public_paths.rs"]
mod public_paths_0_4;
#[rustfmt::skip]
#[path = "../../../tests/compat/c5ed646d/public_paths.rs"]
mod public_paths_0_5;
#[rustfmt::skip]
#[path = "../../../tests/compat/9f8db2cb/public_paths.rs"]
mod public_paths_0_6;
#[rustfmt::skip]
#[path = "../../../tests/compat/38b40bd7/public_paths.rs"]
mod public_paths_0_7;
mod simulation;
#[path = "../../../crates/store/tests/store/support.rs"]
mod support;
mod traps;
