//! Reads what the result of a batch shows of one rule at each step. Times are in seconds.

use super::query::{Member, Part};
use super::scope::Scope;
use evidence::reading::Series;
use evidence::time::{Micros, Window};
use evidence::values::statistics::{median, percentile};
use ledger::rules::episodes::RuleQuery;
use std::collections::BTreeMap;

/// One scrape may be lost and the next one late. Data that is older than that has ended.
const FRESH_INTERVALS: f64 = 2.5;
/// A sample that is older than this should have had a successor.
const LATE_INTERVALS: f64 = 1.25;
/// Remote write delays samples, and VictoriaMetrics withholds those of the last 30 seconds.
const MAX_INGESTION_SECS: i64 = 45;
/// Several targets are scraped at uneven distances, so the longer gaps give the interval.
const INTERVAL_PERCENTILE: f64 = 75.0;
/// The traffic before a fault is that of this many seconds.
const USUAL_TRAFFIC_SECS: i64 = 600;
/// A metric that makes this share of its moves in one direction is climbing, and has no normal level.
const CLIMBING_SHARE: f64 = 0.95;
/// Fewer moves than this can all go one way by chance.
const MIN_CLIMBING_MOVES: usize = 10;

type Values = BTreeMap<i64, f64>;

/// What one step shows of a rule.
#[derive(Clone, Copy)]
pub(super) struct Observation {
    pub secs: i64,
    pub holds: bool,
    /// Whether the source has recorded the alert as firing, or only as pending.
    pub is_firing: bool,
    pub is_pending: bool,
    /// Whether the condition holds over the newest samples.
    pub is_failing: bool,
    /// The time up to which all inputs have samples. `None` if one has ended, or a target is down.
    pub sampled: Option<i64>,
}

/// The time of the newest sample of some series, at each step.
struct Scrapes {
    newest: Values,
    interval_secs: f64,
    /// How old a sample usually is when it first shows.
    delay_secs: f64,
}

pub(super) struct Reading {
    pub window: Window,
    pub step_secs: i64,
    held: Values,
    firing: Values,
    pending: Values,
    /// `None` if the rule has no quicker form.
    failing: Option<Values>,
    inputs: Vec<Scrapes>,
    targets: Scrapes,
    down: Values,
    traffic: Values,
    level: Values,
}

impl Scrapes {
    fn new(newest: Values, step_secs: i64) -> Self {
        let (mut gaps, mut ages) = (Vec::new(), Vec::new());
        for (previous, (secs, sampled)) in newest.values().zip(newest.iter().skip(1)) {
            if sampled > previous {
                gaps.push(sampled - previous);
                ages.push(*secs as f64 - sampled);
            }
        }
        let interval_secs = percentile(&mut gaps, INTERVAL_PERCENTILE).unwrap_or_default();
        let delay_secs = median(&mut ages).unwrap_or_default();
        Self { newest, interval_secs: interval_secs.max(step_secs as f64), delay_secs }
    }

    fn find_fresh(&self, secs: i64) -> Option<i64> {
        let oldest = secs as f64 - self.delay_secs - FRESH_INTERVALS * self.interval_secs;
        self.newest.get(&secs).copied().filter(|sampled| *sampled >= oldest).map(to_whole)
    }
}

impl Reading {
    pub fn new(
        member: &Member,
        query: &RuleQuery,
        position: usize,
        result: &[Series],
        window: Window,
        step_secs: i64,
    ) -> Self {
        let scope = Scope::of_names(&member.rule.labels, &query.own_labels);
        let select = |part: Part| result.iter().filter(move |series| part.is_of(position, series));
        let read = |part| collect(select(part).filter(|series| scope.allows(&series.labels)));
        let read_state = |state: &str| {
            let has_state =
                |series: &&Series| series.labels.iter().any(|(_, value)| value == state);
            collect(select(Part::Alerts).filter(has_state))
        };
        let read_scrapes = |part| Scrapes::new(read(part), step_secs);
        Self {
            window,
            step_secs,
            held: read(Part::Held),
            firing: read_state("firing"),
            pending: read_state("pending"),
            failing: member.has_quick_form.then(|| read(Part::Failing)),
            inputs: (0..query.inputs.len()).map(Part::Input).map(read_scrapes).collect(),
            targets: read_scrapes(Part::Scraped),
            down: read(Part::Down),
            traffic: read(Part::Traffic),
            level: read(Part::Level),
        }
    }

    pub fn list_steps(&self) -> impl Iterator<Item = i64> {
        let steps = (0..).map(|count| self.window.start.secs() + count * self.step_secs);
        steps.take_while(|secs| *secs <= self.window.end.secs())
    }

