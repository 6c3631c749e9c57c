//! Writes each guess as the entry that gives the same reading from the configuration.
//!
//! A guess names every label that is common anywhere, and its entry keeps those that the metric has.
//! The parts of a histogram share an entry. If the catalog covers some series of the metric, its
//! entries are written first, because the configured one would otherwise take those series too.
//!
//! For example, `mail_request_seconds_sum` and `_count` have the labels `job` and `code`. They give
//! one entry for `mail_request_seconds`, a histogram of requests whose `failure` tests only `code`.

use super::toml_text::{to_table, write_table};
use super::{Inputs, ReadMetric, ReadSeries, join_names};
use crate::changes::fetch::labels::find_first;
use crate::changes::fetch::samples::Raw;
use crate::changes::interpret::catalog::{
    Condition, Entry, Meaning, MetricType, can_have_type, escape_name, guess,
};
use service_types::changes::GuessedMetric;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use toml::{Table, Value};

/// Room for about 200 usual entries. Nobody reviews more, and the report must stay quick to parse.
const MAX_BYTES: usize = 60_000;

pub(super) struct Guesses {
    pub count: usize,
    /// The guesses that fit the size limit, the most important first.
    pub first: Vec<GuessedMetric>,
}

/// A guessed metric, or a histogram whose parts were guessed alike.
struct Guess<'a> {
    name: &'a str,
    meaning: Meaning,
    description: String,
    /// In order of preference, and without `names`.
    tables: Vec<Table>,
}

pub(super) fn list(inputs: &Inputs<'_>, metrics: &[ReadMetric<'_>]) -> Guesses {
    let mut families: BTreeMap<&str, Vec<&ReadMetric<'_>>> = BTreeMap::new();
    for read in metrics {
        families.entry(find_stem(inputs, read.name)).or_default().push(read);
    }
    let mut guesses = Vec::new();
    for (stem, parts) in families {
        let own = parts.iter().filter_map(|part| describe(inputs, part)).collect();
        guesses.extend(join_parts(stem, own, parts.len()));
    }
    let signals = inputs.report.signals.iter().filter(|signal| signal.stands_out());
    let leads: BTreeSet<&str> =
        signals.map(|signal| find_stem(inputs, &signal.shift.name)).collect();
    guesses.sort_by_key(|guess| {
        let is_lead = leads.contains(find_stem(inputs, guess.name));
        (!is_lead, !guess.meaning.is_symptom_or_traffic(), guess.meaning == Meaning::Detail)
    });
    let mut first = Vec::new();
    let mut bytes = 0;
    for written in guesses.iter().map(Guess::write) {
        let size = written.name.len() + written.description.len() + written.entry.len();
        if bytes + size <= MAX_BYTES {
            bytes += size;
            first.push(written);
        }
    }
    Guesses { count: guesses.len(), first }
}

/// The name of the histogram that a metric is part of, or else its own.
fn find_stem<'a>(inputs: &Inputs<'_>, name: &'a str) -> &'a str {
    if inputs.listing.find_stated_type(name) != Some(MetricType::Histogram) {
        return name;
    }
    name.strip_suffix("_sum").or_else(|| name.strip_suffix("_count")).unwrap_or(name)
}

/// One guess for a histogram, if all of its parts have the same.
fn join_parts<'a>(stem: &'a str, mut guesses: Vec<Guess<'a>>, part_count: usize) -> Vec<Guess<'a>> {
    let Some(first) = guesses.first() else { return guesses };
    let is_histogram = |table: &Table| table.get("type") == Some(&Value::from("histogram"));
    let is_uniform = guesses.len() == part_count
        && first.tables.iter().all(is_histogram)
        && guesses.iter().all(|other| other.tables == first.tables);
    if is_uniform {
        guesses.truncate(1);
        guesses.iter_mut().for_each(|guess| guess.name = stem);
    }
    guesses
}

