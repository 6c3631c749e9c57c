//! Playbooks describe known failures: how to detect them, and what to ask and try next.
//!
//! A check compares a measurement with a threshold. A playbook can be suggested, but it never
//! concludes anything. The built-in ones are data, in `crates/playbooks/catalog/`.
//!
//! Start at [`Playbook`], and then at [`assess()`]. This crate may import `file-readers`,
//! `analysis-base` and `kafka-analysis`.

mod assess;
mod definition;
mod evaluate;
mod files;
mod library;
mod logs;
mod plan;
mod query;
mod rules;
mod subject;
mod version;

pub use assess::{Assessment, UploadedFile, assess};
pub use definition::{
    Check, FileMeasure, Hypothesis, InvalidPlaybook, Playbook, Question, StreamRole, Test,
    Threshold,
};
pub use evaluate::{Evaluation, Measurement, Status, measure_query};
pub use files::AnalyzedFile;
pub use library::{built_in, load_file, load_folder};
pub use logs::{LogIndex, choose_log_scope, plan_log_searches};
pub use plan::{PlannedCheck, plan_check_queries};
pub use query::{CheckQuery, metric_pattern};
pub use rules::alerting_rules;

#[cfg(test)]
mod tests;
