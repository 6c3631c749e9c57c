//! Hypotheses, their tests and predictions.

pub(crate) mod forms;
pub(crate) mod list;
pub(crate) mod matrix;
pub(crate) mod matrix_scores;
pub(crate) mod page;
pub(crate) mod predictions;
