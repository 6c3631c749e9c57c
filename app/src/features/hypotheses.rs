//! Hypotheses, their tests and predictions.

mod actions;
pub(crate) mod arguments;
pub(crate) mod conclusion;
pub(crate) mod details;
pub(crate) mod dialogs;
pub(crate) mod matrix;
mod matrix_scores;
pub(crate) mod merging;
pub(crate) mod predictions;
mod rating;
pub(crate) mod related;
mod reopening;
pub(crate) mod state_cause;
mod statement;
pub(crate) mod summary;
pub(crate) mod table;
mod test_results;
mod trigger;
