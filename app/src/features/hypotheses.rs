//! Hypotheses, their tests and predictions.

pub(crate) mod conclusion;
pub(crate) mod dialogs;
pub(crate) mod list;
pub(crate) mod matrix;
mod matrix_scores;
pub(crate) mod predictions;
mod rating;
pub(crate) mod related;
mod reopening;
pub(crate) mod state_cause;
pub(crate) mod summary;
mod test_results;
mod trigger;
