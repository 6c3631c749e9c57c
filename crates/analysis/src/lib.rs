//! The stable API of the detectors, and the lists of built-in analyses and result views.
//!
//! The code is in six internal crates, each of which imports only those above it in this table.
//! Inquest's own crates import them directly, and other programs use the paths here.
//!
//! | Crate | Released as |
//! |---|---|
//! | `file-readers` | [`input`], [`logs`], [`files`] and [`analyze`] |
//! | `analysis-base` | [`framework`], [`metrics`], [`query_diagnosis`] and [`log_explorer`] |
//! | `numbers` | [`calculation`] and [`checked_numbers`] |
//! | `scan` | [`changes`] |
//! | `kafka-analysis` | [`kafka`] |
//! | `playbooks` | [`playbooks`] |
//!
//! Add an item to `exports.rs` only if it must be kept in every later release.

mod analysis_list;
mod compat;
mod exports;
mod view_list;

#[doc(hidden)]
pub use compat::*;
pub use exports::*;
pub use file_readers::{
    FileAnalysis, FileKind, Histogram, InputReport, Options, Reader, Report, Section,
    SectionContent, UnknownFileKind, analyze, analyze_as,
};
pub use kafka_analysis::leadership::build_document_chart;
