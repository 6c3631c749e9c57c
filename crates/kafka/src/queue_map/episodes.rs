//! Finds the separate periods of stress in a window, and judges each one on its own samples.

use super::assessment::{Assessment, Conclusion};
use super::coverage::{SampleShortfall, estimate_interval};
use super::load::{BUSY_FRACTION, DECAYED_FRACTION, SPIKE_FACTOR, WARM_UP_SECS, select_busy};
use super::metric::IdleKind;
use super::readings::{BrokerMetrics, RequestMetrics, find_broker};
use super::samples::{Sample, Trace, secs_between};
use super::spread::{P99, ROUNDING_MS};
use super::stages::{list_requests, waits_by_design};
use super::{
    ClientLatency, Cluster, Comparison, QueueMap, SharedRise, Stage, Timer, queue_map, text,
};
use evidence::query::Query;
use evidence::reading::Series;
use evidence::time::Window;
use std::cmp::Reverse;

/// A pause of up to this many seconds, or [`MAX_PAUSE_STEPS`] steps, does not end an episode.
const MAX_PAUSE_SECS: i64 = 20;
const MAX_PAUSE_STEPS: i64 = 3;
/// A decaying percentile that rises by this factor shows new slow requests.
const RENEWED_RISE: f64 = 1.1;
/// Only a broker's longest periods are judged.
const MAX_PER_BROKER: usize = 6;
/// The text names only the most relevant episodes.
const MAX_DESCRIBED: usize = 5;

/// A period in which one broker was slow or its threads were busy.
#[derive(Clone, Debug, PartialEq)]
pub struct StressPeriod {
    /// The broker's name in the source.
    pub broker: String,
    /// From the last sample before the stress to the last one that shows it.
    pub window: Window,
    /// The verdict on this period alone.
    pub conclusion: Conclusion,
    /// The verdict in one sentence.
    pub summary: String,
    has_busy_threads: bool,
    /// The same stage rose alike on the other brokers.
    is_shared: bool,
}

impl StressPeriod {
    /// Whether it would single out its broker for what the map finds on all of them.
    fn is_common(&self, map: &QueueMap) -> bool {
        let Conclusion::SharedRise(rise) = &map.conclusion else {
            return self.is_shared && !self.has_busy_threads;
        };
        let is_minor = self.conclusion.slow_stage().is_some_and(|slow| rise.outweighs(slow));
        self.is_shared || is_minor && !self.has_busy_threads
    }
}

/// The response for an incident window, with the healthy window to compare it with.
#[derive(Clone, Copy)]
pub struct EpisodeSearch<'a> {
    query: &'a Query,
    series: &'a [Series],
    incident: &'a RequestMetrics,
    healthy: &'a RequestMetrics,
}

impl<'a> EpisodeSearch<'a> {
    /// `incident` must have been read from `query` and `series`.
    pub fn new(
        query: &'a Query,
        series: &'a [Series],
        incident: &'a RequestMetrics,
        healthy: &'a RequestMetrics,
    ) -> Self {
        Self { query, series, incident, healthy }
    }

    /// The episodes, earliest first. A broker with busy threads slows its peers, so their slow
    /// requests during that time are not episodes of their own.
    pub fn find(self) -> Vec<StressPeriod> {
        let cluster = self.build_cluster(self.incident, self.query.window);
        let brokers: Vec<Comparison<'_>> =
            self.incident.by_broker.keys().filter_map(|name| compare(&cluster, name)).collect();
        let mut episodes: Vec<StressPeriod> = brokers
            .iter()
            .flat_map(|broker| self.judge_all(broker.broker, broker.list_busy_periods(), true))
            .collect();
        let busy: Vec<Window> = episodes.iter().map(|episode| episode.window).collect();
        for broker in &brokers {
            let mut periods = broker.list_slow_periods();
            periods.retain(|period| !busy.iter().any(|other| other.overlaps(*period)));
            episodes.extend(self.judge_all(broker.broker, periods, false));
        }
        for episode in &mut episodes {
            let slow = episode.conclusion.slow_stage();
            if let Some(rise) =
                slow.and_then(|slow| SharedRise::find(&brokers, slow, episode.window))
            {
                (episode.summary, episode.is_shared) = (rise.describe(), true);
            }
        }
        episodes.sort_by_key(|episode| episode.window.start);
        episodes
    }

