//! The data of an incident. A [`command`] asks for a change, an [`event`] says what happened, and a
//! [`record`] stores that event. The events add up to the [`state`].

pub mod entry;
pub mod system_event;
pub mod webhook;
pub mod trap;
pub mod transfers;
pub mod state;
pub mod search;
pub mod result_views;
pub mod refusal;
pub mod record;
pub mod publication;
pub mod linked_runs;
pub mod event;
pub mod command;
pub mod calculations;
pub mod actor;

