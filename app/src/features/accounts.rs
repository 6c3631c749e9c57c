//! Signing in and managing accounts.

pub(crate) mod account;
pub(crate) mod join;
pub(crate) mod setup;
pub(crate) mod sign_in;
