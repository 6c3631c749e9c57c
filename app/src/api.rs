//! Server functions: the endpoints that pages and forms call.
//!
//! Each is a public HTTP endpoint under `/rpc` that parses its arguments and calls the backend,
//! which authorizes and validates.

pub mod account;
pub mod actions;
pub mod admin;
pub(crate) mod alert_tokens;
pub(crate) mod alerts;
pub(crate) mod analyses;
#[cfg(feature = "ssr")]
mod answer;
pub(crate) mod brief;
pub(crate) mod calculations;
pub(crate) mod changes;
pub mod charts;
pub(crate) mod check_defaults;
pub mod codec;
pub mod consumer_groups;
#[cfg(feature = "ssr")]
mod corrected_time;
pub(crate) mod credentials;
pub(crate) mod detected_changes;
pub mod document;
pub(crate) mod explore;
pub(crate) mod figures;
pub mod files;
pub mod hypotheses;
pub(crate) mod impact;
pub mod incident;
pub(crate) mod interpretation;
pub(crate) mod kafka_readings;
pub mod leadership;
pub(crate) mod numbers;
pub mod overview;
pub mod paste;
pub mod people;
pub mod playbooks;
pub mod post_mortem;
pub(crate) mod proof_views;
pub mod proofs;
pub mod queue_map;
pub mod read;
pub(crate) mod recipient;
pub mod redaction;
pub(crate) mod related;
pub(crate) mod report_editor;
#[cfg(feature = "ssr")]
pub(crate) mod request;
pub(crate) mod resolution;
pub mod restrictions;
pub(crate) mod results;
pub(crate) mod retractions;
pub(crate) mod room;
pub(crate) mod root_cause;
pub(crate) mod scope;
pub(crate) mod steps;
pub(crate) mod streams;
pub(crate) mod tally;
pub(crate) mod team;
pub mod timeline;
pub(crate) mod tools;
pub mod traps;
pub mod upload;
pub mod write;

/// Forms and pastes above this are refused; files come by the upload route, which has its own
/// limit.
pub const FORM_BYTES: usize = 2 * 1024 * 1024;

/// Loads an incident for the user of the current request.
#[cfg(feature = "ssr")]
pub(crate) async fn load_snapshot(
    slug: &ledger::id::Slug,
    at: Option<evidence::time::Micros>,
) -> Result<services::backend::IncidentSnapshot, service_types::error::ApiError> {
    let (backend, session) = request::request_context().await?;
    backend.incidents.load_snapshot(&session, slug, at).await
}
