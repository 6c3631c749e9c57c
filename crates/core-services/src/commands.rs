//! The write path, and the commands that need more than the ledger to decide.

mod absence;
mod cited_time;
mod delegations;
pub mod draft;
mod drills;
pub mod execute;
mod replacements;
mod service;
mod watchable;

use crate::access::Access;
use crate::access::source_descriptions::SourceCatalog;
use crate::auth::Auth;
use crate::handle::Handle;
use crate::incidents::IncidentStore;
use crate::traps::Traps;
use sources::Sources;
use sources::clock::Clock;
use std::sync::Arc;
use store::Ledgers;
use store::blobs::BlobStore;

/// Authorizes, decides and saves commands.
#[derive(Clone)]
pub struct Writer {
    pub store: Arc<dyn Ledgers>,
    pub bodies: Arc<dyn BlobStore>,
    pub auth: Handle<Auth>,
    pub sources: Sources,
    pub clock: Clock,
    pub incidents: Handle<IncidentStore>,
    pub catalog: Handle<SourceCatalog>,
    pub access: Handle<Access>,
    pub traps: Handle<Traps>,
}
