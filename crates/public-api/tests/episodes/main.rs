//! Tables of faults and actions, with the episodes and verdicts that Inquest must report.
//!
//! Each row is a test. It sends its alerts and actions to the REST API of a real engine, whose clock
//! jumps from one step to the next. The engine's queries get the answers that a real Prometheus gave
//! for the row's series. After adding a row or changing a query, record those answers:
//!
//! ```sh
//! INQUEST_RECORD=1 cargo xtask unit tables::
//! ```
//!
//! All times in a row are seconds from 12:00 UTC on 5 October 2026, which is usually the time of
//! its action. No background loop runs, so Inquest reads a rule only when the row looks at it.

#![expect(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::indexing_slicing,
    reason = "test helpers fail by panicking"
)]

mod harness;
mod tables;
