//! The domain model of an investigation: events, authorization ([`may`](may::may)), validation
//! ([`decide`](decide::decide)), the fold ([`apply`](apply::apply)) and views.
//!
//! The crate uses no I/O, clock or randomness, and runs on both the server and wasm32. The ledger
//! is append-only: every correction is a new event, and the fold accepts any events in any order.

pub mod actor;
pub mod apply;
pub mod command;
mod compat;
pub mod decide;
pub mod docs;
pub mod event;
mod falls;
pub mod history;
pub mod house;
pub mod id;
pub mod may;
pub mod post_mortem;
pub mod ratings;
pub mod record;
pub mod refusal;
pub mod rules;
pub mod state;
pub mod text;
pub mod timeline;
pub mod view;
