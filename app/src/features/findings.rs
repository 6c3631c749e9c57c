//! Findings, retractions and contradictions.

pub(crate) mod answer;
pub(crate) mod conflicts;
pub(crate) mod contradictions;
pub(crate) mod details;
pub(crate) mod dialogs;
pub(crate) mod list;
pub(crate) mod meaning;
pub(crate) mod others;
pub(crate) mod quick_form;
pub(crate) mod retractions;
