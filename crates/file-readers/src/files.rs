//! Reads uploaded files and pasted text: thread dumps, logs, traces and command output.
//!
//! [`analyze`](crate::analyze) reads a file once, in bounded memory. Its first lines choose one of the
//! [`readers`], and that reader builds the [`FileAnalysis`](crate::FileAnalysis) of `report`.
//! [`viewer`] pages through the text itself.

pub mod dumps;
pub(crate) mod histogram;
pub mod readers;
pub mod report;
pub mod spans;
pub mod viewer;
