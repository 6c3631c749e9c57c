//! Lets analyses and playbooks read the stored evidence of an incident. It sends no query.

pub(crate) mod cache;
pub(crate) mod context;
pub mod playbook_history;
mod playbook_report;
mod playbooks;
mod progress;
pub mod registry;

use crate::access::Access;
use crate::access::source_descriptions::SourceCatalog;
use crate::caches::Caches;
use crate::files::Files;
use crate::handle::Handle;
use crate::incidents::IncidentStore;
use crate::parsing::ParseCache;
use crate::renderer::ChartRenderer;
use crate::requests::zones::Times;
use ::playbooks::{Measurement, Playbook};
use analysis::framework::registry::{Analysis, RegistrationError};
use registry::Registry;
use std::sync::{Arc, OnceLock, PoisonError, RwLock};
use store::blobs::BlobStore;
use store::coordination::Coordination;

/// Knows the analyses and playbooks, and gives them an incident's stored evidence.
#[derive(Clone)]
pub struct Analyzer {
    pub bodies: Arc<dyn BlobStore>,
    pub coordination: Coordination,
    pub renderer: ChartRenderer,
    pub times: Handle<Times>,
    pub incidents: Handle<IncidentStore>,
    pub catalog: Handle<SourceCatalog>,
    pub access: Handle<Access>,
    pub files: Handle<Files>,
    pub memory: Handle<AnalyzerMemory>,
}

pub struct AnalyzerMemory {
    registry: RwLock<Registry>,
    playbooks: OnceLock<Vec<Playbook>>,
    analysis_results: Arc<cache::ResultCache>,
    parsed_blobs: context::ParsedBlobs,
    file_tests: ParseCache<String, bool>,
    checks: ParseCache<(), Measurement>,
}

impl AnalyzerMemory {
    pub fn new(caches: &Caches) -> Self {
        Self {
            registry: RwLock::new(Registry::built_in()),
            playbooks: OnceLock::default(),
            analysis_results: caches.register(cache::ResultCache::default()),
            parsed_blobs: context::create_parsed_blobs(caches),
            // An entry weighs about this many bytes with its key.
            file_tests: ParseCache::with_weigher(caches, 1024 * 1024, |_| 256),
            checks: ParseCache::new(caches),
        }
    }
}

impl Analyzer {
    /// Adds an analysis to the pages, REST and MCP. Call it before building the router.
    pub fn register_analysis(&self, analysis: Arc<dyn Analysis>) -> Result<(), RegistrationError> {
        self.memory.registry.write().unwrap_or_else(PoisonError::into_inner).register(analysis)
    }

    pub fn registry(&self) -> Registry {
        self.memory.registry.read().unwrap_or_else(PoisonError::into_inner).clone()
    }
}
