//! Grafana URLs. An Explore URL contains its queries; a dashboard URL does not.

mod logql;

use super::documents::DocumentSearch;
use super::{Context, Params, Result, Translation, Untranslatable, times};
use crate::query::variables::{
    DEFAULT_SCRAPE_SECS, Intervals, Variable, list_promql_variables, list_variables,
};
use crate::query::{MAX_QUERY_CHARS, Query, QuerySpec, SourceKind};
use crate::time::Window;
use serde_json::{Value, json};
use url::Url;

pub(super) fn translate_explore(
    url: &Url,
    context: &Context<'_>,
    notes: &mut Vec<String>,
) -> Result<Translation> {
    let pane = parse_first_pane(url, notes)
        .ok_or("the Explore state in the URL is missing, cut off or malformed")?;
    let query = find_visible_query(&pane, notes)?;
    let datasource = query.get("datasource").or(pane.get("datasource")).unwrap_or(&Value::Null);
    let name = datasource
        .as_str()
        .or(get_text(datasource, "uid"))
        .or(get_text(&pane, "datasource"))
        .unwrap_or_default();
    let plugin = get_text(datasource, "type");
    let kind = find_kind(plugin, name, query, &pane)?;
    if plugin.is_none() && logql::could_be_logql(query) {
        notes.push(
            "The URL does not name the query language; it is read as PromQL, not LogQL.".to_owned(),
        );
    }
    let (from, to) =
        (times::to_text(pane.pointer("/range/from")), times::to_text(pane.pointer("/range/to")));
    let window = times::resolve_window(&from, &to, context, notes)?;
    let names = [name, get_text(&pane, "datasource").unwrap_or_default()];
    let is_named = |source: &&super::KnownSource| {
        source.kind == kind && names.iter().any(|name| source.name.eq_ignore_ascii_case(name))
    };
    let named = context.sources.iter().find(is_named).map(|source| source.name.clone());
    let source = named.or_else(|| context.find_source(kind, url, "", notes));
    let spec = match kind {
        SourceKind::Prometheus => {
            let known = match &source {
                Some(name) => context.scrape_intervals.get(name),
                // The longest interval gives a rate on whichever source the user then chooses.
                None => context.scrape_intervals.values().max(),
            };
            translate_promql(query, window, known.copied().unwrap_or(DEFAULT_SCRAPE_SECS), notes)?
        }
        SourceKind::Search => translate_lucene(query, source.as_deref(), context, notes)?,
    };
    Ok(Translation { source, query: Query { ask: spec, window } })
}

/// Explains why a panel cannot be run, and preserves its time range.
pub(super) fn refuse_panel(url: &Url, context: &Context<'_>) -> Untranslatable {
    let mut reason =
        "a dashboard URL does not contain its query; open the panel in Explore and copy that URL"
            .to_owned();
    let mut params = Params::from_query(url);
    if let (Some(from), Some(to)) = (params.take("from"), params.take("to"))
        && let Ok(window) = times::resolve_window(&from, &to, context, &mut Vec::new())
    {
        reason.push_str(&format!(
            "; its window is {} to {}",
            window.start.rfc3339(),
            window.end.rfc3339()
        ));
    }
    reason.into()
}

fn parse_first_pane(url: &Url, notes: &mut Vec<String>) -> Option<Value> {
    let mut params = Params::from_query(url);
    let (pane, has_more) = match params.take("panes") {
        Some(panes) => {
            let mut panes =
                serde_json::from_str::<serde_json::Map<String, Value>>(&panes).ok()?.into_values();
            (panes.next()?, panes.next().is_some())
        }
        None => (serde_json::from_str(&params.take("left")?).ok()?, params.contains("right")),
    };
    if has_more {
        notes.push("The URL contains several panes; this is the first.".to_owned());
    }
    // Older versions write a list: `["now-1h","now","Prometheus",{"expr":"up"}]`.
    if let Some([from, to, datasource, queries @ ..]) = pane.as_array().map(Vec::as_slice) {
        return Some(
            json!({ "range": { "from": from, "to": to }, "datasource": datasource, "queries": queries }),
        );
    }
    Some(pane)
}

fn find_visible_query<'a>(pane: &'a Value, notes: &mut Vec<String>) -> Result<&'a Value> {
    let queries = pane.get("queries").and_then(Value::as_array).into_iter().flatten();
    let has_text = |query: &&Value| {
        get_text(query, "expr").is_some() || query.get("query").is_some_and(Value::is_string)
    };
    let mut visible = queries.filter(|query| !is_set(query, "hide")).filter(has_text);
    let first = visible.next().ok_or("the pane has no visible PromQL or Lucene query")?;
    if visible.next().is_some() {
        notes.push("The URL contains several queries; this is the first visible one.".to_owned());
    }
    if ["adhocFilters", "scopes"]
        .iter()
        .any(|key| first.get(key).is_some_and(|filters| filters.get(0).is_some()))
    {
        return Err("ad hoc filters and scopes are not supported; write them into the query".into());
    }
    Ok(first)
}

