//! Judges each broker's signal against that broker's own history.

use super::brokers::{broker_label, is_same_broker};
use super::context::{BrokerContext, Context};
use super::roles::{Role, is_context};
use super::{Broker, Judgement, KnownBrokers, Signal};
use evidence::reading::Series;
use evidence::time::Micros;
use std::collections::{BTreeMap, BTreeSet};

/// A latency is elevated from this multiple of the broker's baseline.
const BASELINE_FACTOR: f64 = 3.0;
/// Fewer samples give no baseline.
pub(super) const MIN_BASELINE_SAMPLES: usize = 5;
/// Consecutive decreases after which a percentile counts as falling.
pub(super) const MIN_DECREASES: usize = 3;
/// Gauges and percentiles are unreliable for this long after a start.
pub(super) const WARM_UP_SECS: u32 = 180;
/// Log recovery can delay a broker's first metrics for this long after its process starts.
const MAX_START_SECS: f64 = 1_800.0;

/// A broker's state according to one signal. More serious states sort later.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Condition {
    /// Within the signal's fixed limit.
    Clean,
    /// Beyond the fixed limit, as is usual for this broker.
    AtBaseline,
    /// Beyond the fixed limit, with too few samples to tell whether that is usual.
    NoBaseline,
    /// Not running yet. Without `BrokerState`, beyond the fixed limit just after a restart.
    Starting,
    /// High but steadily decreasing. Kafka's percentiles decay for minutes after the load has
    /// ended.
    Falling,
    /// Beyond both the fixed limit and the broker's baseline.
    Elevated,
    /// Out of idle time or queue space.
    Blocked,
}

impl Condition {
    /// The text for tables and charts.
    pub fn label(self) -> &'static str {
        match self {
            Self::Clean => "clean",
            Self::AtBaseline => "at its baseline",
            Self::NoBaseline => "no baseline",
            Self::Starting => "starting",
            Self::Falling => "recovering",
            Self::Elevated => "elevated",
            Self::Blocked => "blocked",
        }
    }

    /// The kind of stall, if this is one.
    pub fn stall(self) -> Option<Judgement> {
        match self {
            Self::Elevated => Some(Judgement::Elevated),
            Self::Blocked => Some(Judgement::Blocked),
            _ => None,
        }
    }
}

/// The condition of each broker at each time of a response.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Conditions(pub(super) BTreeMap<String, BTreeMap<Micros, Condition>>);

impl Conditions {
    /// Empty if the signal has no known limit or the series name no brokers.
    pub fn assess(signal: &Signal, series: &[Series]) -> Self {
        let Some(label) = broker_label(series) else { return Self::default() };
        let context = Context::read(series, Some(label));
        let brokers = collect_worst(signal, series, label);
        let times: BTreeSet<Micros> = brokers.values().flat_map(BTreeMap::keys).copied().collect();
        let assess = |(broker, samples): (&&str, &BTreeMap<Micros, f64>)| {
            (
                (*broker).to_owned(),
                Timeline { signal, context: context.select(broker), samples }.assess(&times),
            )
        };
        Self(brokers.iter().map(assess).collect())
    }

    /// `None` if the broker has no sample at that time.
    pub fn get(&self, broker: &Broker, at: Micros, known: &KnownBrokers) -> Option<Condition> {
        self.find_history(broker, known)?.get(&at).copied()
    }

    /// A broker's condition at each of its samples.
    pub fn find_history(
        &self,
        broker: &Broker,
        known: &KnownBrokers,
    ) -> Option<&BTreeMap<Micros, Condition>> {
        let found = self.0.iter().find(|(name, _)| is_same_broker(&broker.id, name, known));
        found.map(|(_, history)| history)
    }
}

/// Reduces the series of each broker, such as one per network processor, to their worst value.
pub(super) fn collect_worst<'a>(
    signal: &Signal,
    series: &'a [Series],
    label: &str,
) -> BTreeMap<&'a str, BTreeMap<Micros, f64>> {
    let worse = if signal.less_is_worse() { f64::min } else { f64::max };
    let mut brokers: BTreeMap<&str, BTreeMap<Micros, f64>> = BTreeMap::new();
    for (broker, one) in series
        .iter()
        .filter(|one| !is_context(one))
        .filter_map(|one| Some((one.label(label)?, one)))
    {
        let samples = brokers.entry(broker).or_default();
        let values = one.points.iter().map(|point| (point.at, point.value.value()));
        for (at, value) in values.filter(|(_, value)| value.is_finite()) {
            samples.entry(at).and_modify(|worst| *worst = worse(*worst, value)).or_insert(value);
        }
    }
    brokers.retain(|_, samples| !samples.is_empty());
    brokers
}

