//! Names what a track measures: its title, its unit, and what sets it apart from its siblings.
//!
//! For example, one of several pools has the title "Database connections in use" from the catalog, and
//! the qualifier "reports" from `pool="reports"`. The unknown `letters_sent_total` keeps its own
//! name, since an English one would claim to know what it measures.

use crate::changes::fetch::labels::{Labels, find_first};
use crate::changes::fetch::promql::select;
use crate::changes::interpret::catalog::Meaning;
use crate::changes::interpret::identity::is_address;
use crate::changes::interpret::member::Measure;
use crate::changes::interpret::track::{Key, Track};
use evidence::query::promql::unit_of;
use evidence::telemetry::normalize_service;
use service_types::changes::{Messages, SignalKind};

/// More values make a sentence hard to read. The query has them all.
const MAX_QUALIFIERS: usize = 3;

/// Whether it is the traffic, the share of errors or the latency of requests, calls or messages.
pub(super) fn is_of_requests(track: &Track<'_>) -> bool {
    let Track { key, entry, .. } = track;
    let has_target = key.callee.is_some() || key.messages.is_some();
    // A proxy's backend that is no known service is one of the proxy's routes.
    let is_of_backend = entry.needs_known_callee && !entry.is_unlisted();
    match key.kind {
        // Only the name of the metric says what is called.
        _ if entry.meaning == Meaning::Calls && !has_target && !is_of_backend => false,
        SignalKind::Traffic => true,
        SignalKind::Errors if key.measure == Measure::Share => entry.meaning.is_traffic(),
        SignalKind::Errors => matches!(key.measure, Measure::Shortfall(_)),
        // A number without a unit is no duration that a request could take.
        SignalKind::Latency if entry.is_unlisted() && find_unit(track).is_empty() => false,
        SignalKind::Latency => entry.meaning.is_traffic() || key.is_total,
        _ => false,
    }
}

/// Whether an exporter says that a service is down, and `place` is only an address or the exporter.
pub(super) fn is_better_named_by_service(
    Track { key, entry, .. }: &Track<'_>,
    place: &str,
) -> bool {
    key.kind == SignalKind::Down
        && key.callee.is_none()
        && key.metric != "up"
        && entry.sentence.contains("{instance}")
        && entry.service_prefix.is_empty()
        && (entry.cluster_wide || is_address(place) || place.contains("exporter"))
}

/// Short enough for a chart.
pub(super) fn write_title(track: &Track<'_>) -> String {
    let Track { key, entry, .. } = track;
    if is_of_requests(track) {
        return title_requests(key);
    }
    // An entry's title describes what a histogram measures, and not how often.
    let is_count = key.measure == Measure::Rate && entry.is_histogram_count(key.metric);
    let is_ready = key.measure == Measure::Down && entry.meaning == Meaning::Ready;
    // The title of what is left of a limit describes the used share.
    let is_remainder = entry.meaning == Meaning::Remaining && key.measure != Measure::Usage;
    let title = if entry.title.is_empty() && entry.is_unlisted() {
        quote_metric(track)
    } else if key.kind == SignalKind::Errors
        && key.measure == Measure::Rate
        && entry.meaning.is_traffic()
    {
        // Screening picked a series of failures, whose share is unknown.
        "Failures".to_owned()
    } else if entry.title.is_empty() && is_ready {
        "Instances not ready".to_owned()
    } else if entry.title.is_empty() || is_count || is_remainder {
        quote_metric(track)
    } else if key.measure == Measure::Share {
        format!("Failures of {}", decapitalize(&fill_in(&entry.title, track)))
    } else if key.measure == Measure::Total && !entry.title.starts_with("Total") {
        // The metric may be that of one partition, but the track adds them up.
        format!("Total {}", decapitalize(&fill_in(&entry.title, track)))
    } else {
        fill_in(&entry.title, track)
    };
    match &key.callee {
        Some(callee) => format!("{title} ({callee})"),
        None => title,
    }
}

/// The metric's own name, and what was computed from it.
fn quote_metric(Track { key, entry, .. }: &Track<'_>) -> String {
    let name = key.metric;
    match key.measure {
        Measure::Share => format!("Failures in {name}"),
        Measure::Mean => format!("Mean of {}", name.trim_end_matches("_sum")),
        Measure::Down if entry.meaning == Meaning::Ready => format!("Instances with {name} at 0"),
        Measure::Usage if entry.meaning == Meaning::Remaining => format!("Use according to {name}"),
        _ => name.to_owned(),
    }
}

