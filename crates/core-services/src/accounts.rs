//! Signs people in, and administers their accounts.

pub(crate) mod administration;
mod audit_page;
mod disabling;
mod service;
pub(crate) mod setup;
pub(crate) mod sign_in;
mod sso;

use crate::access::Access;
use crate::audit::AuditLog;
use crate::auth::Auth;
use crate::handle::Handle;
use crate::incidents::IncidentStore;
use crate::members::Members;
use sources::clock::Clock;
use std::sync::Arc;
use store::Ledgers;
use store::coordination::{Coordination, Lease};

/// Signs people in, and administers their accounts.
#[derive(Clone)]
pub struct Accounts {
    pub store: Arc<dyn Ledgers>,
    pub auth: Handle<Auth>,
    pub clock: Clock,
    pub coordination: Coordination,
    pub public_url: String,
    pub demo: bool,
    pub audit: Handle<AuditLog>,
    pub incidents: Handle<IncidentStore>,
    pub access: Handle<Access>,
    pub members: Handle<Members>,
    pub memory: Handle<AccountsMemory>,
}

#[derive(Default)]
pub struct AccountsMemory {
    /// Keeps this server's setup link valid.
    setup_link: tokio::sync::Mutex<Option<Lease>>,
}
