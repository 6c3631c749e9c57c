//! Autocompletion of metric, label and field names. Results are cached, and queries take priority.

use super::Source;
use crate::browse::has_words;
use crate::caches::{Cache, Caches, Cost};
use crate::clock::{Clock, is_recent};
use crate::metadata::Declarations;
use crate::offload::offload_response;
use evidence::reading::{Cell, Data, Outcome, Reading, Reason};
use evidence::responses::transport;
use evidence::time::{Micros, Window};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

const CACHE_TTL_SECS: i64 = 60;

/// Large servers have hundreds of thousands of names.
pub(crate) const MAX_ITEMS: usize = 10_000;

/// Cache entries per source.
const MAX_CACHED: u64 = 64;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(tag = "about", rename_all = "snake_case")]
pub enum CompletionRequest {
    MetricNames,
    /// Kafka metrics only, which a truncated list of all metrics may miss.
    KafkaNames,
    LabelNames {
        /// Empty matches any metric.
        metric: String,
    },
    LabelValues {
        label: String,
        /// Empty matches any metric.
        metric: String,
        /// Label matchers, see [`evidence::query::promql::are_matchers`]; may be empty.
        series: String,
    },
    /// Metric types and descriptions.
    Metadata,
    /// The fields of the source's default index.
    Fields,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CompletionItem {
    pub name: String,
    /// Type and description; may be empty.
    pub detail: String,
}

/// What limits a list of names.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub(super) struct NameFilter {
    pub index: String,
    pub range: Option<(Micros, Micros)>,
    /// The words that a name must contain, in lower case.
    pub words: Vec<String>,
}

/// Its lists do not expire, because an old one is served while the source is stressed or busy.
pub(super) type ListCache = Cache<(CompletionRequest, NameFilter), Arc<CachedList>>;

pub(super) struct CachedList {
    kind: CompletionRequest,
    name_filter: NameFilter,
    at: Micros,
    items: Vec<CompletionItem>,
    /// Only the list of metadata has any.
    pub declarations: Declarations,
}

pub(super) fn create_cache() -> ListCache {
    Cache::new(&Caches::default(), MAX_CACHED, |_, _| Cost::ONE)
}

pub(super) async fn complete(
    target: &Source,
    clock: &Clock,
    kind: CompletionRequest,
    index: &str,
) -> Result<Vec<CompletionItem>, Reason> {
    complete_within(
        target,
        clock,
        kind,
        NameFilter { index: index.to_owned(), ..NameFilter::default() },
    )
    .await
}

/// The fields of an index as they were last fetched, however long ago. Empty if they never were.
pub(super) fn recall_fields(target: &Source, index: &str) -> Vec<CompletionItem> {
    let lists = target.completions.list_values().into_iter().filter(|list| {
        list.kind == CompletionRequest::Fields
            && list.name_filter.index == index
            && list.name_filter.words.is_empty()
    });
    // The list for a window is the one from which searches were built.
    let latest = lists.max_by_key(|list| (list.name_filter.range.is_some(), list.at));
    latest.map(|list| list.items.clone()).unwrap_or_default()
}

/// Widens a window to whole hours, so that similar searches share a cached list.
pub(super) fn round_outwards(Window { start, end }: Window) -> (Micros, Micros) {
    const HOUR_SECS: i64 = 3_600;
    let round_down = |at: Micros| Micros::from_secs(at.secs().div_euclid(HOUR_SECS) * HOUR_SECS);
    (round_down(start), round_down(end).plus_secs(HOUR_SECS))
}

