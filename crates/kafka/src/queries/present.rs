//! The two queries with which leadership follows the present.
//!
//! They are sent again and again, so their responses must be small. They read only the brokers' own
//! counts, whose number does not grow with the partitions. The snapshot has the stall signals only of
//! brokers that are beyond a limit, and the history has a point only where a count changes or a broker
//! is blocked or throttles. The counts of some partitions come from [`exporter`] instead.

mod exporter;

use super::{
    LeadershipMetric, QueryFilter, RUNNING, Source, add_label, build_queries, query_for,
    write_net_change,
};
use crate::brokers::broker_label;
use crate::conditions::WARM_UP_SECS;
use crate::ranking::{BUSY_IDLE, SLOW_FOLLOWER_MS};
use crate::roles::{Role, is_context};
use crate::throttling::select_throttled;
use crate::{
    Broker, Condition, Conditions, Distribution, KnownBrokers, LeadershipSeries,
    MAX_PROCESSOR_IDLE, Signal,
};
use evidence::reading::{Point, Series};
use evidence::telemetry::LabelRole;
use evidence::time::{Micros, Window};
use std::collections::BTreeMap;

/// Marks the series of a stall signal with its position among the signals.
const SIGNAL_LABEL: &str = "inquest_signal";
/// Gives a peak, a trough or a hindrance the length of a step, in seconds.
const STEP_LABEL: &str = "inquest_step";

/// A state of a broker that a chart shows as a bar.
#[derive(Clone, Copy)]
pub enum Hindrance {
    Blocked,
    Throttling,
}

impl Hindrance {
    /// The value of [`SIGNAL_LABEL`] on the series that say when a broker was in this state.
    fn tag(self) -> &'static str {
        match self {
            Self::Blocked => "blocked",
            Self::Throttling => "throttling",
        }
    }

    /// One series for each broker that `selected` has.
    fn mark(self, selected: &str, labels: &str) -> String {
        add_label(&format!("count by ({labels}) ({selected})"), SIGNAL_LABEL, self.tag())
    }

    fn is_marked_on(self, series: &Series) -> bool {
        series.label(SIGNAL_LABEL) == Some(self.tag())
    }
}

pub struct PresentQueries {
    /// The selector of the leader counts.
    led: String,
    counts: String,
    signals: Vec<String>,
    /// Selects the brokers that are blocked. `None` if the source lacks that signal.
    blocked: Option<String>,
    /// Likewise the brokers that throttle clients.
    throttling: Option<String>,
}

/// The response to [`PresentQueries::write_snapshot`], or to a query of kafka_exporter's counts.
pub struct PresentCounts {
    pub distribution: Distribution,
    /// The label that names the brokers.
    label: &'static str,
    conditions: Vec<Conditions>,
    /// A series for each broker that throttles clients.
    throttling: Vec<Series>,
}

/// A broker's count from one time on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CountChange {
    pub at: Micros,
    /// `None` if it stopped reporting.
    pub led: Option<u64>,
}

impl PresentQueries {
    /// A longer step than the longest usual scrape interval can skip a change.
    pub const MAX_EXACT_STEP_SECS: u32 = 60;

    /// `None` if the brokers' own counts are not among these metric names.
    pub fn new(names: &[String], matchers: &str) -> Option<Self> {
        Self::with_places(names, matchers, &[])
    }

    /// Like [`Self::new`], but the counts also keep these labels, by which a team tells clusters apart.
    pub fn with_places(names: &[String], matchers: &str, places: &[String]) -> Option<Self> {
        let source =
            Source { names, only: QueryFilter { series: matchers, ..QueryFilter::default() } };
        let led = source.select_leader_count()?;
        let signals = [LeadershipMetric::ProcessorIdle, LeadershipMetric::FollowerLocalTime];
        let signals =
            signals.into_iter().filter_map(|signal| write_signal(&source, signal, &led)).collect();
        let (blocked, throttling) = (write_blocked(&source), select_throttled(names, matchers));
        Some(Self {
            counts: write_counts(&source, &led, places),
            led,
            signals,
            blocked,
            throttling,
        })
    }

    /// An instant query.
    pub fn write_snapshot(&self) -> String {
        let mut parts = vec![self.counts.clone()];
        for (position, signal) in self.signals.iter().enumerate() {
            parts.push(add_label(signal, SIGNAL_LABEL, &position.to_string()));
        }
        if let Some(throttling) = &self.throttling {
            parts.push(
                Hindrance::Throttling.mark(throttling, &LabelRole::Broker.names().join(", ")),
            );
        }
        parts.join(" or ")
    }

    /// Whether a series of the snapshot is a broker's current count.
    pub fn is_count(series: &Series) -> bool {
        !is_context(series) && series.label(SIGNAL_LABEL).is_none()
    }

