//! Rewrites a query so that its result shows every episode.

use super::marks::{CLOSE_SECS, find_max_unseen_secs, measure_uncovered_secs};
use super::signals::measure_reach_secs;
use analysis::framework::selection::step_of;
use evidence::query::{Query, QuerySpec};
use evidence::reading::Summary;
use evidence::responses::elasticsearch::histogram::choose_interval;
use evidence::time::{Micros, Window, default_step};
use serde_json::{Map, Value, json};

/// Rounding the step up leaves at least two of these in the shortest episode.
const POINTS_PER_EPISODE: u32 = 7;
/// Prometheus returns no more. They show a week at one minute, or two weeks at two.
const MAX_POINTS: u32 = 11_000;
/// In all series. Their response takes about half of the default limit.
const MAX_SAMPLES: u64 = 500_000;

/// `None` if the result already shows the episodes as well as a new one would, or if its language
/// gives no way to ask for more.
pub fn plan_query(
    query: &Query,
    summary: &Summary,
    episodes: &[Window],
    max_points: u32,
    now: Micros,
) -> Option<Query> {
    let window = surround(episodes, now)?;
    let affordable = u32::try_from(MAX_SAMPLES / summary.series.max(1)).unwrap_or(MAX_POINTS);
    // Aligning the start adds up to one point.
    let max_points = max_points.min(affordable).min(MAX_POINTS).saturating_sub(1);
    // A brief cause can lie between two points of PromQL, unless their ranges meet. Counts miss nothing.
    let reach_secs = if query.ask.is_promql() { measure_reach_secs(query) } else { i64::MAX };
    let is_close = |step_secs: u32| i64::from(step_secs) - reach_secs <= CLOSE_SECS;
    let mut step_secs = choose_step(episodes, window, max_points);
    if !is_close(step_secs) {
        step_secs = default_step(window, max_points).max(u32::try_from(CLOSE_SECS).ok()?);
    }
    // An episode that goes on has always grown since the query ran.
    let is_covered = |episode: &Window| {
        episode.overlaps(query.window)
            && measure_uncovered_secs(*episode, query.window) <= find_max_unseen_secs(*episode)
    };
    let own_step = step_of(query).or(query.ask.page_size().map(|_| choose_interval(query.window)));
    let is_fine = own_step.is_some_and(|own| {
        own <= step_secs
            || is_close(own) && episodes.iter().all(|episode| episode.secs() >= 2 * i64::from(own))
    });
    let has_fixed_step = matches!(query.ask, QuerySpec::Esql { .. });
    if (is_fine || has_fixed_step) && episodes.iter().all(is_covered) {
        return None;
    }
    let step = i64::from(step_secs);
    let start = Micros::from_secs(window.start.secs().div_euclid(step) * step);
    Some(Query { ask: set_step(&query.ask, step_secs)?, window: Window { start, ..window } })
}

/// Whether [`plan_query`] makes `wider` of `original`, given suitable episodes.
pub fn is_widening(original: &Query, wider: &Query) -> bool {
    // Only ES|QL has no step, and it is run again unchanged.
    let planned = set_step(&original.ask, step_of(wider).unwrap_or_default());
    planned.is_some_and(|spec| spec.text() == wider.ask.text() && spec.index() == wider.ask.index())
}

/// A round step that resolves the shortest episode, unless that makes too many points in `window`.
pub fn choose_step(episodes: &[Window], window: Window, max_points: u32) -> u32 {
    let wanted = episodes.iter().map(|episode| default_step(*episode, POINTS_PER_EPISODE)).min();
    default_step(window, max_points).max(wanted.unwrap_or(1))
}

/// The episodes, with enough time around them to show the usual level.
fn surround(episodes: &[Window], now: Micros) -> Option<Window> {
    let span = Window::new(episodes.first()?.start, episodes.last()?.end)?;
    let margin = episodes.iter().map(|episode| episode.secs()).max()?.max(span.secs() / 10);
    let end = Micros::from_secs(span.end.plus_secs(margin).min(now).secs());
    Window::new(span.start.plus_secs(-margin), end)
}

/// A search for lines becomes a count of them.
fn set_step(spec: &QuerySpec, step_secs: u32) -> Option<QuerySpec> {
    let mut body: Map<String, Value> = match spec {
        QuerySpec::PromqlRange { text, .. } | QuerySpec::PromqlInstant { text, .. } => {
            return Some(QuerySpec::promql_range(text, step_secs));
        }
        QuerySpec::Esql { .. } => return Some(spec.clone()),
        QuerySpec::QueryString { text, .. } => {
            Map::from_iter([("query".to_owned(), json!({ "query_string": { "query": text } }))])
        }
        QuerySpec::QueryDsl { text, .. } => serde_json::from_str(text).ok()?,
        _ => return None,
    };
    // It narrows the hits, but would not narrow their count.
    if body.contains_key("post_filter") {
        return None;
    }
    let field = spec.time_field()?;
    let histogram = json!({ "field": field, "fixed_interval": format!("{step_secs}s") });
    let own = body.shift_remove("aggs").or_else(|| body.shift_remove("aggregations"));
    let is_explored_list = spec.exploration().is_some() && spec.page_size().is_some();
    let aggregations = match own.filter(|_| !is_explored_list) {
        Some(mut own) => replace_histograms(&mut own, &histogram).then_some(own)?,
        None => json!({ "time": { "date_histogram": histogram } }),
    };
    body.retain(|key, _| matches!(key.as_str(), "query" | "runtime_mappings" | "min_score"));
    body.insert("size".to_owned(), json!(0));
    body.insert("aggs".to_owned(), aggregations);
    Some(QuerySpec::dsl(spec.index()?, Value::Object(body).to_string(), field))
}

/// Returns whether there was one on the same field.
fn replace_histograms(part: &mut Value, histogram: &Value) -> bool {
    let mut is_replaced = false;
    for (key, value) in part.as_object_mut().into_iter().flatten() {
        if key == "date_histogram" && value.get("field") == histogram.get("field") {
            value.clone_from(histogram);
            is_replaced = true;
        } else {
            is_replaced |= replace_histograms(value, histogram);
        }
    }
    is_replaced
}
