//! Signing in and managing accounts.

mod access;
pub(crate) mod account;
mod agent;
pub(crate) mod alertmanager;
pub(crate) mod join;
pub(crate) mod setup;
pub(crate) mod sign_in;
