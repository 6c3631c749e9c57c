//! What the catalog or a guess says about some series of a metric.

use super::Condition;
use crate::changes::fetch::labels::{Label, Labels, find_first, is_named};
use evidence::telemetry::normalize_service;
use regex::Regex;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// One `[[metric]]` table, in the format of `docs/reference/playbooks.md`. A field described as
/// "labels" holds the names of labels, whose values are read from each series.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(in crate::changes) struct Entry {
    /// The names of the metrics, without `_sum` or `_count`. `*` matches any text.
    pub names: Vec<String>,
    /// The library or exporter to display, such as `Micrometer`.
    pub family: String,
    /// The matchers that select the series. An empty condition selects all.
    pub when: Condition,
    /// What the series measure.
    pub meaning: Meaning,
    /// The type is guessed if this is `None`.
    #[serde(rename = "type")]
    pub metric_type: Option<MetricType>,
    /// The unit is taken from the metric's name if this is `None`.
    pub unit: Option<Unit>,
    /// The chart's title. If it is empty, the metric's name is used.
    pub title: String,
    /// The wording for a change, such as `The spool is {value} full`.
    pub sentence: String,
    /// Labels that name the service, in order of preference.
    pub service: Vec<String>,
    /// A word to put before the service's name, such as `node`.
    pub service_prefix: String,
    /// Labels that name the instance.
    pub instance: Vec<String>,
    /// Labels that name the service being called.
    pub callee: Vec<String>,
    /// Labels that name the client.
    pub caller: Vec<String>,
    /// Patterns that extract a service's name from the value of a `callee` or `caller` label.
    pub name_patterns: Vec<NamePattern>,
    /// Labels that hold other names of the service, such as its consumer group.
    pub alias: Vec<String>,
    /// Whether the callee, or else the service, is a database.
    pub database: bool,
    /// Whether an `*_info` metric holds the version of a runtime rather than of the application.
    pub runtime: bool,
    /// Labels that name the topic that the service reads.
    pub consumes: Vec<String>,
    /// Labels that name the topic that the service writes.
    pub publishes: Vec<String>,
    /// The metrics that hold this metric's limit, in order of preference.
    pub limit: Vec<Limit>,
    /// Labels that join a series to its limit. If there are none, all labels are used.
    pub limit_on: Vec<String>,
    /// Labels to sum over before a share is calculated.
    pub add_up: Vec<String>,
    /// Whether a `saturation` or `remaining` counter of time is divided by the elapsed time.
    pub share_of_time: bool,
    /// Whether the service label holds a probed URL, whose host identifies the service.
    pub probe: bool,
    /// Whether a series describes a whole cluster rather than one instance.
    pub cluster_wide: bool,
    /// Labels that name the route or operation.
    pub route: Vec<String>,
    /// Labels whose series are combined, such as a CPU's number.
    pub merge: Vec<String>,
    /// A series counts failures if it matches any of these conditions.
    pub failure: Vec<Condition>,
    /// Labels that say how a request ended, besides those in `failure`.
    pub status: Vec<String>,
    /// Whether Inquest guessed this entry. A file cannot set it.
    #[serde(skip)]
    pub is_guess: bool,
    /// Whether a `callee` label counts only if it names a service that the scan has seen.
    pub needs_known_callee: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(in crate::changes) enum Meaning {
    /// Requests that the service served.
    Requests,
    /// Messages that the service handled.
    Messages,
    /// Outgoing calls to the callee.
    Calls,
    /// Another delay, such as the wait for a connection.
    Latency,
    /// A count of failures only.
    Errors,
    /// The share of requests that succeed.
    Success,
    /// The CPU use of an instance.
    Cpu,
    /// The memory use of an instance.
    Memory,
    /// How often an instance has restarted.
    Restarts,
    /// A value of 1 while an instance works.
    Ready,
    /// Messages that wait for a consumer.
    Lag,
    /// The used part of a resource.
    Saturation,
    /// The free part of a resource, which is shown as the percentage used.
    Remaining,
    /// Queued work, such as threads that wait for a connection.
    Waiting,
    /// Time spent working, which is shown as a share of the elapsed time.
    Busy,
    /// A value above 0 while something is wrong.
    Alarm,
    /// A value above 0 once an instance has completed, so that it does not count as down.
    Finished,
    /// Any other level, which stands out if it rises steeply.
    #[default]
    Other,
    /// Work done, which stands out if it was steady and stops.
    Work,
    /// A percentile or maximum, which never makes a service stand out.
    Percentile,
    /// Internals of a runtime or exporter, which never make a service stand out.
    Detail,
    /// A metric that scans skip.
    Ignore,
}

impl Meaning {
    /// Whether metrics with this meaning have first priority to be fetched in full, when a source
    /// is too large to fetch everything.
    pub(crate) fn is_symptom_or_traffic(self) -> bool {
        use Meaning::{Cpu, Errors, Lag, Latency, Memory, Ready, Restarts, Success};
        self.is_traffic()
            || matches!(self, Latency | Errors | Success | Cpu | Memory | Restarts | Ready | Lag)
    }

