//! Gives analyses the evidence of an incident.

use super::Analyzer;
use crate::caches::Caches;
use crate::failed;
use crate::parsing::{
    LargeShare, ParseCache, StoredEvidence, has_read_all, hold_memory, parse_evidence,
    parse_response, require_reads,
};
use analysis::framework::registry::{
    BlobContent, Builder, Context, Erased, EvidenceStore, FileTest, Parser, PlaybookMatch, Scanner,
    Shared, SharedParser, Work,
};
use async_trait::async_trait;
use charts::{DrawnLeadership, LeadershipChart, LeadershipLayout};
use evidence::time::{Micros, TimeContext};
use ledger::id::{EvidenceId, LedgerId, StreamKey};
use ledger::model::state::State;
use service_types::error::ApiError;
use services::caller::Session;
use sources::memory::MAX_ORDINARY_BODY_BYTES;
use std::sync::Arc;

/// Fits the three samples of lines that one search for patterns reads again and again.
const PARSED_BLOBS_BYTES: u64 = 32 * 1024 * 1024;

/// The values of [`EvidenceStore::parse_shared`] by name, with their sizes.
pub(crate) type ParsedBlobs = ParseCache<String, (Shared, usize)>;

pub(crate) fn create_parsed_blobs(caches: &Caches) -> ParsedBlobs {
    ParsedBlobs::with_weigher(caches, PARSED_BLOBS_BYTES, |(_, bytes)| {
        u32::try_from(*bytes).unwrap_or(u32::MAX)
    })
}

pub struct IncidentContext<'a> {
    service: &'a Analyzer,
    stored: StoredEvidence<'a>,
    /// The cache's generation before any evidence was read; `None` if the cache must not be used.
    generation: Option<u64>,
    times: TimeContext,
}

impl Analyzer {
    pub fn open_context<'a>(
        &'a self,
        ledger: &'a LedgerId,
        state: &'a State,
    ) -> IncidentContext<'a> {
        let stored = StoredEvidence { blobs: self.bodies.as_ref(), ledger, state };
        let times = self.times.utc_query_times(state);
        IncidentContext {
            service: self,
            stored,
            generation: Some(self.memory.analysis_results.generation()),
            times,
        }
    }
}

impl IncidentContext<'_> {
    /// For a state that differs from the incident's at its sequence number.
    pub fn uncached(self) -> Self {
        Self { generation: None, ..self }
    }

    /// Lets times be given in the session's zone.
    pub fn in_zone_of(self, session: &Session) -> Self {
        Self { times: self.service.times.query_times(session, self.stored.state), ..self }
    }
}

#[async_trait]
impl EvidenceStore for IncidentContext<'_> {
    fn state(&self) -> &State {
        self.stored.state
    }

    async fn parse_erased(&self, id: EvidenceId, parse: Parser) -> Result<Erased, ApiError> {
        self.stored.parse_erased(id, parse).await
    }

    async fn scan_erased(&self, id: EvidenceId, scan: Scanner) -> Result<Erased, ApiError> {
        self.stored.scan_erased(id, scan).await
    }

    async fn parse_shared(
        &self,
        id: EvidenceId,
        name: &'static str,
        parse: SharedParser,
    ) -> Result<Shared, ApiError> {
        let StoredEvidence { ledger, state, .. } = self.stored;
        let size_bytes = state.find_blob(id).ok_or(ApiError::Missing)?.size_bytes;
        // A large body bypasses the cache, so that its parsed form stays within the caller's memory
        // reservation.
        if size_bytes > MAX_ORDINARY_BODY_BYTES {
            return self.stored.parse_shared(id, name, parse).await;
        }
        let run = parse_evidence(self.stored.blobs, ledger, state, id, move |record, bytes| {
            parse(BlobContent::new(record, bytes, parse_response))
        });
        Ok(self
            .service
            .memory
            .parsed_blobs
            .get_or_parse(ledger, state, id, name.to_owned(), run)
            .await?
            .0)
    }

    async fn test_file(&self, id: EvidenceId, name: &'static str, test: FileTest) -> bool {
        let StoredEvidence { blobs, ledger, state } = self.stored;
        let run = parse_evidence(blobs, ledger, state, id, move |_, text| Some(test(text)));
        self.service
            .memory
            .file_tests
            .get_or_parse(ledger, state, id, name.to_owned(), run)
            .await
            .unwrap_or(false)
    }

    async fn compute_erased(&self, work: Work) -> Result<Erased, ApiError> {
        self.stored.compute_erased(work).await
    }
}

