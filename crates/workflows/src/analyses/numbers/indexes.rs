//! Builds and caches the index of each piece of evidence.

use super::Checker;
use super::analyses::Settings;
use super::points::{self, ResultCache};
use core_services::caches::Caches;
use core_services::files::{Corrections, StoredFile};
use core_services::parsing::replies::Parsable;
use core_services::parsing::{
    LimitedBlob, ParseCache, StoredEvidence, parse_blob, parse_measurement, scan_blob,
};
use core_services::result_views::{self, View};
use evidence::query::{MetricDescription, QuerySpec, promql};
use ledger::id::EvidenceId;
use ledger::model::state::{Evidence, State};
use numbers::checked_numbers::{Index, Typed};
use service_types::error::ApiError;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Holds the indexes of two texts at their limit.
const CACHE_BYTES: u64 = 64 * 1024 * 1024;
/// Once the indexes for a text reach this size, about a million values, no more are loaded.
const MAX_INDEX_BYTES: usize = 32 * 1024 * 1024;
/// The limit on the evidence that is read to build the indexes for one text.
const MAX_CITED_BYTES: u64 = 256 * 1024 * 1024;

/// What the indexes depend on, besides the body of one piece of evidence.
#[derive(PartialEq, Eq, Hash)]
pub(super) enum Input {
    File(Corrections),
    /// The number of supporting requests that have been answered.
    Response(usize),
    /// The results of analyses depend on all that they may read.
    Analyses {
        cited: Vec<EvidenceId>,
        analyzed: Vec<(EvidenceId, Corrections)>,
        settings: Settings,
    },
}

pub(crate) struct IndexCache {
    indexes: ParseCache<Input, Vec<Arc<Index>>>,
    /// What searching them gave for each text of a post-mortem.
    pub(super) results: ResultCache,
}

impl IndexCache {
    pub fn new(caches: &Caches) -> Self {
        let indexes = ParseCache::with_weigher(caches, CACHE_BYTES, |indexes: &Vec<Arc<Index>>| {
            let bytes = indexes.iter().map(|index| index.size_bytes()).sum::<usize>();
            u32::try_from(bytes + size_of::<Index>()).unwrap_or(u32::MAX)
        });
        Self { indexes, results: points::build_cache(caches) }
    }
}