    /// Lists the episodes in `whole`, the map of the whole window. If that names no stage, or a
    /// broker without an episode during `impact`, returns the map of the main episode instead.
    pub fn focus(
        self,
        whole: QueueMap,
        episodes: &[StressPeriod],
        broker: Option<&str>,
        impact: Option<Window>,
        client: Option<&ClientLatency>,
    ) -> QueueMap {
        let is_in_impact =
            |one: &StressPeriod| impact.is_some_and(|impact| impact.overlaps(one.window));
        let mut ranked: Vec<&StressPeriod> = episodes.iter().collect();
        ranked.sort_by_key(|one| {
            Reverse((is_in_impact(one), one.has_busy_threads, !one.is_shared, one.window.secs()))
        });
        let main = ranked.iter().find(|one| {
            one.conclusion.slow_stage().is_some()
                && broker.is_none_or(|name| one.broker == name)
                && !(names_none(&whole) && one.is_common(&whole))
        });
        let misses_impact =
            !episodes.iter().any(|one| one.broker == whole.broker && is_in_impact(one));
        let focused = main
            .filter(|_| {
                !names_follower(&whole) && !matches!(whole.conclusion, Conclusion::Throttled(_))
            })
            .filter(|main| whole.first.is_none() || is_in_impact(main) && misses_impact)
            .and_then(|main| {
                // Without busy threads, the usual rules decide whether a broker can be singled out.
                let broker = main.has_busy_threads.then_some(main.broker.as_str()).or(broker);
                let metrics = self.read(self.series, main.window);
                let map = queue_map(broker, &metrics, Some(self.healthy), client)?;
                let is_of_main = map.first.is_some() && map.broker == main.broker;
                let is_newly_shared = names_none(&map) && !names_none(&whole);
                (is_of_main || names_follower(&map) || is_newly_shared)
                    .then_some((map, main.window))
            });
        let mut sentences = Vec::new();
        let mut map = match focused {
            Some((mut map, window)) => {
                sentences.push(format!("The figures describe the episode of {}.", window.text()));
                map.remarks.extend(describe_silent_brokers(&whole));
                map
            }
            None => whole,
        };
        let is_selected = |one: &&StressPeriod| broker.is_none_or(|name| one.broker == name);
        if map.said == text::NO_CHANGE
            && let Some(episode) = ranked.iter().copied().find(is_selected)
        {
            map.said = format!(
                "No stage is slower throughout, but {} was busy or slow during {}.",
                if episode.is_shared { "the whole cluster" } else { episode.broker.as_str() },
                episode.window.text()
            );
        }
        ranked.retain(|one| !one.is_common(&map));
        if names_follower(&map) {
            // The follower accounts for the waits of the other brokers.
            ranked.retain(|one| {
                one.conclusion.slow_stage().is_none_or(|slow| slow.stage != Stage::Remote)
            });
        } else if ranked.len() > 1 {
            map.said.push_str(&format!(" The window has {} episodes.", ranked.len()));
        }
        sentences.push(map.advice);
        if ranked.len() > 1 || ranked.iter().any(|one| one.broker != map.broker) {
            sentences.push(describe_episodes(ranked));
        }
        QueueMap { advice: sentences.join(" "), ..map }
    }

