//! Searches the days before a baseline for the patterns that the baseline lacks.
//!
//! A baseline of minutes also lacks a harmless error that is logged every hour. Such a pattern is not
//! new, and its row says when it was last logged. The request goes on to the end of the window, so
//! that the pattern's known lines show that its clause works.

use super::annotation::Part;
use super::counts::{
    FoundPatterns, MAX_BATCHES, PATTERNS, fit_batch, list_queries, read_buckets, read_tally,
};
use super::filter::{all_of, any_of, build_query};
use super::plan::{Planner, build_aggregation_body};
use analysis::framework::registry::EvidenceStore;
use evidence::query::Query;
use evidence::time::Window;
use ledger::id::EvidenceId;
use serde_json::json;
use service_types::explore::{NEW_AFTER_SECS, PatternRow, Tally};
use std::collections::BTreeMap;

/// The name of the aggregation for a pattern's lines before the baseline.
const EARLIER: &str = "earlier";

impl Planner<'_> {
    /// The requests that follow the counts of a result of patterns. They span at most `max_hours`.
    pub async fn plan_history(
        &self,
        store: &dyn EvidenceStore,
        result: EvidenceId,
        max_hours: Option<u32>,
    ) -> Vec<Query> {
        self.request_history(store, result, max_hours).await.unwrap_or_default()
    }

    async fn request_history(
        &self,
        store: &dyn EvidenceStore,
        result: EvidenceId,
        max_hours: Option<u32>,
    ) -> Option<Vec<Query>> {
        let found = FoundPatterns::read_if_lacking(store, result, Part::History).await?;
        let baseline =
            found.find_baseline().filter(|baseline| baseline.start < found.window.start)?;
        let end = found.window.end;
        let mut start = baseline.start.plus_secs(-NEW_AFTER_SECS);
        if let Some(hours) = max_hours {
            start = start.max(end.plus_secs(-i64::from(hours) * 3_600));
        }
        if start >= baseline.start {
            return None;
        }
        let mut rows = found.list_countable();
        rows.retain(PatternRow::is_absent_from_baseline);
        let clauses = self.write_clauses(store, result, &rows).await;
        // Reading every distinct message of a week would overload the source.
        rows.retain(|row| clauses.get(&row.id).is_some_and(|clause| !clause.reads_all_values));
        let query = build_query(self.search, self.schema).ok()?;
        let field = self.search.time_field.as_str();
        let before =
            json!({ "lt": baseline.start.rfc3339(), "format": "strict_date_optional_time" });
        let earlier = json!({ EARLIER: {
            "filter": { "range": { field: before } }, "aggs": { "last": { "max": { "field": field } } },
        } });
        let build = |rows: &[PatternRow]| {
            let filters = list_queries(rows, &clauses);
            let narrowed = all_of(vec![query.clone(), any_of(filters.values().cloned().collect())]);
            let patterns =
                json!({ PATTERNS: { "filters": { "filters": filters }, "aggs": earlier } });
            let body = build_aggregation_body(&narrowed, patterns);
            self.annotate(&found.task, Part::History, Window { start, end }, body)
        };
        let mut unasked = rows.as_slice();
        let mut requests = Vec::new();
        while requests.len() < MAX_BATCHES
            && let Some(batch) = fit_batch(unasked, &build)
        {
            unasked = unasked.get(batch.patterns..).unwrap_or_default();
            requests.push(batch.request);
        }
        Some(requests)
    }
}

/// The lines before the baseline, by the pattern's ID. It omits a pattern whose clause found nothing at
/// all, because that zero proves nothing.
pub(super) fn read_history(body: &[u8]) -> Option<BTreeMap<String, Tally>> {
    let mut earlier = BTreeMap::new();
    for (id, bucket) in read_buckets(body)? {
        if read_tally(&bucket)?.count > 0 {
            earlier.insert(id, read_tally(bucket.get(EARLIER)?)?);
        }
    }
    Some(earlier)
}
