//! The data of an incident. A [`command`] asks for a change, and an [`event`] says what happened.
//! The events add up to the [`state`].

pub mod actor;
pub mod authoring;
pub mod calculations;
pub mod command;
pub mod drill;
pub mod entry;
pub mod event;
pub mod linked_runs;
pub(crate) mod proof_view;
pub mod publication;
pub mod redacted;
pub mod refusal;
pub mod result_views;
pub mod search;
pub mod simulated;
pub mod state;
pub mod step;
pub mod synopsis;
pub mod system_event;
pub mod transfers;
pub mod trap;
pub mod webhook;
pub mod wording;