    fn build_cluster<'b>(self, incident: &'b RequestMetrics, window: Window) -> Cluster<'b>
    where
        'a: 'b,
    {
        let healthy = self.healthy;
        let interval_secs = estimate_interval(healthy, incident);
        let requests = list_requests(healthy, incident);
        Cluster { healthy, incident, client: None, window, interval_secs, requests }
    }

    /// Reads a period together with the sample at its start, from which counters are measured.
    fn read(self, series: &[Series], period: Window) -> RequestMetrics {
        let start = period.start.plus_secs(-i64::from(self.incident.step_secs));
        let window = Window { start: start.max(self.query.window.start), end: period.end };
        RequestMetrics::read_response(&Query { ask: self.query.ask.clone(), window }, series)
    }

    fn judge_all(
        self,
        broker: &str,
        periods: Vec<Window>,
        has_busy_threads: bool,
    ) -> Vec<StressPeriod> {
        let mut periods = merge_overlapping(periods);
        if periods.is_empty() {
            return Vec::new();
        }
        periods.sort_by_key(|period| Reverse(period.secs()));
        let own = self.series.iter().filter(|one| find_broker(one) == Some(broker));
        let own: Vec<Series> = own.cloned().collect();
        let judge = |window: Window| {
            let metrics = self.read(&own, window);
            let cluster = self.build_cluster(&metrics, metrics.window?);
            let assessment = Assessment::new(compare(&cluster, broker)?);
            let summary = match &assessment.conclusion {
                slow if slow.slow_stage().is_some() => {
                    text::summarize(&assessment, slow, std::slice::from_ref(&assessment))?.headline
                }
                Conclusion::NotEnoughData { .. } | Conclusion::NoTimers if has_busy_threads => {
                    "Threads were busy, but the samples do not show which stage was slow."
                        .to_owned()
                }
                _ => return None,
            };
            let (broker, conclusion) = (broker.to_owned(), assessment.conclusion);
            Some(StressPeriod {
                broker,
                window,
                conclusion,
                summary,
                has_busy_threads,
                is_shared: false,
            })
        };
        periods.into_iter().take(MAX_PER_BROKER).filter_map(judge).collect()
    }
}

fn names_follower(map: &QueueMap) -> bool {
    matches!(map.conclusion, Conclusion::SlowFollower(_))
}

fn names_none(map: &QueueMap) -> bool {
    matches!(map.conclusion, Conclusion::SharedRise(_))
}

fn compare<'a>(cluster: &'a Cluster<'a>, broker: &'a str) -> Option<Comparison<'a>> {
    let find = |metrics: &'a RequestMetrics| -> Option<&'a BrokerMetrics> {
        metrics.by_broker.get(broker)
    };
    Some(Comparison {
        broker,
        healthy: find(cluster.healthy)?,
        incident: find(cluster.incident)?,
        cluster,
    })
}

