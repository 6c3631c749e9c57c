//! How well the samples of a broker cover a window, and the nearest window that is covered well enough.

use super::readings::{RequestMetrics, find_broker};
use super::samples::secs_between;
use evidence::reading::Series;
use evidence::time::{Micros, Window, default_step};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The fewest samples whose median can ignore an outlier.
pub(super) const MIN_SAMPLES: usize = 3;
/// The most points per series in a reading, which has about 150 series per broker.
pub(super) const MAX_POINTS: u32 = 121;
/// A broker has stopped reporting when its last sample is older than this many scrape intervals and a tenth of the window.
const MAX_MISSED_SCRAPES: f64 = 4.0;
/// How many scrape times are tried for each edge of a suggested window.
const EDGE_CANDIDATES: usize = 16;

/// The samples behind the result for one broker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BrokerSamples {
    /// The broker's name in the source.
    pub broker: String,
    /// Real samples inside the incident window.
    pub incident: usize,
    /// Real samples inside the healthy window.
    pub healthy: usize,
    /// Samples the incident window would hold without failed scrapes, estimated from the best-covered broker.
    pub expected: Option<usize>,
    /// Seconds from the last sample to the end of the incident window.
    pub age_secs: Option<i64>,
    /// The approximate time of a restart in or shortly before the incident window.
    pub restarted_at: Option<Micros>,
    /// Set if the samples do not support a verdict.
    pub shortfall: Option<SampleShortfall>,
}

/// Why a broker's samples do not support a verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SampleShortfall {
    /// The broker has samples in the healthy window only.
    NoSamples,
    /// Fewer than three samples in the incident window.
    TooFewSamples,
    /// Fewer than three samples in the healthy window.
    TooFewHealthySamples,
    /// The samples span less than half of the window.
    ShortSpan,
    /// The samples end well before the window does. Earlier gaps matter less, because counters and percentiles remember them.
    StoppedReporting,
    /// The broker was under stress during this period only, which is too little of the window to describe it.
    BriefEpisode(Window),
}

/// When each broker was scraped successfully.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScrapeTimes {
    by_broker: BTreeMap<String, Vec<Micros>>,
    step_secs: u32,
}

impl ScrapeTimes {
    /// Reads series that have a point for each step with a successful scrape.
    pub fn read(series: &[Series], step_secs: u32) -> Self {
        let mut by_broker: BTreeMap<String, Vec<Micros>> = BTreeMap::new();
        for series in series {
            let Some(broker) = find_broker(series) else { continue };
            let times = by_broker.entry(broker.to_owned()).or_default();
            times.extend(series.points.iter().map(|point| point.at));
            times.sort();
            times.dedup();
        }
        Self { by_broker, step_secs }
    }

    pub(super) fn known_to(metrics: &RequestMetrics) -> Self {
        metrics.nearby_scrapes.clone().unwrap_or_else(|| Self {
            by_broker: metrics
                .by_broker
                .iter()
                .map(|(name, broker)| (name.clone(), broker.scrapes.clone()))
                .collect(),
            step_secs: metrics.step_secs,
        })
    }

    /// The window closest to `target` with enough samples of `broker`, and of as many other brokers as possible.
    pub(super) fn find_nearest_window(
        &self,
        broker: &str,
        target: Window,
        interval_secs: Option<f64>,
    ) -> Option<Window> {
        let scrapes = self.by_broker.get(broker)?;
        let nearest_to = |edge: Micros| {
            let mut times = scrapes.clone();
            times.sort_by_key(|at| at.0.abs_diff(edge.0));
            times.truncate(EDGE_CANDIDATES);
            times
        };
        let ends = nearest_to(target.end);
        let starts = nearest_to(target.start)
            .into_iter()
            .map(|at| at.plus_secs(-i64::from(self.step_secs.max(1))));
        let candidates = starts
            .flat_map(|start| ends.iter().filter_map(move |end| Window::new(start, *end)))
            .map(round_to_step);
        // One extra sample, because a counter yields one rate fewer than it has samples.
        candidates.filter(|window| select(scrapes, *window).len() > MIN_SAMPLES).min_by_key(
            |window| {
                let lacking = self.by_broker.values().filter_map(|times| {
                    find_shortfall(select(times, *window), *window, interval_secs)
                });
                (
                    !window.overlaps(target),
                    lacking.count(),
                    window.start.0.abs_diff(target.start.0) + window.end.0.abs_diff(target.end.0),
                )
            },
        )
    }
}

fn select(times: &[Micros], window: Window) -> &[Micros] {
    times
        .get(
            times.partition_point(|at| *at <= window.start)
                ..times.partition_point(|at| *at <= window.end),
        )
        .unwrap_or_default()
}

/// Extends a window to a whole number of steps, so that a reading includes its last sample.
fn round_to_step(window: Window) -> Window {
    let step = i64::from(default_step(window, MAX_POINTS));
    Window {
        start: window.start,
        end: window.start.plus_secs((window.secs() + step - 1) / step * step),
    }
}

/// Estimates the seconds between samples of the incident window when no scrape fails.
pub(super) fn estimate_interval(
    healthy: &RequestMetrics,
    incident: &RequestMetrics,
) -> Option<f64> {
    let mean_gap = |metrics: &RequestMetrics| {
        let scrapes = metrics
            .by_broker
            .values()
            .map(|broker| &broker.scrapes)
            .max_by_key(|scrapes| scrapes.len())?;
        let span = secs_between(*scrapes.first()?, *scrapes.last()?);
        (scrapes.len() >= MIN_SAMPLES).then(|| span / (scrapes.len() - 1) as f64)
    };
    [healthy, incident]
        .into_iter()
        .filter_map(mean_gap)
        .reduce(f64::min)
        .map(|secs| secs.max(incident.step_secs.into()))
}

pub(super) fn find_shortfall(
    scrapes: &[Micros],
    window: Window,
    interval_secs: Option<f64>,
) -> Option<SampleShortfall> {
    let (Some(first), Some(last)) = (scrapes.first(), scrapes.last()) else {
        return Some(SampleShortfall::NoSamples);
    };
    let (length, interval) =
        (secs_between(window.start, window.end), interval_secs.unwrap_or_default());
    if scrapes.len() < MIN_SAMPLES {
        Some(SampleShortfall::TooFewSamples)
    } else if secs_between(*first, *last) + interval < length / 2.0 {
        Some(SampleShortfall::ShortSpan)
    } else {
        (secs_between(*last, window.end) > (MAX_MISSED_SCRAPES * interval).max(length / 10.0))
            .then_some(SampleShortfall::StoppedReporting)
    }
}
