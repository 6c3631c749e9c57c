//! What every analysis builds on: its traits, and the shared ways to read metrics and logs.
//!
//! Code belongs here if several detectors, or the engine's own queries, need it. Start at
//! [`framework::registry::Analysis`].
//!
//! Each module imports only those above it in this table, and the crate `file-readers`.
//!
//! | Module | Job |
//! |---|---|
//! | [`framework`] | The traits of analyses and result views, and the proofs shown beneath claims |
//! | [`metrics`] | Follows a metric through an incident: episodes, recovery and the effect of an action |
//! | [`query_diagnosis`] | Finds out why a query returned nothing |
//! | [`log_explorer`] | Searches and compares the logs of a source or a file |
//!
//! The log explorer must stay beside the trait `ResultView`, which it implements for a type of `api`.

pub mod framework;
pub mod log_explorer;
pub mod metrics;
pub mod query_diagnosis;
