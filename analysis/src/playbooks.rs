//! Playbooks describe known failures: how to detect them, and what to ask and try next.
//!
//! A check compares a measurement with a threshold. A playbook can be suggested, but it never
//! concludes anything.

mod definition;
mod evaluate;
mod files;
mod library;
mod query;
mod rules;

pub use definition::{
    Check, FileMeasure, Hypothesis, InvalidPlaybook, Playbook, Question, StreamRole, Test,
    Threshold,
};
pub use evaluate::{Evaluation, Status, evaluate_query};
pub use files::{AnalyzedFile, evaluate_files};
pub use library::{built_in, load_file, load_folder};
pub use query::{CheckQuery, metric_pattern};
pub use rules::alerting_rules;

#[cfg(test)]
mod tests;
