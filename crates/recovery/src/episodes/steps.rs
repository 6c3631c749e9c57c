//! Reads what the result of a batch shows of one rule at each step. Times are in seconds.

use super::query::{Member, Part, UNDATED};
use super::ranges::is_recorded_input;
use super::scope::WorkloadSelector;
use evidence::reading::Series;
use evidence::time::{Micros, Window};
use evidence::values::statistics::{median, percentile};
use ledger::rules::episodes::{Progress, RuleQuery};
use std::collections::BTreeMap;

/// One scrape may be lost and the next one late. Data that is older than that has ended.
const FRESH_INTERVALS: f64 = 2.5;
/// A sample that is older than this should have had a successor.
const LATE_INTERVALS: f64 = 1.25;
/// Remote write delays samples, and VictoriaMetrics withholds those of the last 30 seconds.
const MAX_INGESTION_SECS: i64 = 45;
/// Prometheus shows a sample for five minutes, so a longer delay cannot be told from an end.
const MAX_DELAY_SECS: i64 = 240;
/// A comparison that held for this share of the time before the fault does not describe the fault.
const USUAL_COMPARISON_SHARE: f64 = 0.25;
/// One hold before the fault may have been its herald. This many show that the rule relies on its `for`.
const MIN_USUAL_HOLDS: usize = 2;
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
    /// Whether the whole condition holds, with its guards.
    pub is_held: bool,
    /// Whether the charted comparison holds.
    pub is_beyond_limit: bool,
    /// Whether the source has recorded the alert as firing, or only as pending.
    pub is_firing: bool,
    pub is_pending: bool,
    /// Whether the condition holds over the newest samples.
    pub is_failing: bool,
    /// Whether the rule's metric has a value, as far as that was asked.
    pub has_level: bool,
    pub is_in_other_state: bool,
    pub reference: Option<f64>,
    /// The time up to which all inputs have samples. `None` if one has ended, or a target is down.
    pub sampled: Option<i64>,
}

impl Observation {
    pub fn holds(self) -> bool {
        self.is_held || self.is_firing || self.is_pending
    }

