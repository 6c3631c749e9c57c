//! The What changed page: the leads that scans of metrics, logs and traces have found.
//!
//! The parts that it shares with the overview are in `markup::changes`.

mod actions;
mod commits;
mod cursor;
mod events;
mod form;
mod order;
pub(crate) mod page;
pub(crate) mod review;
mod scene;
mod scope;
mod status;
mod table;
mod toggle;
