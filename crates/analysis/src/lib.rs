//! Decodes and analyzes thread dumps, logs and command output, and diagnoses and compares query
//! results.
//!
//! [`analyze`] reads a file once, in bounded memory: [`input`] turns its bytes into lines, the first
//! lines decide its [`FileKind`], and that kind's reader builds a [`Report`].

pub mod comparison;
mod details;
pub mod diagnosis;
pub mod election;
pub mod entries;
mod failure;
pub mod gc_log;
pub mod groups;
mod histogram;
pub mod input;
pub mod kafka;
mod kind;
pub mod log;

pub mod metric_lookup;
pub mod playbooks;
mod readers;
pub mod registry;
mod report;
pub mod request_log;
pub mod selection;
mod text;
pub mod thread_dump;
mod time;
pub mod topics;
pub mod viewer;

pub use histogram::Histogram;
pub use input::InputReport;
pub use kafka::leadership::document_chart;
pub use kind::{FileKind, UnknownFileKind};
pub use readers::{Options, analyze};
pub use report::{Analysis, Report, Section, SectionContent};

use std::sync::Arc;

/// The analyses that every server has.
fn list_built_in() -> Vec<Arc<dyn registry::Analysis>> {
    vec![
        Arc::new(kafka::leadership::LeadershipAnalysis),
        Arc::new(kafka::request_path::RequestPathAnalysis),
        Arc::new(kafka::consumer_groups::ConsumerGroupsAnalysis),
    ]
}