    /// `None` if no broker reports its count.
    pub fn read_snapshot(&self, mut series: Vec<Series>) -> Option<PresentCounts> {
        let mut conditions = Vec::new();
        for (position, query) in self.signals.iter().enumerate() {
            let position = position.to_string();
            let is_own = |one: &mut Series| one.label(SIGNAL_LABEL) == Some(&position);
            let own: Vec<Series> = series.extract_if(.., is_own).collect();
            conditions.push(Conditions::assess(&Signal::of_answer(query, &own), &own));
        }
        let throttling =
            series.extract_if(.., |one| Hindrance::Throttling.is_marked_on(one)).collect();
        let counts = LeadershipSeries::read(&self.counts, &series)?;
        let distribution = counts.distribution(*counts.times().last()?, &KnownBrokers::default());
        Some(PresentCounts { distribution, label: broker_label(&series)?, conditions, throttling })
    }

    /// The snapshot without the stall signals, which can also be sent as a range query.
    pub fn write_distribution(&self) -> String {
        self.counts.clone()
    }

    /// Reads each step of that range as a snapshot of its own, so that a broker is not missed before it
    /// has joined. A step at which no broker reports is left out.
    pub fn read_distributions(&self, series: &[Series]) -> BTreeMap<Micros, Distribution> {
        let mut steps: BTreeMap<Micros, Vec<Series>> = BTreeMap::new();
        for one in series {
            for point in &one.points {
                let sample = Series::new(one.labels.clone(), vec![point.clone()], 0);
                steps.entry(point.at).or_default().push(sample);
            }
        }
        let read = |(at, samples): (Micros, Vec<Series>)| {
            let counts = LeadershipSeries::read(&self.counts, &samples)?;
            Some((at, counts.distribution(at, &KnownBrokers::default())))
        };
        steps.into_iter().filter_map(read).collect()
    }

    /// A range query that has each count at `start` and wherever it changes, and -1 where it ends.
    /// With a long step, it also has the peaks and troughs between those points. Further series have a
    /// point at each step at which a broker is blocked or throttles.
    pub fn write_history(&self, counts: &PresentCounts, start: Micros, step_secs: u32) -> String {
        let (label, led, start) = (counts.label, &self.led, start.secs());
        let current = format!("max by ({label}) ({led})");
        let previous = format!("max by ({label}) ({led} offset {step_secs}s)");
        let mut parts = vec![format!(
            "({current} unless {current} == {previous}) or (({previous} unless {current}) * 0 - 1) \
             or ({current} and on () (vector(time()) <= {start}))"
        )];
        let write_extreme = |role: Role, function: &str, within: &str| {
            let extreme =
                format!("{function} by ({label}) ({function}_over_time({led}[{step_secs}s]))");
            let beyond = format!(
                "{extreme} unless {extreme} {within} {current} unless {extreme} {within} {previous} \
                 and on () (vector(time()) > {start})"
            );
            add_label(&role.tag(&beyond), STEP_LABEL, &step_secs.to_string())
        };
        if step_secs > Self::MAX_EXACT_STEP_SECS {
            parts.push(write_extreme(Role::Peak, "max", "<="));
            parts.push(write_extreme(Role::Trough, "min", ">="));
        }
        for (hindrance, selected) in
            [(Hindrance::Blocked, &self.blocked), (Hindrance::Throttling, &self.throttling)]
        {
            let marked = selected.as_ref().map(|selected| hindrance.mark(selected, label));
            parts.extend(
                marked.map(|marked| add_label(&marked, STEP_LABEL, &step_secs.to_string())),
            );
        }
        parts.join(" or ")
    }
}

impl PresentCounts {
    pub fn is_throttling(&self, broker: &Broker) -> bool {
        self.select(broker, &self.throttling).next().is_some()
    }

    /// The worst condition that a stall signal shows.
    pub fn find_condition(&self, broker: &Broker) -> Option<Condition> {
        let known = KnownBrokers::default();
        let samples =
            self.conditions.iter().filter_map(|signal| signal.find_history(broker, &known));
        samples.flat_map(|samples| samples.values().copied()).max()
    }

    /// Reads one broker from the response to [`PresentQueries::write_history`].
    ///
    /// The time of a peak or a trough is unknown, so it gets the second half of its step. If a step has
    /// both, they share that half.
    pub fn list_changes(&self, broker: &Broker, history: &[Series]) -> Vec<CountChange> {
        let own =
            self.select(broker, history).filter(|series| series.label(SIGNAL_LABEL).is_none());
        let (extremes, sampled): (Vec<_>, Vec<_>) = own.partition(|series| is_context(series));
        let read = |point: &Point| point.value.text().parse::<u64>().ok();
        let points = sampled.iter().flat_map(|series| &series.points);
        let mut changes: BTreeMap<_, _> = points.map(|point| (point.at, read(point))).collect();
        for series in extremes {
            let Some(step_secs) = read_step_secs(series) else { continue };
            for point in &series.points {
                let afterwards = changes.range(..=point.at).next_back().and_then(|(_, led)| *led);
                let middle = point.at.plus_secs(-step_secs / 2);
                let delay_secs = if changes.contains_key(&middle) { step_secs / 4 } else { 0 };
                changes.insert(middle.plus_secs(delay_secs), read(point));
                changes.insert(point.at, afterwards);
            }
        }
        changes.into_iter().map(|(at, led)| CountChange { at, led }).collect()
    }