/// Older URLs omit the plugin type, which is then inferred from the data source's name and the query's fields.
fn find_kind(plugin: Option<&str>, name: &str, query: &Value, pane: &Value) -> Result<SourceKind> {
    let has_any = |keys: &[&str]| keys.iter().any(|key| query.get(key).is_some());
    let plugin = match plugin {
        Some(plugin) => plugin,
        None if name.to_lowercase().contains("loki") || logql::is_logql(query, pane) => "loki",
        None if has_any(&["expr"]) => "prometheus",
        None if has_any(&["timeField", "metrics", "bucketAggs"]) => "elasticsearch",
        None => name,
    };
    let is = |product: &str| plugin.to_lowercase().contains(product);
    if is("prometheus") || (is("victoriametrics") && !is("logs")) {
        Ok(SourceKind::Prometheus)
    } else if is("elasticsearch") || is("opensearch") {
        Ok(SourceKind::Search)
    } else if is("loki") {
        Err("the query is LogQL, and the data source \"loki\" is not supported".into())
    } else {
        Err(format!("the data source \"{plugin}\" is not supported").into())
    }
}

fn translate_promql(
    query: &Value,
    window: Window,
    source_scrape_secs: u32,
    notes: &mut Vec<String>,
) -> Result<QuerySpec> {
    let expr = get_text(query, "expr").ok_or("the query has no PromQL expression")?;
    let min_step = get_text(query, "interval").unwrap_or_default().trim_start_matches('>');
    let is_automatic =
        min_step.is_empty() || min_step.starts_with("$__") || min_step.starts_with("${__");
    let scrape_secs =
        if is_automatic { source_scrape_secs } else { times::parse_step(min_step, notes)? };
    let mut intervals = Intervals::new(window, None, scrape_secs);
    if min_step.contains("__rate_interval") {
        intervals.interval_secs = intervals.rate_secs;
    }
    let step_secs = intervals.interval_secs;
    let text = substitute(expr, &list_promql_variables(expr), Some(&intervals), notes)?;
    if is_set(query, "instant") && !is_set(query, "range") {
        return Ok(QuerySpec::promql_instant(text));
    }
    notes.push(format!("Grafana's step depends on the panel width; {step_secs} s was chosen."));
    Ok(QuerySpec::promql_range(text, step_secs))
}

fn translate_lucene(
    query: &Value,
    source: Option<&str>,
    context: &Context<'_>,
    notes: &mut Vec<String>,
) -> Result<QuerySpec> {
    if let Some(language) = get_text(query, "queryType").filter(|language| *language != "lucene") {
        return Err(format!("the query type {language} is not supported").into());
    }
    let text = query.get("query").and_then(Value::as_str).ok_or("the query has no Lucene text")?;
    let lucene = substitute(text, &list_variables(text), None, notes)?;
    let metric = query.pointer("/metrics/0/type").and_then(Value::as_str);
    if metric.is_some_and(|metric| !matches!(metric, "logs" | "raw_data" | "raw_document")) {
        notes.push("The pane's metrics and groupings are not applied.".to_owned());
    }
    notes.push("The URL does not contain an index. The source's default is used unless you name the index.".to_owned());
    let time_field = get_text(query, "timeField")
        .map_or_else(|| context.find_time_field(source, notes), str::to_owned);
    DocumentSearch {
        index: String::new(),
        time_field,
        lucene,
        clauses: Vec::new(),
        sort: Vec::new(),
    }
    .build(notes)
}

fn get_text<'a>(object: &'a Value, key: &str) -> Option<&'a str> {
    object.get(key)?.as_str().filter(|text| !text.trim().is_empty())
}

fn is_set(object: &Value, flag: &str) -> bool {
    object.get(flag) == Some(&Value::Bool(true))
}

/// Replaces the `variables` of a query from a URL. One that has no value is an error.
fn substitute(
    text: &str,
    variables: &[Variable<'_>],
    intervals: Option<&Intervals>,
    notes: &mut Vec<String>,
) -> Result<String> {
    if text.chars().count() > MAX_QUERY_CHARS {
        return Err(format!("the query is longer than {MAX_QUERY_CHARS} characters").into());
    }
    let (mut filled, mut copied) = (String::new(), 0);
    for variable in variables {
        let name = variable.name;
        let value = intervals.and_then(|known| known.find_value(variable)).ok_or_else(|| {
            format!("the URL does not contain a value for the variable ${name}: {text:.500}")
        })?;
        let note = format!("${name} became {value}.");
        if !notes.contains(&note) {
            notes.push(note);
        }
        filled.extend([text.get(copied..variable.start).unwrap_or_default(), value.as_str()]);
        copied = variable.span().end;
    }
    filled.push_str(text.get(copied..).unwrap_or_default());
    Ok(filled)
}
