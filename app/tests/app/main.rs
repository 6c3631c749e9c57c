//! Tests of server rendering that needs no engine, in one binary so that it is linked once.

#![expect(clippy::unwrap_used, reason = "test helpers fail by panicking")]

mod components;
mod shell;
