//! Findings, retractions and contradictions.

pub(crate) mod contradictions;
pub(crate) mod forms;
pub(crate) mod list;
pub(crate) mod quick_form;
pub(crate) mod retract;
pub(crate) mod retractions;