pub(super) async fn complete_within(
    target: &Source,
    clock: &Clock,
    kind: CompletionRequest,
    name_filter: NameFilter,
) -> Result<Vec<CompletionItem>, Reason> {
    if let Some(replay) = target.replay() {
        return Ok(replay.list_names(&kind, &name_filter.index).await);
    }
    let window = name_filter.range.map(|(start, end)| Window { start, end });
    let fetch =
        target.client.fetch_completions_within(target, &kind, &name_filter.index, window)?;
    let slot = target.completions.slot((kind.clone(), name_filter.clone()));
    let stressed = !target.allows_background_requests().await;
    let cached = slot.get().await;
    if let Some(list) = &cached
        && (stressed || is_recent(list.at, CACHE_TTL_SECS, clock.now()))
    {
        return Ok(list.items.clone());
    }
    let name = &target.config.name;
    if stressed {
        return Err(reason(
            "stressed",
            format!("{name} is stressed or paused, so autocompletion is disabled"),
            "Write the query by hand.",
        ));
    }
    let Some(_ticket) = target.queue.try_enter().await else {
        // Serve stale names while queries use all permits.
        let busy = || {
            reason(
                "busy",
                format!("{name} is busy with queries"),
                "Write the query by hand, or wait.",
            )
        };
        return cached.map(|list| list.items.clone()).ok_or_else(busy);
    };
    let fetched = target.apply_limits(fetch).await;
    if let Some(refusal) = &fetched.refusal {
        return Err(refusal.clone());
    }
    if let Some(failure) = &fetched.failure {
        return Err(into_reason(transport::reading(name, failure)));
    }
    let reading = {
        let (kind, connector) = (kind.clone(), target.connector);
        let size_bytes = fetched.body.len() as u64;
        let parse = move || connector.parse_completions(&kind, fetched.as_parts());
        offload_response(size_bytes, parse).await
    };
    let reading = reading.map_err(|_| {
        reason(
            "reader_failed",
            format!("the list of {name} could not be read"),
            "Write the query by hand.",
        )
    })?;
    if reading.outcome == Outcome::CouldNotAsk {
        return Err(into_reason(reading));
    }
    let declarations = match (&kind, &reading.data) {
        (CompletionRequest::Metadata, Data::Table(table)) => Declarations::read(table),
        _ => Declarations::default(),
    };
    let items = to_items(&kind, reading.data, &name_filter.words);
    let (kind, name_filter) = slot.key().clone();
    let list =
        CachedList { kind, name_filter, at: clock.now(), items: items.clone(), declarations };
    slot.insert(Arc::new(list)).await;
    Ok(items)
}

fn to_items(kind: &CompletionRequest, data: Data, words: &[String]) -> Vec<CompletionItem> {
    // Old servers ignore the matcher and return all metrics.
    let is_requested = |name: &String| {
        *kind != CompletionRequest::KafkaNames || name.to_ascii_lowercase().contains("kafka")
    };
    match data {
        Data::Names { names } => names
            .into_iter()
            .filter(is_requested)
            .filter(|name| has_words(name, words))
            .take(MAX_ITEMS)
            .map(|name| CompletionItem { name, detail: String::new() })
            .collect(),
        Data::Table(table) => {
            // Metadata columns are metric, type, unit and help. Field columns start with name and
            // type.
            let details: &[usize] =
                if *kind == CompletionRequest::Metadata { &[1, 3] } else { &[1] };
            let text = |row: &[Cell], index: usize| match row.get(index) {
                Some(Cell::Text(text)) => text.clone(),
                _ => String::new(),
            };
            let item = |row: &Vec<Cell>| {
                let parts: Vec<String> = details
                    .iter()
                    .map(|index| text(row, *index))
                    .filter(|part| !part.is_empty())
                    .collect();
                CompletionItem { name: text(row, 0), detail: parts.join(": ") }
            };
            let items = table.rows.iter().map(item);
            // A field that is missing from the list is taken not to exist.
            let limit = if *kind == CompletionRequest::Fields { usize::MAX } else { MAX_ITEMS };
            items.filter(|item| has_words(&item.name, words)).take(limit).collect()
        }
        _ => Vec::new(),
    }
}

pub(super) fn unsupported(source: &str) -> Reason {
    reason(
        "wrong_language",
        format!("{source} does not support this kind of autocompletion"),
        "Choose a source of the other kind.",
    )
}

pub(super) fn reason(code: &str, what: String, hint: &str) -> Reason {
    Reason { code: code.to_owned(), what, detail: String::new(), todo: hint.to_owned() }
}

pub(super) fn into_reason(reading: Reading) -> Reason {
    reading
        .reason
        .unwrap_or_else(|| reason("unreachable", reading.headline.text, "Write the query by hand."))
}
