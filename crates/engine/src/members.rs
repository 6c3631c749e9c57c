//! Lets people and agents into an incident: invite links, the roster, tokens and credentials.

use crate::access::Access;
use crate::access::auth::Auth;
use crate::audit::AuditLog;
use crate::commands::Writer;
use crate::handle::Handle;
use crate::incidents::IncidentStore;
use sources::Sources;
use sources::clock::Clock;
use std::sync::Arc;
use store::Ledgers;

pub(crate) mod alert_tokens;
pub(crate) mod credentials;
pub(crate) mod links;
pub(crate) mod roster;
pub(crate) mod seats;
mod service;
pub(crate) mod stream_moves;
pub(crate) mod tokens;

/// Admits people and agents, and ends their access.
#[derive(Clone)]
pub struct Members {
    pub store: Arc<dyn Ledgers>,
    pub auth: Handle<Auth>,
    pub sources: Sources,
    pub clock: Clock,
    pub public_url: String,
    pub is_server: bool,
    pub audit: Handle<AuditLog>,
    pub incidents: Handle<IncidentStore>,
    pub access: Handle<Access>,
    pub writer: Handle<Writer>,
}
