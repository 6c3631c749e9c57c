//! The write path, and the commands that need more than the ledger to decide.

mod absence;
mod cited_time;
mod delegations;
pub(crate) mod deletion;
mod drills;
pub(crate) mod entries;
pub(crate) mod execute;
mod replacements;
pub(crate) mod upload;
