//! An incident's members: roles, handover, invitations and agents.

pub(crate) mod connection;
pub(crate) mod dialogs;
mod handover;
pub(crate) mod invitations;
mod owners;
pub(crate) mod page;
mod roster;
pub(crate) mod secret;
mod takeover;
pub(crate) mod tokens;
mod visibility;
pub(crate) mod welcome;
