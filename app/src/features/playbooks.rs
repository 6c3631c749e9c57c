//! Checks for known failures.

mod card;
pub(crate) mod page;
