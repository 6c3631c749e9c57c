//! Findings, retractions and contradictions.

pub(crate) mod conflicts;
pub(crate) mod contradictions;
pub(crate) mod details;
pub(crate) mod dialogs;
pub(crate) mod form;
pub(crate) mod list;
pub(crate) mod meaning;
pub(crate) mod others;
pub(crate) mod quick_form;
mod resting;
pub(crate) mod retractions;
pub(crate) mod test_result;
mod verdict;