impl Checker<'_> {
    pub(super) async fn get_or_build(
        self,
        id: EvidenceId,
        input: Input,
        build: impl Future<Output = Result<Vec<Arc<Index>>, ApiError>> + Send,
    ) -> Result<Vec<Arc<Index>>, ApiError> {
        let IndexCache { indexes: cache, .. } = &self.service.memory.indexes;
        cache.get_or_parse(self.ledger, self.state, id, input, build).await
    }

    /// Also returns the evidence that is unreadable or past the limits. The smallest is read first.
    pub(super) async fn load_indexes(
        self,
        ids: &[EvidenceId],
    ) -> (Vec<Arc<Index>>, Vec<EvidenceId>) {
        let size = |id: EvidenceId| self.state.find_blob(id).map_or(0, |blob| blob.size_bytes);
        let mut order: Vec<(usize, EvidenceId)> = ids.iter().copied().enumerate().collect();
        order.sort_by_key(|(_, id)| size(*id));
        // By position, so that the result has the order of `ids`.
        let mut loaded = BTreeMap::new();
        let mut index_bytes = 0;
        let mut body_bytes = 0;
        for (position, id) in order {
            if index_bytes >= MAX_INDEX_BYTES || body_bytes >= MAX_CITED_BYTES {
                break;
            }
            body_bytes += size(id);
            if let Ok(index) = self.load_index(id).await {
                index_bytes += index.size_bytes();
                loaded.insert(position, index);
            }
        }
        let unread = ids.iter().enumerate().filter(|(position, _)| !loaded.contains_key(position));
        let unread = unread.map(|(_, id)| *id).collect();
        (loaded.into_values().collect(), unread)
    }

    /// `Missing` for links, images, pending queries and redacted evidence.
    async fn load_index(self, id: EvidenceId) -> Result<Arc<Index>, ApiError> {
        let blob = LimitedBlob::find(self.state, id).ok_or(ApiError::Missing)?;
        let input = match self.state.find_run(id) {
            Some(_) => {
                let parts = log_explorer::list_supporting(self.state, id);
                Input::Response(parts.filter(|(_, run)| run.answer().is_some()).count())
            }
            None => Input::File(Corrections::find(self.state, id)),
        };
        let build = async {
            let index = match self.state.find_run(id) {
                Some(_) => self.index_response(id).await?,
                None => self.index_file(id, blob).await?,
            };
            Ok(vec![Arc::new(self.mark_typed(id, index).await?)])
        };
        self.get_or_build(id, input, build).await?.pop().ok_or(ApiError::Missing)
    }

    /// Marks the values that an agent typed instead of measuring. All values count as typed in a
    /// text that the agent reported, and in any result derived from an agent's query that reads no
    /// data.
    async fn mark_typed(self, id: EvidenceId, index: Index) -> Result<Index, ApiError> {
        let names = self.load_names().await?;
        let record = self.state.evidence.get(&id).ok_or(ApiError::Missing)?;
        let is_by_agent =
            |record: &Evidence| names.0.get(&record.recorded.by).is_some_and(|name| name.agent);
        let is_invented = |origin: &Evidence| {
            is_by_agent(origin)
                && origin.run().is_some_and(|run| reads_nothing(origin, &run.query.ask))
        };
        let mut origins = list_with_inputs(self.state, id);
        let has_invented_input = origins.iter().copied().any(is_invented);
        let index = index.with_typed(if self.state.is_reported(id, names) || has_invented_input {
            Typed::All
        } else if record.run().is_some() && is_by_agent(record) {
            Typed::Query
        } else {
            Typed::Nothing
        });
        origins.retain(|origin| origin.is_calculation());
        if !record.is_calculation() || !origins.iter().copied().any(is_by_agent) {
            return Ok(index);
        }
        let runs = origins.into_iter().filter_map(Evidence::run);
        let statements: Vec<&str> = runs.map(|run| run.query.ask.text()).collect();
        Ok(index.with_statements(&statements))
    }

    async fn index_response(self, id: EvidenceId) -> Result<Index, ApiError> {
        let Self { service, ledger, state, .. } = self;
        let Parsable { record, blob } = Parsable::find(state, id).ok_or(ApiError::Missing)?;
        let stored = StoredEvidence { blobs: service.bodies.as_ref(), ledger, state };
        let payload = result_views::load(&stored, View::find(state, id)).await?;
        // The index is cached, so it takes only the unit that cannot change.
        let unit = state.find_description(id).and_then(MetricDescription::find_unit);
        let index = parse_blob(stored.blobs, ledger, blob, move |bytes| {
            let (query, mut reading) = parse_measurement(&record, bytes)?;
            let mut headline = record.summary()?.headline.clone();
            if let Some(unit) = unit {
                reading.headline.unit = unit.replace("/s", " per second");
                headline.set_chart_unit(unit);
            }
            let numbers = payload.map(|payload| payload.list_numbers());
            let index = Index::of_result(id, query, &reading, numbers);
            Some(index.with_stored_headline(&headline))
        });
        index.await?.ok_or(ApiError::Missing)
    }

    async fn index_file(self, id: EvidenceId, blob: LimitedBlob<'_>) -> Result<Index, ApiError> {
        let Self { service, ledger, state, .. } = self;
        let options = StoredFile::find(state, id)?.build_options(state);
        let analysis = service.files.analyze_file(ledger, state, id).await?;
        scan_blob(service.bodies.as_ref(), ledger, blob, move |source| {
            Index::of_file(id, &analysis, source, &options)
        })
        .await
    }
}

/// The evidence, and what it was calculated from at any depth, oldest first.
fn list_with_inputs(state: &State, id: EvidenceId) -> Vec<&Evidence> {
    let mut pending = vec![id];
    let mut found = BTreeMap::new();
    while let Some(next) = pending.pop() {
        if let Some(record) = state.evidence.get(&next)
            && found.insert(next, record.as_ref()).is_none()
        {
            pending.extend(record.inputs());
        }
    }
    found.into_values().collect()
}

/// Whether a query has only constants, as `vector(41) + 1` and `SELECT 41 + 1` do.
fn reads_nothing(record: &Evidence, spec: &QuerySpec) -> bool {
    if record.is_calculation() {
        return record.inputs().is_empty();
    }
    let text = spec.text();
    spec.language_key() == "promql"
        && !text.contains('{')
        && promql::check(text).is_ok()
        && promql::metric_names(text).is_empty()
}
