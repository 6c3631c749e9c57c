//! Computes results from evidence: files, logs, metrics and traces.
//!
//! Each module imports only those above it in this table.
//!
//! | Module | Job |
//! |---|---|
//! | [`input`] | Decodes the bytes of a file into lines and times |
//! | [`logs`] | Parses log records, and finds their patterns and the fields that differ |
//! | [`files`] | Recognizes and reads each format of file. [`analyze`] returns a [`FileAnalysis`] |
//! | [`framework`] | The traits of analyses and result views, and the proofs shown beneath claims |
//! | [`metrics`] | Follows a metric through an incident: episodes, recovery and the effect of an action |
//! | [`calculation`] | Runs SQL over evidence |
//! | [`checked_numbers`] | Checks the numbers in a text against its evidence |
//! | [`query_diagnosis`] | Finds out why a query returned nothing |
//! | [`log_explorer`] | Searches and compares the logs of a source or a file |
//! | `traces` | Compares traces with a baseline, and explains one trace |
//! | [`changes`] | "What changed": ranks what differs from a baseline |
//! | [`kafka`] | Analyzes leadership, the request path and consumer groups |
//! | [`playbooks`] | Checks for the signs of known failures |
//!
//! This file lists the built-in analyses and result views, so that `framework` imports none of them.

pub mod calculation;
pub mod changes;
pub mod checked_numbers;
mod compat;
pub mod files;
pub mod framework;
pub mod input;
pub mod kafka;
pub mod log_explorer;
pub mod logs;
pub mod metrics;
pub mod playbooks;
pub mod query_diagnosis;
mod traces;

#[doc(hidden)]
pub use crate::compat::modules::root::*;
#[doc(hidden)]
pub use compat::*;
pub use files::histogram::Histogram;
pub use files::readers::{Reader, UnknownFileKind, analyze, analyze_as};
pub use files::report::{FileAnalysis, Report, Section, SectionContent};
pub use input::{FileKind, InputReport, Options};
pub use kafka::leadership::build_document_chart;

use framework::views::Entry;
use std::sync::Arc;

/// The analyses that every server has.
fn list_built_in() -> Vec<Arc<dyn framework::registry::Analysis>> {
    vec![
        Arc::new(kafka::leadership::LeadershipAnalysis),
        Arc::new(kafka::request_path::RequestPathAnalysis),
        Arc::new(kafka::consumer_groups::ConsumerGroupsAnalysis),
        Arc::new(changes::ChangesAnalysis { specialist: &kafka::answers::KafkaSpecialist }),
        Arc::new(traces::TracesAnalysis),
        Arc::new(traces::TraceAnalysis),
    ]
}

/// The result views that every server has, each under the key of its query language.
fn list_built_in_views() -> Vec<Entry> {
    vec![
        Entry::of::<framework::views::code::Code>(ledger::model::result_views::CODE),
        Entry::of::<api::explore::Exploration>(ledger::model::result_views::LOGS),
        Entry::of::<changes::Report>(evidence::query::SCAN),
        Entry::of::<api::tally::Tally>(evidence::query::calculation::TALLY),
        Entry::of::<traces::TracesView>(api::traces::NAME),
    ]
}

/// Notes in a scope where Kafka runs.
fn add_specialist_contents(surveyor: &mut changes::Surveyor<'_>) {
    let cluster = kafka::scope::find_cluster(surveyor);
    if let Some(cluster) = &cluster {
        surveyor.add_system(&cluster.parts);
    }
    surveyor.scope.contents.get_or_insert_default().kafka = cluster;
}