impl Comparison<'_> {
    fn list_busy_periods(&self) -> Vec<Window> {
        let network = self.incident.network_idle.iter().filter_map(|(listener, idle)| {
            let baseline = self.healthy.network_idle.get(listener)?.spread.low;
            Some(self.join_samples(select_busy(idle, baseline, Some(1))))
        });
        let mut periods: Vec<Window> = network.flatten().collect();
        periods.extend(self.list_busy_handler_periods().into_iter().flatten());
        periods
    }

    fn list_busy_handler_periods(&self) -> Option<Vec<Window>> {
        let (idle, baseline, lag_minutes) = self.compare_handler_idle()?;
        if idle.kind != IdleKind::Nanoseconds {
            return Some(self.join_samples(select_busy(&idle.trace, baseline, lag_minutes)));
        }
        // A rate between two scrapes is imprecise, because their times are known only to within
        // one step. In a sum of missing idle time those errors cancel, except at its ends.
        let limit = BUSY_FRACTION * baseline;
        let missing = idle.per_scrape.iter().map(|Sample { period, value }| {
            (*period, (limit - value) * secs_between(period.start, period.end))
        });
        Some(self.join_scores(missing, limit * f64::from(self.cluster.incident.step_secs)))
    }

    /// The periods in which some stage was many times slower than its baseline.
    fn list_slow_periods(&self) -> Vec<Window> {
        let mut periods = Vec::new();
        for ((request, timer), percentiles) in &self.incident.timers {
            let is_judged = matches!(timer, Timer::On(stage)
                if *stage != Stage::Remote || !waits_by_design(request));
            let Some(healthy) = self.healthy.percentiles(request, *timer).filter(|_| is_judged)
            else {
                continue;
            };
            for (permille, trace) in percentiles.range(..=P99) {
                let Some(baseline) = healthy.get(permille) else { continue };
                let limit = SPIKE_FACTOR * baseline.spread.high.max(ROUNDING_MS);
                periods.extend(self.join_samples(select_slow(trace, limit)));
            }
        }
        // A percentile that is high from the start may be left over from earlier load.
        let first_scrape = self.incident.scrapes.first().copied();
        let has_rise = |period: &Window| Some(period.start) >= first_scrape;
        let is_slow_throughout =
            !periods.iter().all(has_rise) && Assessment::new(*self).first_stage().is_some();
        periods.retain(|period| is_slow_throughout || has_rise(period));
        periods
    }

    /// Ignores the warm-up after a restart: idle gauges start at zero, and percentiles are high.
    fn join_samples(&self, samples: Vec<&Sample>) -> Vec<Window> {
        let warm_up = self.find_restart().map(|at| at..=at.plus_secs(WARM_UP_SECS));
        let periods = samples
            .into_iter()
            .map(|sample| sample.period)
            .filter(|period| warm_up.as_ref().is_none_or(|warm_up| !warm_up.contains(&period.end)));
        self.join_scores(periods.map(|period| (period, 1.0)), 0.0)
    }

    /// The periods whose scores add up to more than `min_score`. Each ends where its sum peaks.
    fn join_scores(
        &self,
        scores: impl Iterator<Item = (Window, f64)>,
        min_score: f64,
    ) -> Vec<Window> {
        let step_secs = i64::from(self.cluster.incident.step_secs);
        let max_pause = MAX_PAUSE_SECS.max(MAX_PAUSE_STEPS * step_secs);
        let mut peaks: Vec<(Window, f64)> = Vec::new();
        let mut sum = 0.0;
        for (period, score) in scores {
            match peaks.last_mut() {
                Some((open, peak))
                    if sum > 0.0 && period.start <= open.end.plus_secs(max_pause) =>
                {
                    sum += score;
                    if sum > *peak {
                        (open.end, *peak) = (period.end, sum);
                    }
                }
                _ => {
                    sum = score;
                    let start = period.start.max(self.cluster.window.start);
                    peaks.extend((score > 0.0).then_some((Window { start, ..period }, score)));
                }
            }
        }
        peaks.into_iter().filter(|(_, peak)| *peak > min_score).map(|(period, _)| period).collect()
    }
}

/// The samples above `limit`, except those in which the percentile is only decaying.
fn select_slow(trace: &Trace, limit: f64) -> Vec<&Sample> {
    let (mut peak, mut previous) = (0.0_f64, 0.0);
    let is_slow = |sample: &&Sample| {
        let value = sample.value;
        let has_risen = value > RENEWED_RISE * previous;
        (peak, previous) = (if has_risen { value } else { peak.max(value) }, value);
        value > limit && value >= DECAYED_FRACTION * peak
    };
    trace.samples.iter().filter(is_slow).collect()
}

fn merge_overlapping(mut periods: Vec<Window>) -> Vec<Window> {
    periods.sort_by_key(|period| period.start);
    periods.dedup_by(|later, earlier| {
        let overlaps = later.start <= earlier.end;
        if overlaps {
            earlier.end = earlier.end.max(later.end);
        }
        overlaps
    });
    periods
}

/// Takes the episodes in order of relevance, and lists them in time order.
fn describe_episodes(mut episodes: Vec<&StressPeriod>) -> String {
    let omitted = episodes.len().saturating_sub(MAX_DESCRIBED);
    episodes.truncate(MAX_DESCRIBED);
    episodes.sort_by_key(|episode| episode.window.start);
    let describe =
        |one: &&StressPeriod| format!("{}, {}: {}", one.broker, one.window.text(), one.summary);
    let more = (omitted > 0).then(|| format!("Episodes not listed: {omitted}."));
    episodes.iter().map(describe).chain(more).collect::<Vec<_>>().join(" ")
}

/// The samples of one episode cannot show that a broker stopped reporting afterwards.
fn describe_silent_brokers(whole: &QueueMap) -> impl Iterator<Item = String> {
    whole.coverage.iter().filter_map(|samples| {
        let shortfall =
            samples.shortfall.filter(|one| *one == SampleShortfall::StoppedReporting)?;
        Some(text::describe_shortfall(samples, shortfall))
    })
}
