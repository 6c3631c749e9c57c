//! Runs the registered analyses and playbooks for a caller. The Kafka pages, calculations and the check of
//! numbers are here too.

pub mod calculations;
pub(crate) mod declared_scope;
pub(crate) mod explained;
mod file_links;
pub mod kafka;
pub(crate) mod leads;
pub(crate) mod numbers;
pub(crate) mod playbooks;
mod requested_scope;
mod service;

use crate::following::AlertFollower;
use core_services::access::Access;
use core_services::access::source_descriptions::SourceCatalog;
use core_services::analyzer::Analyzer;
use core_services::audit::AuditLog;
use core_services::commands::Writer;
use core_services::files::Files;
use core_services::handle::Handle;
use core_services::incidents::IncidentStore;
use core_services::incidents::listing::Summaries;
use core_services::queries::Queries;
use core_services::requests::zones::Times;
use core_services::tasks::Tasks;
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