    /// The longest time between two scrapes of an input, and at least a step.
    pub fn find_interval(&self) -> i64 {
        let scrapes = self.inputs.iter().chain([&self.targets]);
        scrapes.map(|found| to_whole(found.interval_secs.round())).fold(self.step_secs, i64::max)
    }

    /// The inputs at the positions `transient` may be absent while their targets are up.
    pub fn observe(&self, secs: i64, transient: &[usize]) -> Observation {
        let mut sampled = Some(secs).filter(|_| !self.down.contains_key(&secs));
        for (position, input) in self.inputs.iter().enumerate() {
            let of_targets =
                self.targets.find_fresh(secs).filter(|_| transient.contains(&position));
            sampled = sampled.min(input.find_fresh(secs).or(of_targets));
        }
        let is_firing = self.firing.contains_key(&secs);
        let is_pending = !is_firing && self.pending.contains_key(&secs);
        Observation {
            secs,
            holds: is_firing || is_pending || self.held.contains_key(&secs),
            is_firing,
            is_pending,
            is_failing: self.failing.as_ref().unwrap_or(&self.held).contains_key(&secs),
            sampled,
        }
    }

    /// Whether a step at the end lacks a sample that may still be on its way to the store.
    pub fn awaits_samples(&self, secs: i64) -> bool {
        let is_late = |input: &Scrapes| {
            let due = secs as f64 - LATE_INTERVALS * input.interval_secs;
            input.newest.get(&secs).is_some_and(|sampled| *sampled < due)
        };
        self.window.end.secs() < secs + MAX_INGESTION_SECS && self.inputs.iter().any(is_late)
    }

    /// The inputs that were mostly absent before the fault although their targets were up, as the
    /// reason for which a pod waits is.
    pub fn list_transient_inputs(&self, healthy_end: Micros) -> Vec<usize> {
        let is_up =
            |secs: &i64| self.targets.find_fresh(*secs).is_some() && !self.down.contains_key(secs);
        let steps = Vec::from_iter(self.list_healthy_steps(healthy_end).filter(is_up));
        let is_transient = |input: &Scrapes| {
            2 * steps.iter().filter(|secs| input.newest.contains_key(secs)).count() < steps.len()
        };
        let inputs = self.inputs.iter().enumerate();
        inputs.filter(|(_, input)| is_transient(input)).map(|(position, _)| position).collect()
    }

    /// The median of the rule's metric before the fault, unless it was already climbing.
    pub fn find_normal(&self, healthy_end: Micros) -> Option<f64> {
        let steps = self.list_healthy_steps(healthy_end);
        let mut levels = Vec::from_iter(steps.filter_map(|secs| self.level.get(&secs).copied()));
        let pairs = || levels.iter().zip(levels.iter().skip(1));
        let rises = pairs().filter(|(one, next)| next > one).count();
        let falls = pairs().filter(|(one, next)| next < one).count();
        let is_climbing = rises + falls >= MIN_CLIMBING_MOVES
            && rises.max(falls) as f64 >= CLIMBING_SHARE * (rises + falls) as f64;
        median(&mut levels).filter(|_| !is_climbing)
    }

    fn list_healthy_steps(&self, end: Micros) -> impl Iterator<Item = i64> {
        self.list_steps().filter(move |secs| *secs < end.secs() && !self.held.contains_key(secs))
    }

    /// The mean traffic of the `length_secs` until `end`, in which a gap counts as none.
    pub fn measure_traffic(&self, end: i64, length_secs: i64) -> f64 {
        let steps = (length_secs / self.step_secs).max(1);
        let recent = self.traffic.range(end - (steps - 1) * self.step_secs..=end);
        recent.map(|(_, traffic)| traffic).sum::<f64>() / steps as f64
    }

    /// An outage can halve the traffic, or double it by retries. So this is the lower of the levels
    /// before the onset, and from then until the rule fired.
    pub fn find_usual_traffic(&self, onset: i64, fired: i64) -> f64 {
        let levels =
            [onset - USUAL_TRAFFIC_SECS..=onset, (onset + 1).min(fired)..=fired].map(|range| {
                median(&mut Vec::from_iter(self.traffic.range(range).map(|(_, traffic)| *traffic)))
            });
        levels.into_iter().flatten().reduce(f64::min).unwrap_or_default()
    }
}

fn collect<'a>(all: impl Iterator<Item = &'a Series>) -> Values {
    let points = all.flat_map(|series| &series.points);
    let values = points.map(|point| (point.at.secs(), point.value.value()));
    values.filter(|(_, value)| value.is_finite()).collect()
}

fn to_whole(secs: f64) -> i64 {
    Micros::from_secs_f64(secs).unwrap_or_default().secs()
}
