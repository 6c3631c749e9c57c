//! Finds the limits and settings that got a new value, among the metrics that report one.
//!
//! A new value often comes with new pods, so the source takes the highest value of each workload, and
//! returns only the steps at which that differs from the step before.
//!
//! For example, `mail` is rolled out at 10:00, and its new pods report a pool of 8 instead of 30. That
//! is one change, at 10:00, and no rollout.

use super::deploys::{VersionLabels, match_unit};
use super::search::Search;
use crate::changes::fetch::client::{Client, Range};
use crate::changes::fetch::promql::{NAME_LABEL, select};
use crate::changes::fetch::samples::divide_up;
use crate::changes::fetch::series::Series;
use crate::changes::interpret::listing::{BulkQuery, Listing};
use evidence::display::{format_count, format_value};
use evidence::query::promql::quote;
use evidence::time::Micros;
use service_types::changes::{Event, EventKind};
use std::collections::BTreeSet;

/// Words in the names of metrics that report a setting, beyond the limits that the catalog knows.
const SETTING_WORDS: [&str; 7] =
    ["config", "limit", "limits", "quota", "setting", "settings", "variables"];
/// Words in the names of metrics that other rules read, or that describe a reload.
const OTHER_WORDS: [&str; 6] = ["bucket", "hash", "info", "reload", "replicas", "timestamp"];
/// The labels that tell the limits of one workload apart.
const PART_LABELS: [&str; 6] =
    ["area", "mountpoint", "persistentvolumeclaim", "pool", "pool_name", "resource"];
/// A person may change a value, undo that and try again. A program changes it more often.
const MAX_CHANGES_OF_ONE: usize = 3;
/// Keeps a response small when a whole cluster is resized.
const MAX_SERIES_PER_STEP: usize = 20;
/// Nobody reads a longer list.
const MAX_EVENTS: usize = 15;
/// The old value is reported until the last old pod is gone, which may take this long.
const ROLLOUT_SECS: i64 = 900;

/// A limit that came with a rollout takes its place in `events`.
pub(in crate::changes) fn add_limits(
    client: &mut Client<'_>,
    search: &Search<'_>,
    events: &mut Vec<Event>,
) {
    let mut limits = find_limits(client, search);
    limits.sort_by_key(|limit| limit.at.0.abs_diff(search.request.windows.incident.start.0));
    if limits.len() > MAX_EVENTS {
        let count = format_count(limits.len() - MAX_EVENTS, "more distant change");
        client.leave_out(format!("Left out {count} of limits and settings."));
        limits.truncate(MAX_EVENTS);
    }
    for limit in &mut limits {
        let possible = limit.at.plus_secs(-limit.uncertainty_secs - ROLLOUT_SECS)..=limit.at;
        let rollouts = events.iter().filter(|event| {
            matches!(event.kind, EventKind::Deploy | EventKind::Rollout)
                && event.subject == limit.subject
                && possible.contains(&event.at)
        });
        if let Some(rollout) = rollouts.max_by_key(|event| event.at) {
            limit.at = rollout.at;
            limit.uncertainty_secs = rollout.uncertainty_secs;
        }
    }
    events.retain(|event| {
        let is_same = |limit: &Event| limit.subject == event.subject && limit.at == event.at;
        event.kind != EventKind::Rollout || !limits.iter().any(is_same)
    });
    events.append(&mut limits);
}

fn find_limits(client: &mut Client<'_>, search: &Search<'_>) -> Vec<Event> {
    let (listing, matchers) = (search.listing, search.request.matchers.as_str());
    // One range covers the whole search, with no more points than its first part is allowed.
    let (first, end) = (search.far.unwrap_or(search.near), search.near.end);
    let step = first.step.max(divide_up(end - first.start, (first.len() - 1).max(1)));
    let range = Range { start: first.start + (end - first.start) % step, end, step };
    let names = list_metrics(listing);
    // A comparison returns its left side, so the new and the old values take a query each.
    let [new, old] = [[0, step], [step, 0]].map(|offsets| {
        let wrap = |selector: &str| {
            let [left, right] =
                offsets.map(|offset| write_highest(listing, selector, step, offset));
            format!("topk({MAX_SERIES_PER_STEP}, {left} != {right})")
        };
        let query = BulkQuery { subject: "changed limits and settings", matchers, wrap: &wrap };
        listing.query_all(client, &query, &names, range).series
    });
    let mut events = Vec::new();
    for series in new.iter().filter(|series| series.points.len() <= MAX_CHANGES_OF_ONE) {
        let earlier =
            old.iter().find(|other| other.name == series.name && other.labels == series.labels);
        for &(at, after) in &series.points {
            let before =
                earlier.and_then(|earlier| earlier.points.iter().find(|(time, _)| *time == at));
            let subject = listing.identify(&series.name, &series.labels).service;
            events.push(Event {
                kind: EventKind::Limit,
                at: Micros::from_secs(at),
                // A lower value shows only in the first step without a sample of the higher one.
                uncertainty_secs: 2 * step + search.scrape_secs,
                title: write_title(&subject, series, before.map(|(_, value)| *value), after),
                subject,
                query: select(&series.name, &match_unit(&series.labels, listing)),
                ..Event::default()
            });
        }
    }
    events
}

fn list_metrics(listing: &Listing) -> Vec<&str> {
    let known: BTreeSet<&str> = listing.list_limits();
    let is_setting = |name: &&str| {
        let has_any = |words: &[&str]| name.split(['_', '.']).any(|word| words.contains(&word));
        (known.contains(name) || has_any(&SETTING_WORDS))
            && !has_any(&OTHER_WORDS)
            && !listing.is_counter(name)
    };
    listing.names.iter().map(String::as_str).filter(is_setting).collect()
}

/// The query for the highest value of each limit of each workload, or of each host without pods.
fn write_highest(listing: &Listing, selector: &str, step: i64, offset: i64) -> String {
    let offset = if offset == 0 { String::new() } else { format!(" offset {offset}s") };
    let values = format!("last_over_time({selector}[{step}s]{offset})");
    let named = format!(r#"label_replace({values}, "{NAME_LABEL}", "$1", "__name__", "(.+)")"#);
    let pod = listing.find_pod_label();
    let mut labels = VersionLabels::of(listing).units;
    labels.extend(PART_LABELS.into_iter().chain([NAME_LABEL, "instance"]));
    // The address of a pod changes with a rollout. It is moved aside, so that the series stay distinct.
    let kept = format!(r#"label_replace({named}, "scanned_address", "$1", "instance", "(.+)")"#);
    let lasting = format!(r#"label_replace({kept}, "instance", "", {}, ".+")"#, quote(pod));
    listing.group("max", &labels, &lasting)
}

/// Such as `mail changed pool_limit (main) from 30 to 8`.
fn write_title(subject: &str, series: &Series, before: Option<f64>, after: f64) -> String {
    let Series { name, labels, .. } = series;
    let part = PART_LABELS.iter().find_map(|label| labels.get(*label));
    let is_size = name.ends_with("_bytes") || part.is_some_and(|part| part == "memory");
    let write = |value: f64| if is_size { format_value(value, "bytes") } else { value.to_string() };
    let part = part.map(|part| format!(" ({part})")).unwrap_or_default();
    let before = before.map(|before| format!(" from {}", write(before))).unwrap_or_default();
    format!("{subject} changed {name}{part}{before} to {}", write(after))
}