    /// Whether metrics with this meaning have second priority to be fetched in full, because one of
    /// their series says little without the others.
    pub(crate) fn needs_all_series(self) -> bool {
        use Meaning::{Alarm, Busy, Finished, Remaining, Saturation, Waiting, Work};
        matches!(self, Saturation | Remaining | Waiting | Busy | Alarm | Finished | Work)
    }

    /// Whether it gives traffic, errors and mean latency.
    pub(crate) fn is_traffic(self) -> bool {
        matches!(self, Self::Requests | Self::Messages | Self::Calls)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(in crate::changes) enum MetricType {
    Counter,
    Gauge,
    /// Also a summary.
    Histogram,
}

impl MetricType {
    /// Reads a type in a source's metadata; `None` for one that says nothing, such as `unknown`.
    pub(crate) fn parse_declared(word: &str) -> Option<Self> {
        match word {
            "counter" => Some(Self::Counter),
            "gauge" => Some(Self::Gauge),
            "histogram" | "summary" => Some(Self::Histogram),
            _ => None,
        }
    }

    /// Whether the series with this name only grows. A summary's quantiles do not.
    pub(crate) fn only_grows(self, name: &str) -> bool {
        match self {
            Self::Counter => true,
            Self::Gauge => false,
            Self::Histogram => name.ends_with("_sum") || name.ends_with("_count"),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(in crate::changes) enum Unit {
    Seconds,
    Milliseconds,
    Microseconds,
    Nanoseconds,
    Bytes,
    Ratio,
    Percent,
    Cores,
    Count,
}

impl Unit {
    /// The unit's symbol, in the form that `format_value` accepts.
    pub(crate) fn symbol(self) -> &'static str {
        match self {
            Self::Seconds => "s",
            Self::Milliseconds => "ms",
            Self::Microseconds => "µs",
            Self::Nanoseconds => "ns",
            Self::Bytes => "bytes",
            Self::Ratio => "ratio",
            Self::Percent => "%",
            Self::Cores => "cores",
            Self::Count => "",
        }
    }

    /// The number of these units in one second; `None` unless this is a unit of time.
    pub(crate) fn units_in_one_second(self) -> Option<f64> {
        match self {
            Self::Seconds => Some(1.0),
            Self::Milliseconds => Some(1e3),
            Self::Microseconds => Some(1e6),
            Self::Nanoseconds => Some(1e9),
            _ => None,
        }
    }
}

/// Matches the whole value of a label, and captures the name of a service in its first group.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub(in crate::changes) struct NamePattern {
    text: String,
    whole: Regex,
}

impl From<NamePattern> for String {
    fn from(pattern: NamePattern) -> Self {
        pattern.text
    }
}

impl TryFrom<String> for NamePattern {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let regex = Regex::new(&format!("^(?:{text})$")).map_err(|cause| cause.to_string())?;
        if regex.captures_len() < 2 {
            return Err(format!("`{text}` has no group for the name"));
        }
        Ok(Self { text, whole: regex })
    }
}

/// A gauge that holds a limit, written as its name with optional matchers in braces.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub(in crate::changes) struct Limit {
    pub metric: String,
    pub when: Condition,
}

impl TryFrom<String> for Limit {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        // A bare `name` is read as `name{}`, in which only `}` follows the opening brace.
        let (metric, matchers) = text.split_once('{').unwrap_or((&text, "}"));
        match matchers.strip_suffix('}') {
            Some(matchers) if !metric.is_empty() && !metric.contains(char::is_whitespace) => {
                Ok(Self { metric: metric.to_owned(), when: matchers.to_owned().try_into()? })
            }
            _ => Err(format!("`{text}` is not the name of a metric with optional matchers")),
        }
    }
}

impl From<Limit> for String {
    fn from(Limit { metric, when }: Limit) -> Self {
        if when.is_empty() { metric } else { format!("{metric}{{{}}}", Self::from(when)) }
    }
}

/// A service at the other end of a call.
pub(in crate::changes) struct Peer<'a> {
    /// The label that names it.
    pub label: &'a str,
    pub value: &'a str,
    pub service: String,
    /// Where the name starts and ends in the value.
    position: std::ops::Range<usize>,
}

impl Peer<'_> {
    /// A pattern cannot tell where a namespace with a hyphen ends, as in `my-team-mail-80`. So if it
    /// cut off the start of the value, the longest of these namespaces that fits is cut off instead.
    pub(crate) fn strip_namespace(&self, namespaces: &BTreeSet<String>) -> String {
        let name = (self.find_namespace(namespaces))
            .and_then(|namespace| self.value.get(namespace.len() + 1..self.position.end));
        name.map_or_else(|| self.service.clone(), normalize_service)
    }

    /// The longest of the namespaces with which the value starts, if a pattern cut off that start.
    pub(crate) fn find_namespace<'n>(
        &self,
        namespaces: impl IntoIterator<Item = &'n String>,
    ) -> Option<&'n str> {
        let start = self.value.get(..self.position.end).filter(|_| self.position.start > 0)?;
        let precedes_name = |namespace: &&str| {
            let name = start.strip_prefix(*namespace).and_then(|rest| rest.strip_prefix('-'));
            name.is_some_and(|name| !name.is_empty())
        };
        let fitting = namespaces.into_iter().map(String::as_str).filter(precedes_name);
        fitting.max_by_key(|namespace| namespace.len())
    }
}

