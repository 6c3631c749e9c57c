//! Metrics that show whether a broker stalls.

use super::brokers::broker_label;
use super::roles::is_context;
use super::{MAX_PROCESSOR_IDLE, share_unit};
use evidence::query::promql;
use evidence::reading::Series;
use evidence::time::Micros;
use evidence::values::number::Number;
use std::collections::{BTreeMap, BTreeSet};

/// A number by which brokers can be ranked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Signal {
    /// Local time of followers' fetches, 75th or any other percentile, in ms: 1 to 2 on a healthy
    /// broker.
    FollowerLocalTime,
    /// Idle share of network processors, from 0 to 1; less is worse.
    ProcessorIdle,
    /// The same from 0 to 100.
    ProcessorIdlePercent,
    /// Length of the request queue.
    RequestQueue,
    /// Any other metric. Higher is worse, except for idle metrics.
    Other(String),
}

impl Signal {
    /// Classifies a query and infers the unit from all values of its response.
    pub fn of_answer(query: &str, series: &[Series]) -> Self {
        let values = series
            .iter()
            .filter(|one| !is_context(one))
            .flat_map(|one| &one.points)
            .map(|point| point.value.value());
        match Self::of(query) {
            Self::ProcessorIdle if share_unit(values, MAX_PROCESSOR_IDLE) < 1.0 => {
                Self::ProcessorIdlePercent
            }
            signal => signal,
        }
    }

    /// Like [`Self::of`], but `None` instead of [`Self::Other`]. Pages classify every query of an
    /// incident, so one that has no part of a known name, even in escapes, is not parsed.
    pub fn find_known(query: &str) -> Option<Self> {
        let text = query.to_ascii_lowercase();
        let parts = ["fetchfollower", "idle", "requestqueuesize", "\\"];
        let signal = parts.iter().any(|part| text.contains(part)).then(|| Self::of(query));
        signal.filter(|signal| !matches!(signal, Self::Other(_)))
    }

    /// Classifies a query by its metric names.
    pub fn of(query: &str) -> Self {
        let names = promql::metric_names(query);
        let has = |parts: &[&str]| {
            names
                .iter()
                .any(|name| parts.iter().all(|part| name.to_ascii_lowercase().contains(part)))
        };
        let is_local_time = has(&["localtimems"])
            || has(&["requestmetrics", "percentile"]) && query.contains("LocalTimeMs");
        // Without rules the JMX exporter has one metric for several values, which this label tells
        // apart.
        let named = [names.clone(), promql::exactly(query, "name")].concat();
        let all = named.join(" ").to_ascii_lowercase();
        if is_local_time && query.contains("FetchFollower") {
            Self::FollowerLocalTime
        } else if all.contains("processor") && all.contains("idle") && !all.contains("handler") {
            Self::ProcessorIdle
        } else if all.contains("requestqueuesize") {
            Self::RequestQueue
        } else {
            Self::Other(named.join(", "))
        }
    }

    /// Its name, with its unit in parentheses.
    pub fn label(&self) -> String {
        match self {
            Self::FollowerLocalTime => "FetchFollower local time (ms)".to_owned(),
            Self::ProcessorIdle => "idle share of network processors".to_owned(),
            Self::ProcessorIdlePercent => "idle network processors (%)".to_owned(),
            Self::RequestQueue => "request queue (requests)".to_owned(),
            Self::Other(names) => names.clone(),
        }
    }

    pub fn less_is_worse(&self) -> bool {
        match self {
            Self::ProcessorIdle | Self::ProcessorIdlePercent => true,
            Self::FollowerLocalTime | Self::RequestQueue => false,
            Self::Other(names) => names.to_ascii_lowercase().contains("idle"),
        }
    }
}

/// Each broker's worst value at the latest sample time up to `at`, or else at the first. `None` if
/// the series have no broker label.
pub fn worst_per_broker(
    signal: &Signal,
    series: &[Series],
    at: Micros,
) -> Option<(Micros, Vec<(String, Number)>)> {
    let label = broker_label(series)?;
    let series: Vec<&Series> = series.iter().filter(|one| !is_context(one)).collect();
    let times: BTreeSet<Micros> =
        series.iter().flat_map(|one| one.points.iter().map(|point| point.at)).collect();
    let at = times.range(..=at).next_back().or_else(|| times.first()).copied()?;
    let mut worst: BTreeMap<String, Number> = BTreeMap::new();
    for one in series {
        let Some(point) =
            one.points.iter().find(|point| point.at == at && !point.value.value().is_nan())
        else {
            continue;
        };
        let is_worse = |other: &Number| {
            let (one, other) = (point.value.value(), other.value());
            if signal.less_is_worse() { one < other } else { one > other }
        };
        let broker = one.label(label)?.to_owned();
        if worst.get(&broker).is_none_or(is_worse) {
            worst.insert(broker, point.value.clone());
        }
    }
    Some((at, worst.into_iter().collect()))
}
