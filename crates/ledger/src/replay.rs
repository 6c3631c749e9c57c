//! Folds events into the present state ([`apply`]), a past state ([`history`]), or the [`ratings`]
//! that are kept outside the state.

pub mod apply;
pub mod history;
pub mod ratings;
