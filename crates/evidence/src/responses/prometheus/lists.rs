//! Reads the metadata endpoints: series, label names and values, metric metadata, targets and build
//! info.

use crate::formats::json::{self, Json};
use crate::reading::{Cell, Data, Headline, Outcome, Reading, Series};
use crate::time::{Micros, parse_timestamp};
use crate::values::number::Number;
use serde_json::value::RawValue;

/// Series by name: `up{job="kafka"}`.
pub(super) fn read_series(data: &RawValue) -> Option<Reading> {
    let list = parse_list(data)?;
    let mut names = Vec::with_capacity(list.len());
    for labels in &list {
        let Json::Object(entries) = labels else { return None };
        let labels = entries.iter().map(|(key, value)| (key.clone(), value.plain())).collect();
        names.push(Series::new(labels, Vec::new(), 0).name());
    }
    Some(build_name_list(names, "series", "no series matched"))
}

/// Label names or label values.
pub(super) fn read_names(data: &RawValue, noun: &str) -> Option<Reading> {
    let names = parse_list(data)?
        .into_iter()
        .map(|name| if let Json::Text(name) = name { Some(name) } else { None });
    Some(build_name_list(names.collect::<Option<_>>()?, noun, &format!("no {noun}")))
}

/// One row per metric and help text. Empty on a server without active targets, even if it has data.
pub(super) fn read_metadata(data: &RawValue) -> Option<Reading> {
    let Json::Object(metrics) = json::parse(data.get().as_bytes()).ok()? else { return None };
    let mut rows = Vec::new();
    for (metric, entries) in &metrics {
        for entry in entries.items() {
            let text =
                |key: &str| entry.get(key).map_or(Cell::None, |value| Cell::Text(value.plain()));
            rows.push(vec![Cell::Text(metric.clone()), text("type"), text("unit"), text("help")]);
        }
    }
    let headline = if rows.is_empty() {
        Headline::new("no metadata; only metrics of live targets have any", "")
    } else {
        Headline::new(metrics.len().to_string(), "metrics")
    };
    Some(Reading::of_facts(&["metric", "type", "unit", "help"], rows, headline))
}

/// One row per active target.
pub(super) fn read_targets(data: &RawValue) -> Option<Reading> {
    let data = json::parse(data.get().as_bytes()).ok()?;
    let targets = data.get("activeTargets")?.items();
    let up = targets
        .iter()
        .filter(|target| target.get("health").and_then(Json::text) == Some("up"))
        .count();
    let rows = targets.iter().map(read_target).collect();
    let headline = if targets.is_empty() {
        Headline::new("no active targets", "")
    } else {
        Headline::new(format!("{up} of {}", targets.len()), "targets up")
    };
    Some(Reading::of_facts(
        &["job", "instance", "health", "last scrape", "scrape duration, s", "last error"],
        rows,
        headline,
    ))
}

fn read_target(target: &Json) -> Vec<Cell> {
    let text =
        |path: &[&str]| target.at(path).map_or(Cell::None, |value| Cell::Text(value.plain()));
    let scraped = target
        .get("lastScrape")
        .and_then(Json::text)
        .and_then(|text| parse_timestamp(text, Micros(0)).ok());
    vec![
        text(&["labels", "job"]),
        text(&["labels", "instance"]),
        text(&["health"]),
        scraped.map_or(Cell::None, Cell::Time),
        target
            .get("lastScrapeDuration")
            .and_then(Json::number)
            .map_or(Cell::None, |secs| Cell::Number(secs.clone())),
        text(&["lastError"]),
    ]
}

/// One row per build property.
pub(super) fn read_build_info(data: &RawValue) -> Option<Reading> {
    let Json::Object(properties) = json::parse(data.get().as_bytes()).ok()? else { return None };
    let version =
        properties.iter().find(|(key, _)| key == "version").and_then(|(_, value)| value.text())?;
    let headline =
        Headline::new(if version.is_empty() { "version not given" } else { version }, "");
    let rows = properties
        .iter()
        .map(|(key, value)| vec![Cell::Text(key.clone()), Cell::Text(value.plain())])
        .collect();
    Some(Reading::of_facts(&["fact", "value"], rows, headline))
}

fn parse_list(data: &RawValue) -> Option<Vec<Json>> {
    match json::parse(data.get().as_bytes()).ok()? {
        Json::List(list) => Some(list),
        Json::Null => Some(Vec::new()),
        _ => None,
    }
}

fn build_name_list(names: Vec<String>, unit: &str, empty_headline: &str) -> Reading {
    if names.is_empty() {
        return Reading::succeeded(
            Outcome::NoData,
            Headline::new(empty_headline, ""),
            Data::Names { names },
        );
    }
    let count = Number::count(u64::try_from(names.len()).unwrap_or(u64::MAX));
    Reading::succeeded(Outcome::Value, Headline::new(count.text(), unit), Data::Names { names })
}
