//! Lets people and agents into an incident: invite links, the roster, tokens and credentials.

pub(crate) mod alert_tokens;
pub(crate) mod credentials;
mod guest_access;
pub(crate) mod links;
pub(crate) mod roster;
pub mod seats;
mod service;
pub mod stream_moves;
pub mod tokens;

use crate::access::Access;
use crate::audit::AuditLog;
use crate::auth::Auth;
use crate::commands::Writer;
use crate::handle::Handle;
use crate::incidents::IncidentStore;
use sources::Sources;
use sources::clock::Clock;
use std::sync::Arc;
use store::Ledgers;

/// Admits people and agents, and ends their access.
#[derive(Clone)]
pub struct Members {
    pub store: Arc<dyn Ledgers>,
    pub auth: Handle<Auth>,
    pub sources: Sources,
    pub clock: Clock,
    pub public_url: String,
    /// `false` for the command line, which may work beside a running server.
    pub is_server: bool,
    pub audit: Handle<AuditLog>,
    pub incidents: Handle<IncidentStore>,
    pub access: Handle<Access>,
    pub writer: Handle<Writer>,
}
