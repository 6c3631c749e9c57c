//! Stores, analyzes and imports uploaded files and pasted text.

mod dump_series;
mod duplicates;
pub(crate) mod entries;
pub mod images;
pub mod preview;
mod report;
mod service;
pub(crate) mod text;
pub mod upload;
mod withholding;

pub use dump_series::list_dump_drafts;

use crate::access::Access;
use crate::audit::AuditLog;
use crate::auth::Auth;
use crate::caches::Caches;
use crate::commands::Writer;
use crate::handle::Handle;
use crate::incidents::IncidentStore;
use crate::parsing::{LimitedBlob, ParseCache, scan_blob};
use crate::requests::zones::{self, Times};
use analysis::framework::selection::captured_at;
use evidence::logs::entries::Entries;
use evidence::time::{Micros, read_zone};
use file_readers::files::readers::{analyze_capture, list_entries};
use file_readers::files::viewer::FileLayout;
use file_readers::{FileAnalysis, Options};
use futures::future::BoxFuture;
use futures::stream::BoxStream;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::event::Material;
use ledger::model::state::{Evidence, EvidenceKind, State};
use ledger::subjects::evidence::FileCorrections;
use service_types::error::ApiError;
use sources::Sources;
use sources::clock::Clock;
use std::io;
use std::sync::{Arc, OnceLock};
use store::Ledgers;
use store::blobs::BlobStore;
use store::coordination::Coordination;

pub type ByteStream = BoxStream<'static, io::Result<Vec<u8>>>;

/// What a user has set for a file. Each part may be empty.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Corrections {
    kind: String,
    pub zone: String,
    captured_at: Option<Micros>,
}

impl Corrections {
    pub fn find(state: &State, id: EvidenceId) -> Self {
        let FileCorrections { kind, zone, .. } = state.file_corrections(id);
        Self {
            kind,
            zone,
            captured_at: state.evidence.get(&id).and_then(|record| captured_at(state, record)),
        }
    }
}

/// Evidence with a stored body that is neither a query result nor an image.
pub struct StoredFile<'a> {
    pub record: &'a Evidence,
    pub title: &'a str,
    /// Empty for pasted text.
    pub name: &'a str,
    pub blob: LimitedBlob<'a>,
}

impl<'a> StoredFile<'a> {
    /// `Missing` for other evidence, and after a redaction.
    pub fn find(state: &'a State, id: EvidenceId) -> Result<Self, ApiError> {
        let record = state.evidence.get(&id).ok_or(ApiError::Missing)?;
        let EvidenceKind::Material { title, material, raw: Some(_) } = &record.what else {
            return Err(ApiError::Missing);
        };
        if matches!(material, Material::Picture { .. }) {
            return Err(ApiError::Missing);
        }
        let blob = LimitedBlob::find(state, id).ok_or(ApiError::Missing)?;
        let name = if let Material::File { name } = material { name.as_str() } else { "" };
        Ok(Self { record, title, name, blob })
    }

    /// Returns a function that finds, in the file's text, the entries that only its reader knows.
    pub(crate) fn prepare_listing(
        &self,
        state: &State,
    ) -> impl FnOnce(&[u8]) -> Option<Entries> + use<> {
        let Corrections { kind, captured_at, .. } = Corrections::find(state, self.record.id);
        let options = self.build_options(state);
        let captured_at = captured_at.unwrap_or(options.recorded_at);
        move |text: &[u8]| list_entries(kind.parse().ok(), text, &options, captured_at)
    }

    pub fn build_options(&self, state: &State) -> Options {
        let zone = Corrections::find(state, self.record.id).zone;
        let recorded_at = self.record.recorded.at;
        Options {
            name: format!("{} {}", self.title, self.name),
            recorded_at,
            zone: read_zone(&zone, |name| zones::zone(name, recorded_at))
                .filter(|_| !zone.is_empty()),
        }
    }
}

/// Stores, analyzes and imports files.
#[derive(Clone)]
pub struct Files {
    pub store: Arc<dyn Ledgers>,
    pub bodies: Arc<dyn BlobStore>,
    pub auth: Handle<Auth>,
    pub sources: Sources,
    pub clock: Clock,
    pub coordination: Coordination,
    pub public_url: String,
    pub times: Handle<Times>,
    pub audit: Handle<AuditLog>,
    pub incidents: Handle<IncidentStore>,
    pub access: Handle<Access>,
    pub writer: Handle<Writer>,
    pub memory: Handle<FilesMemory>,
}

pub struct FilesMemory {
    max_file_mib: OnceLock<u32>,
    analyses: ParseCache<Corrections, Arc<FileAnalysis>>,
    file_layouts: ParseCache<Corrections, FileLayout>,
    hash_indexes: duplicates::HashIndexes,
}

impl FilesMemory {
    pub fn new(caches: &Caches) -> Self {
        Self {
            max_file_mib: OnceLock::default(),
            analyses: ParseCache::new(caches),
            file_layouts: text::build_layout_cache(caches),
            hash_indexes: duplicates::build_cache(caches),
        }
    }
}

impl Files {
    /// Analyzes a file or pasted text; `Missing` for any other evidence.
    pub fn analyze_file<'a>(
        &'a self,
        ledger: &'a LedgerId,
        state: &'a State,
        id: EvidenceId,
    ) -> BoxFuture<'a, Result<Arc<FileAnalysis>, ApiError>> {
        Box::pin(async move {
            let file = StoredFile::find(state, id)?;
            let corrections = Corrections::find(state, id);
            let reader = corrections.kind.parse().ok();
            let captured_at = corrections.captured_at.unwrap_or(file.record.recorded.at);
            let parse = async {
                let options = file.build_options(state);
                scan_blob(self.bodies.as_ref(), ledger, file.blob, move |blob| {
                    analyze_capture(reader, blob, &options, captured_at).map(Arc::new)
                })
                .await
            };
            self.memory.analyses.get_or_parse(ledger, state, id, corrections, parse).await
        })
    }

    /// Analyzes every readable file and pasted text that is not retracted, oldest first.
    pub async fn analyze_files(
        &self,
        ledger: &LedgerId,
        state: &State,
    ) -> Vec<(EvidenceId, Arc<FileAnalysis>)> {
        let mut analyses = Vec::new();
        for &id in state.evidence.keys() {
            if !state.is_retracted(id)
                && let Ok(analysis) = self.analyze_file(ledger, state, id).await
            {
                analyses.push((id, analysis));
            }
        }
        analyses
    }
}