impl Entry {
    /// Whether its series are about a callee, rather than their own service.
    pub(crate) fn describes_calls(&self) -> bool {
        self.meaning == Meaning::Calls || !self.callee.is_empty()
    }

    pub(crate) fn is_histogram_count(&self, name: &str) -> bool {
        self.metric_type == Some(MetricType::Histogram) && name.ends_with("_count")
    }

    /// Whether the series with this name holds the time that an instance was busy.
    pub(crate) fn is_busy_time(&self, name: &str) -> bool {
        self.meaning == Meaning::Busy && !self.is_histogram_count(name)
    }

    /// Whether the metric is a counter whose increase is read as a share, either of the elapsed
    /// time or of another counter's increase.
    pub(crate) fn is_counted_share(&self) -> bool {
        self.metric_type == Some(MetricType::Counter)
            && (self.share_of_time || !self.limit.is_empty())
    }

    /// Whether the share replaces the metric's raw value, so that the entry's sentence describes
    /// the share.
    pub(crate) fn describes_share(&self) -> bool {
        self.meaning == Meaning::Remaining || self.is_counted_share()
    }

    /// The labels over which a share of the time is averaged, such as a CPU's number.
    pub(crate) fn list_averaged(&self) -> &[String] {
        if self.share_of_time { &self.merge } else { &[] }
    }

    /// The number of the entry's units in one second. An entry without a unit of time is assumed to
    /// use seconds.
    pub(crate) fn units_in_one_second(&self) -> f64 {
        self.unit.and_then(Unit::units_in_one_second).unwrap_or(1.0)
    }

    /// Whether the entry belongs to no family of the catalog. That is true of a guess, and of a
    /// configured entry copied from a guess.
    pub(crate) fn is_unlisted(&self) -> bool {
        self.family.is_empty()
    }

    pub(crate) fn find_topic<'a>(&self, labels: &'a Labels) -> Option<Label<'a>> {
        let names = self.consumes.iter().chain(&self.publishes).map(String::as_str);
        find_first(labels, names).map(Label::from)
    }

    pub(crate) fn find_alias<'a>(&self, labels: &'a Labels) -> Option<&'a str> {
        find_first(labels, self.alias.iter().map(String::as_str)).map(|(_, value)| value)
    }

    /// Whether it is a histogram of requests, calls or messages.
    pub(crate) fn is_traffic_histogram(&self) -> bool {
        self.meaning.is_traffic() && self.metric_type == Some(MetricType::Histogram)
    }

    /// The condition by which the series counts failures, if it does.
    pub fn find_failure(&self, labels: &Labels) -> Option<&Condition> {
        self.failure.iter().find(|condition| condition.matches(labels))
    }

    /// The labels that can tell a failure from a success.
    pub(crate) fn list_failure_labels(&self) -> impl Iterator<Item = &str> {
        self.failure.iter().flat_map(Condition::list_labels)
    }

    /// The labels that say how a request ended.
    pub(crate) fn list_status_labels(&self) -> impl Iterator<Item = &str> {
        self.list_failure_labels().chain(self.status.iter().map(String::as_str))
    }

    pub(crate) fn is_status(&self, label: &str) -> bool {
        self.list_status_labels().any(|name| is_named(label, name))
    }

    pub(crate) fn is_route(&self, label: &str) -> bool {
        self.route.iter().any(|name| is_named(label, name))
    }

    /// The services that these labels name. A mesh writes `unknown` for a peer outside of it, and a
    /// proxy `-` for none.
    pub(crate) fn list_peers<'a>(&self, names: &[String], labels: &'a Labels) -> Vec<Peer<'a>> {
        let mut peers = Vec::new();
        for (label, value) in names.iter().filter_map(|name| find_first(labels, [name.as_str()])) {
            let captured =
                self.name_patterns.iter().find_map(|pattern| pattern.whole.captures(value)?.get(1));
            let name = captured.map_or(value, |group| group.as_str());
            if !matches!(name, "" | "-" | "unknown") {
                let position = captured.map_or(0..value.len(), |group| group.range());
                peers.push(Peer { label, value, service: normalize_service(name), position });
            }
        }
        peers
    }

    /// The unit of the series with this name, if it is known. A histogram's `_count` is a plain
    /// count, whatever unit the histogram measures in.
    pub fn find_unit(&self, name: &str) -> Option<Unit> {
        if self.is_histogram_count(name) {
            return Some(Unit::Count);
        }
        self.unit
    }
}
