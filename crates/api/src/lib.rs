//! The contract between the engine and its clients: request and response types, errors and the
//! service traits.

#[cfg(feature = "backend")]
pub mod actions;
#[cfg(feature = "backend")]
pub mod administration;
pub mod alerts;
pub mod analyses;
pub mod audit;
#[cfg(feature = "backend")]
pub mod backend;
#[cfg(feature = "backend")]
pub mod batch;
pub mod calculations;
pub mod changes;
pub mod charts;
mod compat;
pub mod consumer_groups;
pub mod error;
pub mod explore;
pub mod files;
#[cfg(feature = "backend")]
pub mod meaning;
pub mod metrics;
pub mod numbers;
pub mod plan;
pub mod playbooks;
pub mod records;
pub mod restrictions;
pub mod results;
#[cfg(feature = "backend")]
pub mod services;
pub mod sign_in;
pub mod storage;
pub mod thread_dumps;
pub mod traces;
pub mod traps;