    /// Reads from the same response when a broker was hindered. Each sample stands for one step.
    pub fn list_periods(
        &self,
        hindrance: Hindrance,
        broker: &Broker,
        history: &[Series],
    ) -> Vec<Window> {
        let mut periods: Vec<Window> = Vec::new();
        for series in self.select(broker, history).filter(|series| hindrance.is_marked_on(series)) {
            let Some(step_secs) = read_step_secs(series) else { continue };
            for point in &series.points {
                let end = point.at.plus_secs(step_secs);
                match periods.last_mut() {
                    Some(last) if last.end >= point.at => last.end = end,
                    _ => periods.push(Window { start: point.at, end }),
                }
            }
        }
        periods
    }

    fn select<'a>(
        &self,
        broker: &Broker,
        history: &'a [Series],
    ) -> impl Iterator<Item = &'a Series> {
        history.iter().filter(move |series| series.label(self.label) == Some(&broker.id))
    }
}

fn read_step_secs(series: &Series) -> Option<i64> {
    series.label(STEP_LABEL)?.parse().ok()
}

/// The counts with just the context that their total needs, and just the labels that name a broker.
fn write_counts(source: &Source<'_>, led: &str, places: &[String]) -> String {
    let places: Vec<_> = places.iter().map(String::as_str).collect();
    let labels =
        [LabelRole::Broker.names(), LabelRole::KafkaCluster.names(), &places].concat().join(", ");
    let trim = |vector: &str| format!("max by ({labels}) ({vector})");
    let tag = |role: Role, vector: String| role.tag(&trim(&vector));
    let mut parts = vec![
        trim(led),
        tag(Role::Expected, format!("count_over_time({led}[1d]) unless {led}")),
        tag(Role::LastValue, format!("last_over_time({led}[1m]) unless {led}")),
        tag(Role::SampledAt, format!("timestamp({led}) or max_over_time(timestamp({led})[1m:5s])")),
        Role::NetChange1m.tag(&write_net_change(led, "1m")),
        Role::NetChange5m.tag(&write_net_change(led, "5m")),
    ];
    let under_replicated = source.select_bean("replicamanager", "UnderReplicatedPartitions");
    parts.extend(under_replicated.map(|count| tag(Role::UnderReplicated, count)));
    parts.extend(source.controller_context().chain(source.fault_context()));
    parts.join(" or ")
}

/// A signal with its context, for the brokers that are starting or beyond its fixed limit.
fn write_signal(source: &Source<'_>, signal: LeadershipMetric, led: &str) -> Option<String> {
    let value = query_for(signal, source.names, source.only)?;
    let mut suspects = if signal == LeadershipMetric::ProcessorIdle {
        // The response needs the highest value too, so that its unit can be told.
        format!("{} or topk(1, {value} and on (job, instance, pod) {led})", write_busy(&value))
    } else {
        format!("{value} > {SLOW_FOLLOWER_MS}")
    };
    let state = source.select_bean("kafkaserver", "BrokerState");
    suspects.extend(state.map(|state| format!(" or {state} < {RUNNING}")));
    let with_context = build_queries(signal, source.names, source.only, None).pop()?;
    Some(format!("({with_context}) and on (job, instance, pod) ({suspects})"))
}

/// The series of `idle` that are beyond its limit. The highest value shows whether the exporter gives
/// ratios or percentages.
fn write_busy(idle: &str) -> String {
    format!(
        "{idle} < {BUSY_IDLE} \
         or ({idle} < 100 * {BUSY_IDLE} and on () max({idle}) > {MAX_PROCESSOR_IDLE})"
    )
}

/// The brokers whose network processors are busy. As in [`Conditions`], one that is starting is not
/// blocked.
fn write_blocked(source: &Source<'_>) -> Option<String> {
    let busy = write_busy(&query_for(LeadershipMetric::ProcessorIdle, source.names, source.only)?);
    let started = source.select("process_start_time_seconds", "");
    let mut starting = format!("time() - {started} <= {WARM_UP_SECS}");
    if let Some(state) = source.select_bean("kafkaserver", "BrokerState") {
        starting += &format!(" or min_over_time({state}[{WARM_UP_SECS}s]) < {RUNNING}");
    }
    Some(format!("({busy}) unless on (job, instance, pod) ({starting})"))
}
