//! Tests of server-rendered pages, in one binary so that it is linked once.

#![expect(clippy::unwrap_used, clippy::panic, reason = "test helpers fail by panicking")]

mod components;
mod evidence_pages;
mod incident;
mod overview_page;
mod shell;
mod site;
