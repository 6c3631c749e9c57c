//! Authorizes the registered analyses, and gives them access to evidence and sources. The log
//! explorer, calculations, playbooks and the check of numbers are here too.

pub(crate) mod calculations;
mod declared_scope;
pub(crate) mod explained;
mod file_links;
pub mod kafka;
pub(crate) mod leads;
pub(crate) mod numbers;
pub(crate) mod playbooks;
mod requested_scope;
mod service;

use crate::access::Access;
use crate::access::source_descriptions::SourceCatalog;
use crate::analyzer::Analyzer;
use crate::audit::AuditLog;
use crate::commands::Writer;
use crate::files::Files;
use crate::following::AlertFollower;
use crate::handle::Handle;
use crate::incidents::IncidentStore;
use crate::incidents::listing::Summaries;
use crate::queries::Queries;
use crate::requests::zones::Times;
use crate::tasks::Tasks;
use scan::changes::DeclaredScopes;
use sources::Sources;
use std::sync::{Arc, OnceLock};
use store::blobs::BlobStore;

/// Runs analyses and playbooks for a caller.
#[derive(Clone)]
pub struct Analyses {
    pub bodies: Arc<dyn BlobStore>,
    pub sources: Sources,
    pub tasks: Tasks,
    pub summaries: Handle<Summaries>,
    pub times: Handle<Times>,
    pub audit: Handle<AuditLog>,
    pub incidents: Handle<IncidentStore>,
    pub catalog: Handle<SourceCatalog>,
    pub access: Handle<Access>,
    pub writer: Handle<Writer>,
    pub files: Handle<Files>,
    pub analyzer: Handle<Analyzer>,
    pub queries: Handle<Queries>,
    pub follower: Handle<AlertFollower>,
    pub memory: Handle<AnalysesMemory>,
}

#[derive(Default)]
pub struct AnalysesMemory {
    declared_scopes: OnceLock<DeclaredScopes>,
}
