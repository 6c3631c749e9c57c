//! Decodes and analyzes thread dumps, logs and command output, and diagnoses and compares query
//! results.
//!
//! [`analyze`] reads a file once, in bounded memory: [`input`] turns its bytes into lines, the first
//! lines choose one of the [`readers`], and that reader builds an [`Analysis`].

pub mod comparison;
mod compat;
pub mod diagnosis;
mod histogram;
pub mod input;
mod kind;
pub mod playbooks;
pub mod readers;
mod report;
mod text;
mod time;
pub mod viewer;

#[doc(hidden)]
pub use compat::*;
pub use histogram::Histogram;
pub use input::InputReport;
pub use kind::FileKind;
pub use readers::{Options, Reader, UnknownFileKind, analyze, analyze_as};
pub use report::{Analysis, Report, Section, SectionContent};
