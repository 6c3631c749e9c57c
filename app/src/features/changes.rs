//! The What changed page: the leads that scans of metrics and logs have found.

mod answer;
mod axis;
mod calls;
mod commits;
mod events;
mod form;
mod logs;
mod metrics;
pub(crate) mod page;
mod row;
mod services;
mod status;