/// `None` unless a series of the metric was guessed.
fn describe<'a>(inputs: &Inputs<'_>, read: &ReadMetric<'a>) -> Option<Guess<'a>> {
    // If no series of a catalog metric was fetched, it is unknown whether any of them would need
    // the guess.
    let is_listed = read.metric.list_entries().any(|entry| !entry.is_guess);
    let is_read_by_guess = |entry: &Arc<Entry>| entry.is_guess && entry.meaning != Meaning::Ignore;
    if read.series.is_empty() && is_listed || !read.takes(is_read_by_guess) {
        return None;
    }
    let labels = list_labels(inputs, read);
    let fallback = settle(read, read.metric.list_entries().last()?);
    let mut tables = Vec::new();
    for entry in read.metric.list_entries().filter(|entry| !entry.when.is_empty()) {
        if !entry.is_guess {
            tables.push(narrow(read, entry, &labels)?);
        } else if read.takes(|taken| std::ptr::eq(taken.as_ref(), entry)) {
            tables.push(narrow(read, &settle(read, entry), &labels)?);
        }
    }
    tables.push(narrow(read, &fallback, &labels)?);
    let description = write_description(inputs, read, &fallback);
    Some(Guess { name: read.name, meaning: fallback.meaning, description, tables })
}

/// With underscores for dots. Unless the scan saw all of its series, those of the whole source count.
fn list_labels(inputs: &Inputs<'_>, read: &ReadMetric<'_>) -> BTreeSet<String> {
    let mut labels: BTreeSet<&str> =
        read.series.iter().flat_map(|series| series.labels.keys()).map(String::as_str).collect();
    if read.is_partial() {
        labels.extend(inputs.listing.list_labels());
    }
    labels.into_iter().map(|label| label.replace('.', "_")).collect()
}

/// Writes into the entry the corrections that the scan inferred from the series. The scan trusts a
/// configured entry, and would not infer them again.
fn settle(read: &ReadMetric<'_>, guessed: &Entry) -> Entry {
    let mut entry = guessed.clone();
    let series: Vec<&Raw> = read.series.iter().map(|series| series.raw).collect();
    let is_declared_growing = entry.metric_type.is_some_and(|stated| stated.only_grows(read.name));
    if is_declared_growing && !guess::behaves_as_counter(read.name, entry.metric_type, &series) {
        // It is called a counter, but keeps falling, so it counts no work.
        entry.metric_type = Some(MetricType::Gauge);
        if entry.meaning == Meaning::Work {
            entry.meaning = Meaning::Other;
        }
    }
    let is_foreign = |series: &ReadSeries<'_>| guess::has_foreign_status(guessed, series.labels);
    if entry.meaning.is_traffic() && read.series.iter().any(is_foreign) {
        let is_mean = entry.is_traffic_histogram() && read.name.ends_with("_sum");
        if !is_mean {
            entry.meaning = Meaning::Other;
        }
    }
    // The meaning stays, since it also decides which metrics of a large source are read whole.
    if entry.metric_type.is_some_and(|stated| !can_have_type(entry.meaning, stated)) {
        entry.metric_type = None;
    }
    entry
}

/// The keys of an entry, without the labels that the metric lacks.
fn narrow(read: &ReadMetric<'_>, entry: &Entry, labels: &BTreeSet<String>) -> Option<Table> {
    let spell = |name: &str| labels.get(&name.replace('.', "_")).map(String::as_str);
    let mut narrowed = entry.clone();
    for names in
        [&mut narrowed.callee, &mut narrowed.caller, &mut narrowed.route, &mut narrowed.status]
    {
        names.retain(|name| spell(name).is_some());
    }
    // A latency keeps `needs_known_callee` even without a callee label, because the flag also marks
    // the duration as that of requests served.
    if narrowed.callee.is_empty() && entry.meaning != Meaning::Latency {
        narrowed.needs_known_callee = false;
    }
    let mut table = to_table(&narrowed).ok()?;
    let write = |condition: &Condition| {
        let text = condition.write(spell)?;
        Some(if text.is_empty() { String::from(condition.clone()) } else { text })
    };
    let failure: Vec<String> = entry.failure.iter().filter_map(write).collect();
    // A missing `failure` stands for the guessed conditions, and an empty one for none.
    let has_default = entry.is_guess && (failure.is_empty() || read.is_partial());
    if has_default {
        table.remove("failure");
    } else if !failure.is_empty() {
        table.insert("failure".to_owned(), Value::from(failure));
    }
    Some(table)
}

