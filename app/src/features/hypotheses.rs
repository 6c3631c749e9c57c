//! Hypotheses, their tests and predictions.

mod actions;
pub(crate) mod arguments;
pub(crate) mod cause_field;
pub(crate) mod conclusion;
pub(crate) mod details;
pub(crate) mod dialogs;
pub(crate) mod merging;
pub(crate) mod predictions;
pub(crate) mod related;
mod reopening;
mod statement;
pub(crate) mod summary;
pub(crate) mod table;
mod test_results;
mod trigger;