fn title_requests(key: &Key<'_>) -> String {
    let [traffic, errors, latency] = match (&key.messages, &key.callee) {
        (Some(Messages::Consumed { .. }), _) => ["Messages handled", "Failures", "Handling time"],
        (Some(_), _) => ["Messages published", "Failed publishing", "Publishing time"],
        (None, Some(_)) => ["Calls", "Failed calls", "Latency of calls"],
        (None, None) => ["Requests", "Errors", "Latency"],
    };
    let title = match key.kind {
        SignalKind::Traffic => traffic,
        SignalKind::Errors => errors,
        _ => latency,
    };
    match &key.callee {
        Some(callee) if key.messages.is_none() => format!("{title} to {callee}"),
        _ => title.to_owned(),
    }
}

/// Replaces each `{label}` with the value that all series of the track have, or else with nothing.
/// `{value}` and `{instance}` are left for the sentence.
pub(super) fn fill_in(template: &str, track: &Track<'_>) -> String {
    let mut words = Vec::new();
    for word in template.split(' ') {
        match word.strip_prefix('{').and_then(|rest| rest.strip_suffix('}')) {
            None | Some("value" | "instance") => words.push(word),
            Some(name) => {
                words.extend(find_first(&track.key.scope, [name]).map(|(_, value)| value))
            }
        }
    }
    words.join(" ")
}

/// An acronym keeps its capitals.
fn decapitalize(name: &str) -> String {
    let mut letters = name.chars();
    let first = letters.next();
    if letters.clone().next().is_some_and(char::is_uppercase) {
        return name.to_owned();
    }
    first.into_iter().flat_map(char::to_lowercase).chain(letters).collect()
}

/// Such as `GET /a`; empty if it has none, or measures messages.
pub(super) fn write_route(track: &Track<'_>, labels: &Labels) -> String {
    if track.key.messages.is_some() {
        return String::new();
    }
    let routes = track.entry.route.iter().filter_map(|name| find_first(labels, [name.as_str()]));
    let route = routes.map(|(_, value)| value).collect::<Vec<_>>().join("/");
    match labels.iter().find(|(label, _)| is_method(label)) {
        Some((_, method)) if route.starts_with('/') => format!("{} {route}", method.to_uppercase()),
        _ => route,
    }
}

fn is_method(label: &str) -> bool {
    label == "method" || label.starts_with("http") && label.ends_with("method")
}

/// The values of the labels that the sentence does not have elsewhere. A number keeps its label.
pub(super) fn write_qualifier(track: &Track<'_>, labels: &[(&str, &str)], route: &str) -> String {
    let entry = &track.entry;
    let mut parts: Vec<String> = Vec::new();
    if !is_of_requests(track) && !track.key.find_topic().is_empty() {
        parts.push(track.key.find_topic().to_owned());
    }
    for (label, value) in labels {
        let is_in_route = !route.is_empty() && (entry.is_route(label) || is_method(label));
        let is_number = value.parse::<f64>().is_ok();
        let is_mentioned = is_in_route
            // The job of an exporter says nothing about what it describes.
            || *label == "job" && !entry.service.is_empty()
            || is_of_requests(track) && names_either_end(track, label, value)
            || !entry.title.is_empty() && entry.when.fixes(label, value)
            || entry.title.to_lowercase().starts_with(&value.to_lowercase())
            || entry.title.contains(&format!("{{{label}}}"))
            || is_number && label.ends_with("id");
        let part = if is_number {
            format!("{} {value}", label.replace(['_', '.'], " "))
        } else {
            (*value).to_owned()
        };
        if !is_mentioned && !parts.contains(&part) {
            parts.push(part);
        }
    }
    parts.truncate(MAX_QUALIFIERS);
    parts.join(", ")
}

/// Whether a label only repeats who sends or serves the requests, or which of the two reports them.
fn names_either_end(Track { key, entry, .. }: &Track<'_>, label: &str, value: &str) -> bool {
    let name = normalize_service(value);
    name == key.service || key.callee.as_ref() == Some(&name) || entry.when.fixes(label, value)
}

/// The track's unit, in the form that `format_figure` accepts.
pub(super) fn find_unit(Track { key, entry, .. }: &Track<'_>) -> String {
    let unit = match entry.find_unit(key.metric) {
        Some(unit) => unit.symbol().to_owned(),
        None => unit_of(&select(key.metric, "")),
    };
    match key.measure {
        Measure::Share | Measure::Shortfall(_) | Measure::Usage => "ratio".to_owned(),
        Measure::Down => String::new(),
        Measure::Total if unit.is_empty() => "messages".to_owned(),
        Measure::Rate if key.kind == SignalKind::Restarts => "/min".to_owned(),
        Measure::Rate if entry.meaning == Meaning::Cpu && unit == "s" => "cores".to_owned(),
        Measure::Rate if entry.is_busy_time(key.metric) => "ratio".to_owned(),
        Measure::Rate => format!("{unit}/s"),
        Measure::Mean | Measure::Level | Measure::Total => unit,
    }
}
