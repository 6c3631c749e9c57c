//! The endpoints that list series, labels and metrics.
//!
//! A series is listed if it has a sample between `start` and `end`. Prometheus may list more, since it
//! only checks whole chunks or blocks.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use promql_parser::parser::{Expr, VectorSelector};
use serde_json::{Value, json};

use super::budget::Budget;
use super::error::{Error, Result};
use super::format::to_json;
use super::params::Params;
use super::promql::labels::is_label_name;
use super::promql::parse;
use super::storage::{Series, Storage};
use crate::store::Label;

pub fn list_series(params: &Params, storage: Storage<'_>, budget: &Budget) -> Result<String> {
    if params.list("match[]").next().is_none() {
        return Err(Error::BadData("no match[] parameter provided".to_owned()));
    }
    let window_ms = read_window(params)?;
    let selected =
        select(params, storage, budget).map_err(|error| error.name_parameter("match[]"))?;
    let texts: Vec<String> = selected
        .into_iter()
        .filter(|series| storage.read_latest(series.position, window_ms.clone()).is_some())
        .map(|series| to_json(series.labels).to_string())
        .collect();
    Ok(format!("[{}]", texts.join(",")))
}

pub fn list_label_names(params: &Params, storage: Storage<'_>, budget: &Budget) -> Result<String> {
    list_distinct(params, storage, budget, |(name, _)| Some(name))
}

pub fn list_label_values(
    label: &str,
    params: &Params,
    storage: Storage<'_>,
    budget: &Budget,
) -> Result<String> {
    if !is_label_name(label) {
        return Err(Error::BadData(format!("invalid label name: {label:?}")));
    }
    list_distinct(params, storage, budget, |(name, value)| (**name == *label).then_some(value))
}

pub(crate) fn list_metadata(params: &Params, storage: Storage<'_>, _: &Budget) -> Result<String> {
    let limit: i64 = match params.get("limit") {
        "" => -1,
        text => text.parse().map_err(|_| Error::BadData("limit must be a number".to_owned()))?,
    };
    let wanted = params.get("metric");
    let by_name: Value = storage
        .metadata()
        .iter()
        .filter(|metric| wanted.is_empty() || metric.name == wanted)
        // A negative limit is none.
        .take(limit.try_into().unwrap_or(usize::MAX))
        .map(|metric| {
            (metric.name, json!([{"type": metric.kind, "help": metric.help, "unit": ""}]))
        })
        .collect();
    Ok(by_name.to_string())
}

/// Lists the texts that `pick` finds in the labels of the selected series, in order.
fn list_distinct(
    params: &Params,
    storage: Storage<'_>,
    budget: &Budget,
    pick: impl Fn(&Label) -> Option<&str>,
) -> Result<String> {
    let window_ms = read_window(params)?;
    let mut found = BTreeSet::new();
    for series in select(params, storage, budget)? {
        let texts = || series.labels.iter().filter_map(&pick);
        // Most series add nothing, and so none of their samples has to be computed.
        if texts().any(|text| !found.contains(text))
            && storage.read_latest(series.position, window_ms.clone()).is_some()
        {
            found.extend(texts());
        }
    }
    Ok(json!(found).to_string())
}

fn read_window(params: &Params) -> Result<RangeInclusive<i64>> {
    Ok(params.read_time_ms_or("start", i64::MIN)?..=params.read_time_ms_or("end", i64::MAX)?)
}

/// The series that match any `match[]`, or all of them if there is none.
fn select<'store>(
    params: &Params,
    storage: Storage<'store>,
    budget: &Budget,
) -> Result<Vec<Series<'store>>> {
    if params.list("match[]").next().is_none() {
        return Ok(storage.list_all().collect());
    }
    let mut by_position = BTreeMap::new();
    for text in params.list("match[]") {
        let selected = storage.select(&parse_selector(text)?, budget)?;
        by_position.extend(selected.into_iter().map(|series| (series.position, series)));
    }
    Ok(by_position.into_values().collect())
}

fn parse_selector(text: &str) -> Result<VectorSelector> {
    match parse(text)? {
        Expr::VectorSelector(selector @ VectorSelector { offset: None, at: None, .. }) => {
            Ok(selector)
        }
        _ => Err(Error::in_syntax("expected a series selector")),
    }
}
