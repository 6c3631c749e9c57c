//! The Prometheus HTTP API, and the graph pages of Prometheus, Thanos and VictoriaMetrics.

use super::{Context, DEFAULT_POINTS, Params, Result, Translation, times};
use crate::query::{Query, QuerySpec, SourceKind};
use crate::time::{Micros, Window, default_step, parse_timestamp, parse_window};
use url::Url;

/// Graph page parameters that only affect the display.
const DISPLAY_PARAMS: &[&str] = &[
    "g0.stacked",
    "g0.display_mode",
    "g0.show_exemplars",
    "g0.show_tree",
    "g0.res_type",
    "g0.res_density",
    "g0.y_axis_min",
];

pub(super) fn is_api(url: &Url) -> bool {
    ["/api/v1/query", "/api/v1/query_range"]
        .iter()
        .any(|endpoint| url.path().trim_end_matches('/').ends_with(endpoint))
}

/// Returns the parameters of a graph page. VictoriaMetrics keeps them in the fragment.
pub(super) fn find_graph_params(url: &Url) -> Option<Params> {
    [Params::from_fragment(url), Params::from_query(url)]
        .into_iter()
        .find(|params| params.contains("g0.expr"))
}

pub(super) fn translate_graph(
    url: &Url,
    mut params: Params,
    context: &Context<'_>,
    notes: &mut Vec<String>,
) -> Result<Translation> {
    let text = params.take("g0.expr").ok_or("the expression in the URL is empty")?;
    if params.take("g1.expr").is_some() {
        notes.push("The URL contains several expressions; this is the first.".to_owned());
    }
    let window = take_graph_window(&mut params, context.now, notes)?;
    let step = params.take("g0.step_input").or(params.take("g0.res_step"));
    // Tabs are numbered or named, depending on the version. The table and JSON tabs show the instant at the end of the window.
    let spec = match params.take("g0.tab").as_deref() {
        Some("1" | "2" | "table" | "code") => QuerySpec::promql_instant(text),
        _ => build_range(text, window, step, notes)?,
    };
    params
        .0
        .retain(|(name, value)| !is_of_later_panel(name) && !matches!(value.as_str(), "" | "none"));
    params.note_unused(DISPLAY_PARAMS, notes);
    Ok(Translation {
        source: context.find_source(SourceKind::Prometheus, url, "", notes),
        query: Query { ask: spec, window },
    })
}

pub(super) fn translate_api(
    url: &Url,
    mut params: Params,
    context: &Context<'_>,
    notes: &mut Vec<String>,
) -> Result<Translation> {
    let text = params.take("query").ok_or("the request has no query")?;
    let query = if url.path().trim_end_matches('/').ends_with("/query_range") {
        let (start, end) = params
            .take("start")
            .zip(params.take("end"))
            .ok_or("the request needs both a start and an end")?;
        let window = parse_window(&start, &end, context.now)?;
        Query { ask: build_range(text, window, params.take("step"), notes)?, window }
    } else {
        let at = params
            .take("time")
            .map(|time| parse_timestamp(&time, context.now))
            .transpose()?
            .unwrap_or_else(|| {
                notes.push(format!(
                    "No time was given; now was made absolute: {}.",
                    context.now.rfc3339()
                ));
                context.now
            });
        Query { ask: QuerySpec::promql_instant(text), window: Window { start: at, end: at } }
    };
    params.note_unused(&["_"], notes);
    Ok(Translation { source: context.find_source(SourceKind::Prometheus, url, "", notes), query })
}

fn is_of_later_panel(name: &str) -> bool {
    name.split_once('.')
        .and_then(|(panel, _)| panel.strip_prefix('g')?.parse::<u32>().ok())
        .is_some_and(|panel| panel > 0)
}

fn take_graph_window(params: &mut Params, now: Micros, notes: &mut Vec<String>) -> Result<Window> {
    let given_end = params.take("g0.end_input").or(params.take("g0.moment_input"));
    let range = params.take("g0.range_input").unwrap_or_else(|| "1h".to_owned());
    let end = given_end.as_deref().map_or(Ok(now), |end| parse_timestamp(end, now))?;
    let window = Window { start: Micros(end.0.saturating_sub(times::parse_micros(&range)?)), end };
    if given_end.is_none() {
        times::note_absolute(&format!("now-{range}"), "now", window, notes);
    }
    Ok(window)
}

fn build_range(
    text: String,
    window: Window,
    step: Option<String>,
    notes: &mut Vec<String>,
) -> Result<QuerySpec> {
    let step_secs =
        step.map(|step| times::parse_step(&step, notes)).transpose()?.unwrap_or_else(|| {
            let step_secs = default_step(window, DEFAULT_POINTS);
            notes.push(format!("No step was given; {step_secs} s was chosen."));
            step_secs
        });
    Ok(QuerySpec::promql_range(text, step_secs))
}
