//! Runs queries at their sources, compares and diagnoses their results, and sends the log explorer's requests.

pub mod admission;
mod code;
pub mod comparison;
pub(crate) mod completion;
mod descriptions;
pub(crate) mod diagnosis;
pub(crate) mod explore;
pub(crate) mod feeds;
pub(crate) mod paste;
pub mod peek;
pub(crate) mod restrictions;
pub mod runs;
mod scan;
pub mod scope;
mod service;
pub mod shared_reading;
mod stream_source;
pub mod targets;
mod tool_form;
pub mod views;

use crate::access::Access;
use crate::access::source_descriptions::SourceCatalog;
use crate::analyzer::Analyzer;
use crate::caches::Caches;
use crate::commands::Writer;
use crate::files::{Corrections, Files};
use crate::handle::Handle;
use crate::incidents::IncidentStore;
use crate::incidents::open_runs::Runs;
use crate::parsing::ParseCache;
use crate::requests::zones::Times;
use crate::results::Results;
use crate::tasks::Tasks;
use crate::traps::Traps;
use ::scan::changes::CustomEntries;
use evidence::time::Window;
use service_types::explore::Exploration;
use sources::Sources;
use sources::clock::Clock;
use std::sync::{Arc, OnceLock};
use store::Ledgers;
use store::blobs::BlobStore;
use store::coordination::Coordination;

/// Records queries, sends them and stores their responses.
#[derive(Clone)]
pub struct Queries {
    pub store: Arc<dyn Ledgers>,
    pub bodies: Arc<dyn BlobStore>,
    pub sources: Sources,
    pub clock: Clock,
    pub tasks: Tasks,
    pub coordination: Coordination,
    pub runs: Handle<Runs>,
    pub custom_entries: Arc<OnceLock<CustomEntries>>,
    pub times: Handle<Times>,
    pub incidents: Handle<IncidentStore>,
    pub catalog: Handle<SourceCatalog>,
    pub access: Handle<Access>,
    pub traps: Handle<Traps>,
    pub writer: Handle<Writer>,
    pub files: Handle<Files>,
    pub results: Handle<Results>,
    pub analyzer: Handle<Analyzer>,
    pub memory: Handle<QueriesMemory>,
}

pub struct QueriesMemory {
    file_spans: ParseCache<Corrections, Window>,
    explorations: ParseCache<(Corrections, String), Exploration>,
}

impl QueriesMemory {
    pub fn new(caches: &Caches) -> Self {
        Self { file_spans: ParseCache::new(caches), explorations: ParseCache::new(caches) }
    }
}
