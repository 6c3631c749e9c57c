//! The domain model of an investigation: events, authorization ([`may`](may::may)), validation
//! ([`decide`](decide::decide)), the fold ([`apply`](apply::apply)) and views.
//!
//! The crate uses no I/O, clock or randomness, and runs on both the server and wasm32. The ledger
//! is append-only: every correction is a new event, and the fold accepts any events in any order.

pub mod actor;
pub mod agents;
pub mod alert;
pub mod apply;
pub mod assessment;
pub mod calculations;
pub mod command;
mod compat;
pub mod decide;
pub mod episodes;
pub mod event;
pub mod evidence_title;
pub mod history;
pub mod id;
pub mod invitations;
pub mod kafka;
pub mod linked_runs;
pub mod may;
pub mod post_mortem;
pub mod proof;
pub mod publication;
pub mod ratings;
pub mod record;
pub mod refusal;
pub mod resolution;
pub mod result_views;
mod retraction_impact;
pub mod rules;
pub mod search;
pub mod solo;
pub mod stale;
pub mod state;
pub mod steps;
pub mod supply;
pub mod system;
pub mod text;
pub mod timeline;
pub mod transfers;
pub mod trap;
pub mod view;
pub mod webhook;

#[doc(hidden)]
pub use crate::compat::root::*;
