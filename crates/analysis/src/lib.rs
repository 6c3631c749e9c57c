//! What every analysis builds on: its traits, and the choice of a claim's proof.
//!
//! Code belongs here if several detectors, or the services' own queries, need it. Start at
//! [`framework::registry::Analysis`].
//!
//! Each module imports only those above it in this table, and the crate `file-readers`.
//!
//! | Module | Job |
//! |---|---|
//! | [`framework`] | The traits of analyses and result views, and the proofs shown beneath claims |
//! | [`query_diagnosis`] | Finds out why a query returned nothing |

pub mod framework;
pub mod query_diagnosis;