#[async_trait]
impl Context for IncidentContext<'_> {
    fn evidence(&self) -> &dyn EvidenceStore {
        self
    }

    fn now(&self) -> Micros {
        self.service.times.query_now(self.stored.state)
    }

    fn times(&self) -> &TimeContext {
        &self.times
    }

    async fn analyze_file(
        &self,
        id: EvidenceId,
    ) -> Result<Arc<file_readers::FileAnalysis>, ApiError> {
        self.service.files.analyze_file(self.stored.ledger, self.stored.state, id).await
    }

    async fn analyze_files(&self) -> Vec<(EvidenceId, Arc<file_readers::FileAnalysis>)> {
        self.service.files.analyze_files(self.stored.ledger, self.stored.state).await
    }

    async fn read_progress(&self, scan: EvidenceId) -> Option<String> {
        self.service.read_progress(self.stored.ledger, scan).await
    }

    async fn list_playbook_matches(&self, check: EvidenceId) -> Vec<PlaybookMatch> {
        let StoredEvidence { ledger, state, .. } = self.stored;
        self.service.list_playbook_matches(ledger, state, check).await.unwrap_or_default()
    }

    fn find_code_stream(&self, service: &str) -> Option<StreamKey> {
        let with_code = self.stored.state.streams.iter().filter_map(|stream| {
            let source = stream.source.as_ref()?;
            self.service
                .catalog
                .find_source(source)
                .ok()?
                .descriptor()
                .has_code()
                .then_some((stream, source))
        });
        let (stream, _) = with_code.min_by_key(|(_, source)| !source.contains(service))?;
        Some(stream.key.clone())
    }

    async fn draw_leadership(
        &self,
        chart: &LeadershipChart,
        layout: LeadershipLayout,
    ) -> Result<DrawnLeadership, ApiError> {
        self.service.renderer.draw_leadership(chart, layout).await.map_err(failed)
    }

    fn remember(&self, key: String, value: Shared) {
        let key = (self.stored.ledger.clone(), self.stored.state.seq, key);
        if let (Some(generation), true) = (self.generation, has_read_all()) {
            self.service.memory.analysis_results.insert(generation, key, value);
        }
    }

    async fn recall(&self, key: String, seq: u64, build: Builder) -> Result<Shared, ApiError> {
        let StoredEvidence { ledger, state, .. } = self.stored;
        if seq > state.seq {
            return Err(ApiError::Missing);
        }
        if self.generation.is_none() {
            return build(&self.stored).await;
        }
        let slot = self.service.memory.analysis_results.slot((ledger.clone(), seq, key));
        // Large work does not wait for another task's build, which may be waiting for it.
        if LargeShare::find().is_some() && !slot.initialized() {
            return Ok(self.build_at(seq, build).await?.value);
        }
        let built = slot.get_or_try_init(|| async {
            match self.build_at(seq, build).await {
                Ok(Built { value, is_complete: true }) => Ok(value),
                uncached => Err(uncached.map(|built| built.value)),
            }
        });
        built.await.cloned().or_else(|uncached| uncached)
    }
}

struct Built {
    value: Shared,
    /// Whether all its evidence could be read.
    is_complete: bool,
}

impl IncidentContext<'_> {
    async fn build_at(&self, seq: u64, build: Builder) -> Result<Built, ApiError> {
        let StoredEvidence { blobs, ledger, state } = self.stored;
        let earlier = if seq < state.seq {
            Some(self.service.incidents.state_after(ledger, seq).await?)
        } else {
            None
        };
        let stored = StoredEvidence { blobs, ledger, state: earlier.as_ref().unwrap_or(state) };
        require_reads(async {
            let value = hold_memory(build(&stored)).await?;
            Ok(Built { value, is_complete: has_read_all() })
        })
        .await
    }
}
