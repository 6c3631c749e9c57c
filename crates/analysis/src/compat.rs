//! The paths of earlier releases, for modules and items that have since moved.

pub use crate::checked_numbers as numbers;
pub use crate::files::readers::{
    election, entries, gc_log, groups, log, request_log, thread_dump, topics,
};
pub use crate::files::{dumps, readers, viewer};
pub use crate::framework::{excerpts, metric_lookup, proofs, registry, selection, views};
pub use crate::log_explorer as explore;
pub use crate::logs::{field_differences as fields, patterns};
pub use crate::metrics::{recovery as course, result_comparison as comparison};
pub use crate::query_diagnosis as diagnosis;
pub use file_readers::FileAnalysis as Analysis;
pub use kafka_analysis::compat::document_chart;