    pub(crate) fn without_hold(self) -> Self {
        Self {
            is_held: false,
            is_beyond_limit: false,
            is_pending: false,
            is_failing: false,
            ..self
        }
    }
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
    /// `None` if the rule has no guard.
    compared: Option<Values>,
    firing: Scrapes,
    pending: Scrapes,
    /// `None` if the rule has no quicker form.
    failing: Option<Values>,
    inputs: Vec<Scrapes>,
    /// The positions of those that a recording rule writes.
    recorded_inputs: Vec<usize>,
    targets: Scrapes,
    down: Values,
    traffic: Values,
    level: Values,
    presence: Values,
    reference: Values,
    other_state: Values,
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
        let scope = WorkloadSelector::of_names(&member.rule.labels, &query.own_labels);
        let select = |part: Part| result.iter().filter(move |series| part.is_of(position, series));
        let read = |part| collect(select(part).filter(|series| scope.allows(&series.labels)));
        let read_state = |state: &str| {
            let has_state =
                |series: &&Series| series.labels.iter().any(|(_, value)| value == state);
            let records = collect(select(Part::Alerts).filter(has_state));
            Scrapes::new(date_records(records), step_secs)
        };
        let read_scrapes = |part| Scrapes::new(read(part), step_secs);
        Self {
            window,
            step_secs,
            held: read(Part::Held),
            compared: member.has_guard.then(|| read(Part::Compared)),
            firing: read_state("firing"),
            pending: read_state("pending"),
            failing: member.has_quick_form.then(|| read(Part::Failing)),
            inputs: (0..query.inputs.len()).map(Part::Input).map(read_scrapes).collect(),
            recorded_inputs: (query.inputs.iter().enumerate())
                .filter_map(|(position, input)| is_recorded_input(input).then_some(position))
                .collect(),
            targets: read_scrapes(Part::Scraped),
            down: read(Part::Down),
            traffic: read(Part::Traffic),
            level: read(Part::Level),
            presence: read(Part::Presence),
            reference: read(Part::Reference),
            other_state: read(Part::OtherState),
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

    pub fn observe(&self, secs: i64, progress: &Progress) -> Observation {
        let is_held = self.held.contains_key(&secs);
        // A Prometheus that stops leaves its last record of the alert visible for five minutes.
        let is_recorded = |record: &Scrapes| {
            record.find_fresh(secs).is_some() || is_held && record.newest.contains_key(&secs)
        };
        let is_firing = is_recorded(&self.firing);
        // The record lags by an evaluation, which would join a healthy rule's short holds into one.
        let is_pending =
            !is_firing && is_recorded(&self.pending) && (is_held || progress.usual_hold_secs == 0);
        let compared = self.compared.as_ref().filter(|_| !progress.is_comparison_usual);
        let is_beyond_limit = compared.unwrap_or(&self.held).contains_key(&secs);
        let failing = self.failing.as_ref().filter(|_| !progress.is_comparison_usual);
        Observation {
            secs,
            is_held,
            is_beyond_limit,
            is_firing,
            is_pending,
            is_failing: failing.map_or(is_beyond_limit, |failing| failing.contains_key(&secs)),
            has_level: self.presence.contains_key(&secs),
            is_in_other_state: self.other_state.contains_key(&secs),
            reference: self.reference.get(&secs).copied(),
            sampled: self.find_sampled(secs, &progress.transient_inputs),
        }
    }

    /// The inputs at the positions `transient` may be absent while their targets are up.
    fn find_sampled(&self, secs: i64, transient: &[usize]) -> Option<i64> {
        let mut sampled = (!self.down.contains_key(&secs)).then_some(secs);
        for (position, input) in self.inputs.iter().enumerate() {
            let of_targets =
                self.targets.find_fresh(secs).filter(|_| transient.contains(&position));
            sampled = sampled.min(input.find_fresh(secs).or(of_targets));
        }
        sampled
    }

    /// How late the samples arrive. `None` unless those that the last reading missed have come since.
    pub fn measure_delay(&self, progress: &Progress) -> Option<i64> {
        self.find_sampled(progress.unknown_from?, &progress.transient_inputs)?;
        let end = self.window.end.secs();
        let newest = self.inputs.iter().filter_map(|input| input.newest.get(&end));
        newest.map(|sampled| (end - to_whole(*sampled)).min(MAX_DELAY_SECS)).max()
    }

    /// Whether a step at the end lacks a sample that may still be on its way to the store.
    pub(crate) fn awaits_samples(&self, secs: i64, delay_secs: i64) -> bool {
        let is_late = |input: &Scrapes| {
            let due = secs as f64 - LATE_INTERVALS * input.interval_secs;
            input.newest.get(&secs).is_some_and(|sampled| *sampled < due)
        };
        let is_unsettled = self.window.end.secs() < secs + MAX_INGESTION_SECS + delay_secs;
        is_unsettled && self.inputs.iter().any(is_late)
    }

    /// Whether a recorded input has no value yet. By default, vmalert writes the newest one up to 150
    /// seconds late, and VictoriaMetrics shows it for little more than a minute.
    pub(crate) fn awaits_recording(&self, secs: i64, transient: &[usize]) -> bool {
        let lasting = self.recorded_inputs.iter().filter(|position| !transient.contains(position));
        let mut newest =
            lasting.filter_map(|position| self.inputs.get(*position)?.newest.last_key_value());
        newest.any(|(shown, sampled)| {
            *shown < secs && self.window.end.secs() - to_whole(*sampled) < MAX_DELAY_SECS
        })
    }

    /// The last step before `secs` at which the source shows a record of the alert.
    pub(crate) fn find_last_record(&self, secs: i64) -> Option<i64> {
        let records =
            [&self.firing, &self.pending].map(|record| record.newest.range(..secs).next_back());
        records.into_iter().flatten().map(|(shown, _)| *shown).max()
    }

    /// The inputs that were mostly absent before the fault although their targets were up, as the
    /// reason for which a pod waits is.
    pub(crate) fn list_transient_inputs(&self, healthy_end: Micros) -> Vec<usize> {
        let is_up =
            |secs: &i64| self.targets.find_fresh(*secs).is_some() && !self.down.contains_key(secs);
        let steps: Vec<_> = self.list_healthy_steps(healthy_end).filter(is_up).collect();
        let is_transient = |input: &Scrapes| {
            2 * steps.iter().filter(|secs| input.newest.contains_key(secs)).count() < steps.len()
        };
        let inputs = self.inputs.iter().enumerate();
        inputs.filter(|(_, input)| is_transient(input)).map(|(position, _)| position).collect()
    }

    /// Whether the charted comparison often held before the fault, while a guard kept the rule clear.
    pub(crate) fn is_comparison_usual(&self, healthy_end: Micros) -> bool {
        let Some(compared) = &self.compared else { return false };
        let mut steps: Vec<_> = self.list_healthy_steps(healthy_end).collect();
        // A guard can hide the first minutes of the fault.
        if let Some(last_within) = steps.iter().rposition(|secs| !compared.contains_key(secs)) {
            steps.truncate(last_within + 1);
        }
        let beyond = steps.iter().filter(|secs| compared.contains_key(secs)).count();
        beyond as f64 > USUAL_COMPARISON_SHARE * steps.len() as f64
    }

    /// The longest time for which the rule held before the fault without firing, if it often did.
    pub(crate) fn measure_usual_hold(&self, healthy_end: Micros) -> i64 {
        let steps: Vec<_> = self.held.keys().copied().collect();
        let runs = steps.chunk_by(|one, next| next - one == self.step_secs);
        let lengths: Vec<_> = runs
            .filter_map(|run| {
                let (first, last) = (*run.first()?, *run.last()?);
                let has_fired = self.firing.newest.range(first..=last).next().is_some();
                (last < healthy_end.secs() && !has_fired).then_some(last - first + self.step_secs)
            })
            .collect();
        lengths.iter().copied().max().filter(|_| lengths.len() >= MIN_USUAL_HOLDS).unwrap_or(0)
    }

    /// Whether the rule's metric mostly had a value before the fault.
    pub(crate) fn is_level_usual(&self, healthy_end: Micros) -> bool {
        let steps: Vec<_> = self.list_healthy_steps(healthy_end).collect();
        2 * steps.iter().filter(|secs| self.presence.contains_key(secs)).count() > steps.len()
    }

    /// The level of the reference before the fault, if it never moved.
    pub(crate) fn find_steady_reference(&self, healthy_end: Micros) -> Option<f64> {
        let steps = self.list_healthy_steps(healthy_end);
        let mut levels = steps.filter_map(|secs| self.reference.get(&secs).copied());
        let first = levels.next()?;
        levels.all(|level| level.total_cmp(&first).is_eq()).then_some(first)
    }

    /// The median before the fault, unless the metric was already climbing.
    pub fn find_normal(&self, healthy_end: Micros) -> Option<f64> {
        let steps = self.list_healthy_steps(healthy_end);
        let mut levels: Vec<_> = steps.filter_map(|secs| self.level.get(&secs).copied()).collect();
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
    pub(crate) fn measure_traffic(&self, end: i64, length_secs: i64) -> f64 {
        let steps = (length_secs / self.step_secs).max(1);
        let recent = self.traffic.range(end - (steps - 1) * self.step_secs..=end);
        recent.map(|(_, traffic)| traffic).sum::<f64>() / steps as f64
    }

    /// An outage can halve the traffic, or double it by retries. So this is the lower of the levels
    /// before the onset, and from then until the rule fired.
    pub(crate) fn find_usual_traffic(&self, onset: i64, fired: i64) -> f64 {
        let levels =
            [onset - USUAL_TRAFFIC_SECS..=onset, (onset + 1).min(fired)..=fired].map(|range| {
                median(
                    &mut self.traffic.range(range).map(|(_, traffic)| *traffic).collect::<Vec<_>>(),
                )
            });
        levels.into_iter().flatten().reduce(f64::min).unwrap_or_default()
    }
}

fn collect<'a>(all: impl Iterator<Item = &'a Series>) -> Values {
    let points = all.flat_map(|series| &series.points);
    let values = points.map(|point| (point.at.secs(), point.value.value()));
    values.filter(|(_, value)| value.is_finite()).collect()
}

/// Gives each undated record the time of the one before it. At the start of the window, it gets the
/// time of its step.
fn date_records(mut records: Values) -> Values {
    let mut previous = None;
    for (secs, recorded) in &mut records {
        if *recorded == UNDATED {
            *recorded = previous.unwrap_or(*secs as f64);
        }
        previous = Some(*recorded);
    }
    records
}

fn to_whole(secs: f64) -> i64 {
    Micros::from_secs_f64(secs).unwrap_or_default().secs()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Takes a character for each minute: `#` has a new record of the alert, and at `.` an older one is
    /// still visible. Returns the number of minutes at which the record is fresh.
    fn count_fresh(minutes: &str) -> usize {
        let steps = (1..).map(|minute: i64| minute * 60).zip(minutes.chars());
        let records =
            steps.map(|(secs, state)| (secs, if state == '#' { secs as f64 } else { UNDATED }));
        let scrapes = Scrapes::new(date_records(records.collect()), 60);
        scrapes.newest.keys().filter_map(|secs| scrapes.find_fresh(*secs)).count()
    }

    #[test]
    fn the_record_of_a_slow_group_is_fresh_until_its_next_evaluation() {
        assert_eq!(count_fresh("..#....#....#...."), 17);
    }

    #[test]
    fn the_last_record_of_a_quick_group_is_fresh_for_two_more_evaluations() {
        assert_eq!(count_fresh("######...."), 8);
    }
}
