//! Folds events into the present state ([`apply`]) or a past state ([`history`]).

pub mod apply;
pub mod history;
