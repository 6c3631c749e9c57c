//! Decodes and analyzes thread dumps, logs and command output, and diagnoses and compares query
//! results.
//!
//! [`analyze`] reads a file once, in bounded memory: [`input`] turns its bytes into lines, the first
//! lines choose one of the [`readers`], and that reader builds a [`FileAnalysis`].
//!
//! The [`registry`] holds the analyses that query a source and interpret an incident's evidence.

mod baseline;
pub mod calculation;
pub mod changes;
pub mod comparison;
mod compat;
pub mod course;
pub mod diagnosis;
pub mod dumps;
pub mod episodes;
pub mod excerpts;
pub mod explore;
pub mod fields;
mod histogram;
mod http;
pub mod input;
pub mod kafka;
mod kind;
pub mod metric_lookup;
pub mod numbers;
pub mod patterns;
pub mod playbooks;
pub mod proofs;
pub mod readers;
mod record;
pub mod registry;
mod report;
mod scan_scope;
pub mod selection;
mod significance;
mod spans;
pub mod tally;
mod text;
mod time;
mod traces;
pub mod viewer;
pub mod views;

#[doc(hidden)]
pub use compat::*;
pub use histogram::Histogram;
pub use input::{FileKind, InputReport, Options};
pub use kafka::leadership::build_document_chart;
pub use readers::{Reader, UnknownFileKind, analyze, analyze_as};
pub use report::{FileAnalysis, Report, Section, SectionContent};

use api::changes::{PatternLead, ServicesView};
use evidence::time::Window;
use std::sync::Arc;
use views::Entry;

/// The analyses that every server has.
fn list_built_in() -> Vec<Arc<dyn registry::Analysis>> {
    vec![
        Arc::new(kafka::leadership::LeadershipAnalysis),
        Arc::new(kafka::request_path::RequestPathAnalysis),
        Arc::new(kafka::consumer_groups::ConsumerGroupsAnalysis),
        Arc::new(changes::ChangesAnalysis),
        Arc::new(traces::TracesAnalysis),
        Arc::new(traces::TraceAnalysis),
    ]
}

/// The result views that every server has, each under the key of its query language.
fn list_built_in_views() -> Vec<Entry> {
    vec![
        Entry::of::<views::code::Code>(ledger::model::result_views::CODE),
        Entry::of::<api::explore::Exploration>(ledger::model::result_views::LOGS),
        Entry::of::<changes::Report>(evidence::query::SCAN),
        Entry::of::<api::tally::Tally>(evidence::query::calculation::TALLY),
        Entry::of::<traces::TracesView>(api::traces::NAME),
    ]
}

/// Lets the analyses that know one kind of system add to the order of events. The scan itself knows none.
async fn add_specialist_answers(
    context: &dyn registry::Context,
    view: &mut ServicesView,
    patterns: &[PatternLead],
    scanned: Window,
) {
    let lines = Box::pin(kafka::answers::list_lines(context, scanned)).await;
    kafka::answers::add_lines(view, &lines, patterns, scanned);
}
