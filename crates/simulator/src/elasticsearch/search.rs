//! Runs a search.

use std::time::Duration;

use serde_json::{Value, json};

use super::aggregations::Aggregations;
use super::budget::Budget;
use super::dates::parse_duration_ms;
use super::error::Result;
use super::hits::{Page, Paging};
use super::indices::{Index, merge_mappings};
use super::options::{Options, merge};
use super::query::{Context, Filter, Query};
use super::shard::Shard;
use crate::store::{LogStore, Snapshot};

const OPTIONS: [&str; 8] = [
    "query",
    "post_filter",
    "aggs",
    "aggregations",
    "search_after",
    "collapse",
    "track_total_hits",
    "timeout",
];
/// The default of `track_total_hits`.
const COUNTED_HITS: usize = 10_000;

struct Search {
    query: Query,
    post_filter: Option<Filter>,
    aggregations: Aggregations,
    page: Page,
    /// The total up to which hits are counted. `None` if the response has no total.
    counted_hits: Option<usize>,
}

pub fn search(
    snapshot: &Snapshot<dyn LogStore>,
    indices: &[Index<'_>],
    body: &Value,
    budget: &Budget,
) -> Result<Value> {
    let options = Options::read("search", body, &[OPTIONS.as_slice(), &Page::OPTIONS].concat())?;
    budget.begin_search(read_timeout(options)?);
    let mapping = merge_mappings(indices);
    let has_many_shards = indices.len() > 1;
    let search = Search::read(
        options,
        Context { mapping: &mapping, now_ms: snapshot.now_ms, has_many_shards, budget },
    );
    let found = if indices.is_empty() && search.as_ref().err().is_none_or(|why| why.is_from_shard())
    {
        json!({ "hits": { "total": { "value": 0, "relation": "eq" }, "max_score": 0.0, "hits": [] } })
    } else {
        let search = search?;
        let window_ms = search.query.find_window_ms();
        let mut shards = Vec::new();
        for index in indices.iter().filter(|index| index.overlaps(&window_ms)) {
            let shard = Shard::open(snapshot, index, &mapping);
            budget.read_lines(shard.lines())?;
            shards.push(shard);
        }
        search.run(&shards, budget)?
    };
    let total = indices.len();
    let summary = json!({
        "took": budget.elapsed().as_millis(), "timed_out": false,
        "_shards": { "total": total, "successful": total, "skipped": 0, "failed": 0 },
    });
    Ok(merge(summary, found))
}

fn read_timeout(options: Options<'_>) -> Result<Option<Duration>> {
    let Some(text) = options.text("timeout")? else { return Ok(None) };
    let millis = parse_duration_ms(&text).and_then(|millis| u64::try_from(millis).ok());
    millis
        .map(|millis| Some(Duration::from_millis(millis)))
        .ok_or_else(|| options.refuse_value("timeout"))
}

impl Search {
    fn read(options: Options<'_>, context: Context<'_>) -> Result<Self> {
        let read_query =
            |key| options.get(key).map(|query| Query::parse(query, context)).transpose();
        Ok(Self {
            query: read_query("query")?.unwrap_or(Query::All),
            post_filter: read_query("post_filter")?.map(Filter::new),
            aggregations: Aggregations::read(options, context)?,
            page: Page::read(options, &Paging::SEARCH, context)?,
            counted_hits: match options.text("track_total_hits")?.as_deref() {
                Some("true") => Some(usize::MAX),
                Some("false" | "-1") => None,
                _ => Some(options.count("track_total_hits")?.unwrap_or(COUNTED_HITS)),
            },
        })
    }

    /// Writes `hits` and `aggregations`.
    fn run(&self, shards: &[Shard<'_>], budget: &Budget) -> Result<Value> {
        let mut hits = Vec::new();
        for shard in shards {
            hits.extend(self.query.find_hits(shard, budget)?);
            shard.forget_terms();
        }
        let aggregations = self.aggregations.compute(&hits, budget)?;
        if let Some(filter) = &self.post_filter {
            hits = filter.apply(&hits, budget)?;
        }
        let total = self.counted_hits.map_or(json!({}), |limit| {
            let relation = if hits.len() > limit { "gte" } else { "eq" };
            json!({ "total": { "value": hits.len().min(limit), "relation": relation } })
        });
        let mut parts = vec![("hits", merge(total, self.page.write(&hits, budget)?))];
        if !aggregations.is_empty() {
            parts.push(("aggregations", aggregations.into()));
        }
        Ok(parts.into_iter().collect())
    }
}