/// One broker's samples.
struct Timeline<'a> {
    signal: &'a Signal,
    context: BrokerContext<'a>,
    samples: &'a BTreeMap<Micros, f64>,
}

impl Timeline<'_> {
    /// `times` are those at which any broker has a sample.
    fn assess(&self, times: &BTreeSet<Micros>) -> BTreeMap<Micros, Condition> {
        let has_gaps = self.samples.len() < times.len();
        let is_restart = |at: &Micros| has_gaps && self.looks_restarted(*at, times);
        let restarts: Vec<Micros> = self.samples.keys().copied().filter(is_restart).collect();
        let is_starting = |at: Micros| {
            self.context.get(Role::Uptime, at).is_some_and(|secs| secs <= f64::from(WARM_UP_SECS))
                || self.context.get(Role::WarmingUp, at).is_some()
                || restarts
                    .iter()
                    .any(|start| (*start..=start.plus_secs(WARM_UP_SECS.into())).contains(&at))
        };
        // The earliest baseline holds throughout, or a long stall would become its own baseline.
        let baseline = self
            .samples
            .keys()
            .find_map(|at| self.context.get(Role::Baseline, *at))
            .filter(|value| *value > 0.0);
        let baseline = baseline.or_else(|| {
            estimate_baseline(
                self.samples.iter().filter(|(at, _)| !is_starting(**at)).map(|(_, value)| *value),
            )
        });
        let classify = |(&at, &value): (&Micros, &f64)| {
            let condition = match (
                Judgement::of(self.signal, value)?,
                baseline.or(self.context.get(Role::Baseline, at)),
            ) {
                _ if self.context.get(Role::Starting, at).is_some() => Condition::Starting,
                (Judgement::Clean, _) => Condition::Clean,
                // The samples from before a restart do not tell what is usual for a cold broker.
                _ if is_starting(at) && self.context.get(Role::Running, at).is_some() => {
                    Condition::NoBaseline
                }
                _ if is_starting(at) => Condition::Starting,
                (Judgement::Blocked, _) => Condition::Blocked,
                (_, None) => Condition::NoBaseline,
                (_, Some(usual)) if value < BASELINE_FACTOR * usual => Condition::AtBaseline,
                _ if self.is_falling(at) => Condition::Falling,
                _ => Condition::Elevated,
            };
            Some((at, condition))
        };
        self.samples.iter().filter_map(classify).collect()
    }

    /// Whether the series resumes after a gap as it does after a restart: a latency at zero, or an
    /// idle share that climbs from near zero.
    fn looks_restarted(&self, at: Micros, times: &BTreeSet<Micros>) -> bool {
        let follows_gap =
            times.range(..at).next_back().is_some_and(|before| !self.samples.contains_key(before));
        if !follows_gap
            || self.context.get(Role::Uptime, at).is_some_and(|secs| secs > MAX_START_SECS)
        {
            return false;
        }
        if !self.signal.less_is_worse() {
            return *self.signal == Signal::FollowerLocalTime
                && self.samples.get(&at) == Some(&0.0);
        }
        let warm_up = self.samples.range(at..=at.plus_secs(WARM_UP_SECS.into()));
        let low: Vec<f64> =
            warm_up.map(|(_, value)| *value).take_while(|value| !self.is_clean(*value)).collect();
        let recovers =
            self.samples.range(at..).nth(low.len()).is_some_and(|(_, value)| self.is_clean(*value));
        let was_clean =
            self.samples.range(..at).next_back().is_none_or(|(_, value)| self.is_clean(*value));
        was_clean && !low.is_empty() && low.is_sorted() && recovers
    }

    /// Whether the value has been decreasing, and does not rise again before it is back within the
    /// limit.
    fn is_falling(&self, at: Micros) -> bool {
        let earlier = || self.samples.range(..=at).rev().map(|(_, value)| *value);
        let steps = earlier().zip(earlier().skip(1)).take_while(|(value, before)| value <= before);
        let has_fallen = steps.filter(|(value, before)| value < before).take(MIN_DECREASES).count()
            == MIN_DECREASES;
        let later = self
            .samples
            .range(at..)
            .map(|(_, value)| *value)
            .take_while(|value| !self.is_clean(*value));
        (has_fallen || self.context.get(Role::Falling, at).is_some())
            && later.is_sorted_by(|value, next| value >= next)
    }

    fn is_clean(&self, value: f64) -> bool {
        Judgement::of(self.signal, value) == Some(Judgement::Clean)
    }
}

/// The lowest decile: a window chosen for an incident may be mostly unhealthy.
fn estimate_baseline(values: impl Iterator<Item = f64>) -> Option<f64> {
    let mut values: Vec<f64> = values.collect();
    values.sort_by(f64::total_cmp);
    values.get(values.len() / 10).copied().filter(|_| values.len() >= MIN_BASELINE_SAMPLES)
}