/// Such as `Requests served, from a counter. Failures are marked in code`.
fn write_description(inputs: &Inputs<'_>, read: &ReadMetric<'_>, entry: &Entry) -> String {
    let source = match entry.metric_type {
        Some(MetricType::Counter) => ", from a counter",
        Some(MetricType::Gauge) => ", from a gauge",
        Some(MetricType::Histogram) => ", from a histogram",
        None => "",
    };
    let series: Vec<&Raw> = read.series.iter().map(|series| series.raw).collect();
    let stated = inputs.listing.find_stated_type(read.name);
    let is_level = entry.meaning.is_traffic()
        && entry.metric_type.is_none()
        && !guess::behaves_as_counter(read.name, stated, &series);
    if is_level {
        return "A level, such as requests in flight, since it does not behave as a counter"
            .to_owned();
    }
    let mut parts = vec![format!("{}{source}", name_meaning(entry.meaning))];
    let find_present = |name: &str| {
        let mut found = read.series.iter().filter_map(|series| find_first(series.labels, [name]));
        found.next().map(|(label, _)| label)
    };
    let statuses: BTreeSet<&str> = entry.list_failure_labels().filter_map(find_present).collect();
    if !statuses.is_empty() && entry.metric_type != Some(MetricType::Gauge) {
        parts.push(format!("Failures are marked in {}", join_names(statuses.into_iter())));
    }
    let mut own_tracks = inputs.tracks.iter().filter(|track| track.key.metric == read.name);
    if own_tracks.any(|track| track.key.callee.is_some())
        && let Some(label) = entry.callee.iter().find_map(|name| find_present(name))
    {
        parts.push(format!("The callee is in {label}"));
    }
    if read.takes(|taken| !taken.is_guess) {
        parts.push("The catalog covers its other series".to_owned());
    }
    parts.join(". ")
}

pub(super) fn name_meaning(meaning: Meaning) -> &'static str {
    match meaning {
        Meaning::Requests => "Requests served",
        Meaning::Messages => "Messages handled",
        Meaning::Calls => "Calls made",
        Meaning::Latency => "A duration that users wait for",
        Meaning::Errors => "Failures",
        Meaning::Success => "The share that succeeds",
        Meaning::Cpu => "CPU use",
        Meaning::Memory => "Memory use",
        Meaning::Restarts => "Restarts",
        Meaning::Ready => "Whether an instance works",
        Meaning::Lag => "Lag",
        Meaning::Saturation => "Use of a limited resource",
        Meaning::Remaining => "What is left of a limit",
        Meaning::Finished => "Whether an instance has completed its work",
        Meaning::Waiting => "Work that is held up",
        Meaning::Busy => "Time spent",
        Meaning::Alarm => "Whether something is wrong",
        Meaning::Other => "A level or mean",
        Meaning::Work => "Work done",
        Meaning::Percentile => "A percentile or maximum",
        Meaning::Detail => "An internal detail",
        Meaning::Ignore => "Ignored",
    }
}

impl Guess<'_> {
    fn write(&self) -> GuessedMetric {
        let write_entry = |table: &Table| {
            let mut table = table.clone();
            table.insert("names".to_owned(), Value::from(vec![escape_name(self.name)]));
            write_table(&table)
        };
        let mut written = GuessedMetric { name: self.name.to_owned(), ..GuessedMetric::default() };
        written.description.clone_from(&self.description);
        written.entry = self.tables.iter().map(write_entry).collect::<Vec<_>>().join("\n");
        written
    }
}
