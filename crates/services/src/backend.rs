//! The headers of a request, and the incident as its caller sees it.

use http::{HeaderMap, header};
use ledger::model::actor::Names;
use ledger::model::state::State;
use service_types::records::Frame;
use std::sync::Arc;

/// Empty if the header is missing or is not text.
pub fn find_user_agent(headers: &HeaderMap) -> &str {
    headers.get(header::USER_AGENT).and_then(|value| value.to_str().ok()).unwrap_or_default()
}

/// An incident at one sequence number, loaded for an authorized reader.
#[derive(Clone)]
pub struct IncidentSnapshot {
    pub frame: Frame,
    /// The state at the requested time.
    pub state: Arc<State>,
    /// The current state, regardless of the requested time.
    pub now: Arc<State>,
    pub names: Arc<Names>,
}
