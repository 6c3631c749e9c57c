//! Compares the result of a query with the threshold of a check.

use super::logs::measure_rebalances;
use super::subject::Subject;
use super::version::assume_period;
use super::{Check, Threshold};
use evidence::display::{format_percent, format_rounded};
use evidence::query::Query;
use evidence::reading::{Data, Reading, Series};
use evidence::telemetry::LabelRole;
use evidence::time::{Micros, Window, duration_text};
use serde::Serialize;
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

/// The period over which counters and log events are counted.
pub(super) const PERIOD_SECS: i64 = 300;
/// "Not matched" needs this share of the expected samples from every series.
const MIN_COVERAGE_PERCENT: i64 = 75;
/// The unit of values from 0 to 1, which some exporters report from 0 to 100.
const RATIO: &str = "ratio";
/// A measured ratio can exceed 1, and a node with two thread pools can report their sum.
const MAX_RATIO: f64 = 2.5;

/// Ordered by how much the status says.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum Status {
    NotEnoughData,
    NotMatched,
    Matched,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Evaluation {
    pub status: Status,
    /// The value that is furthest in the direction of the threshold.
    pub value: Option<f64>,
    /// Where and when the value was measured, and how complete the data is.
    pub detail: String,
}

impl Evaluation {
    pub fn without_data(reason: impl Into<String>) -> Self {
        Self { status: Status::NotEnoughData, value: None, detail: reason.into() }
    }
}

/// A value from a file, a period in which a series met the threshold, or the rest of a series.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Observation {
    pub value: f64,
    /// Where it was measured, for display.
    pub name: String,
    pub subject: Subject,
    pub at: Option<Micros>,
    /// The period for which it holds.
    pub span: Option<Window>,
    /// The position of its file among those that were checked.
    pub file: Option<usize>,
}

impl Observation {
    pub fn new(value: f64, name: String, at: Option<Micros>) -> Self {
        let span = at.map(|at| Window { start: at, end: at });
        Self { value, name, subject: Subject::default(), at, span, file: None }
    }

    pub fn describe(&self) -> String {
        let at = self.at.map(|at| format!("{} UTC", at.short()));
        join_parts(&[&self.name, &at.unwrap_or_default()])
    }
}

fn join_parts(parts: &[&str]) -> String {
    parts.iter().copied().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" · ")
}

/// What a check found in one query result or in the files, by subject and time.
#[derive(Clone, Debug, Serialize)]
pub struct Measurement {
    pub(super) observations: Vec<Observation>,
    pub(super) coverage: Coverage,
    /// Why there are no observations, if there are none.
    pub(super) absence: String,
}

#[derive(Clone, Debug, Serialize)]
pub(super) enum Coverage {
    Complete(String),
    /// The data could hide a match.
    Partial(String),
    /// Each observation is one of these items, such as dumps.
    Items(&'static str),
}

impl Measurement {
    pub fn without_data(reason: impl Into<String>) -> Self {
        Self::from_files(Vec::new(), None, reason.into())
    }

    pub(super) fn from_files(
        observations: Vec<Observation>,
        items: Option<&'static str>,
        absence: String,
    ) -> Self {
        let coverage = items.map_or(Coverage::Complete(String::new()), Coverage::Items);
        Self { observations, coverage, absence }
    }

    /// Judges all observations, without regard to the playbook's other checks.
    pub fn evaluate_alone(&self, check: &Check) -> Evaluation {
        self.evaluate(check, &self.observations.iter().collect::<Vec<_>>())
    }

    /// Judges some of the observations. One sample proves a match, but only complete data proves
    /// that there is none.
    pub(super) fn evaluate(&self, check: &Check, observations: &[&Observation]) -> Evaluation {
        let Some(worst) = check.find_worst(observations.iter(), |seen| seen.value) else {
            return Evaluation::without_data(self.absence.as_str());
        };
        let status = match self.coverage {
            _ if check.is_met_by(worst) => Status::Matched,
            Coverage::Partial(_) => Status::NotEnoughData,
            _ => Status::NotMatched,
        };
        let coverage = match &self.coverage {
            Coverage::Complete(text) | Coverage::Partial(text) => text.clone(),
            Coverage::Items(items) => count_matches(check, observations, items),
        };
        let detail = join_parts(&[&worst.describe(), &coverage]);
        Evaluation { status, value: Some(worst.value), detail }
    }
}

/// Counts separately for each broker.
fn count_matches(check: &Check, observations: &[&Observation], items: &str) -> String {
    let mut counts: BTreeMap<Option<u32>, (usize, usize)> = BTreeMap::new();
    for seen in observations {
        let (matches, all) = counts.entry(seen.subject.find_broker_id()).or_default();
        *matches += usize::from(check.is_met_by(seen));
        *all += 1;
    }
    let parts = counts.into_iter().map(|(broker, (matches, all))| {
        let origin = broker.map(|id| format!(" of broker {id}")).unwrap_or_default();
        format!("{matches} of {all} {items}{origin}")
    });
    format!("matched in {}", parts.collect::<Vec<_>>().join(", "))
}

impl Check {
    pub fn format_value(&self, value: f64) -> String {
        match self.unit.as_str() {
            "" | RATIO => format_rounded(value),
            "%" => format_percent(value),
            unit => format!("{} {unit}", format_rounded(value)),
        }
    }

    /// For example, `> 10 ms`.
    pub fn describe_threshold(&self) -> String {
        let (operator, limit) = self.threshold().comparison();
        format!("{} {}", operator.replace(">=", "≥"), self.format_value(limit))
    }

    /// Returns the first of the items whose value is furthest in the direction of the threshold.
    pub(super) fn find_worst<T>(
        &self,
        items: impl Iterator<Item = T>,
        value: impl Fn(&T) -> f64,
    ) -> Option<T> {
        items.min_by(|left, right| self.order_values(value(left), value(right)))
    }

    /// The value that is further in the direction of the threshold comes first.
    pub(super) fn order_values(&self, left: f64, right: f64) -> Ordering {
        let sign = if matches!(self.threshold(), Threshold::Below(_)) { 1.0 } else { -1.0 };
        (sign * left).total_cmp(&(sign * right))
    }

    pub(super) fn is_met_by(&self, observation: &Observation) -> bool {
        self.threshold().is_met_by(observation.value)
    }

    /// Reduces a series to each period in which it meets the threshold, and its worst other sample.
    fn observe_series(
        &self,
        series: &Series,
        values: &[(Micros, f64)],
        step_secs: i64,
    ) -> Vec<Observation> {
        let is_met = |(_, value): &(Micros, f64)| self.threshold().is_met_by(*value);
        let max_gap = PERIOD_SECS.max(2 * step_secs);
        let runs =
            values.chunk_by(|a, b| is_met(a) && is_met(b) && b.0.secs() - a.0.secs() <= max_gap);
        let periods = runs.filter(|run| run.iter().all(is_met));
        let rest: Vec<_> = values.iter().copied().filter(|sample| !is_met(sample)).collect();
        let subject = Subject::from_labels(&series.labels);
        let subject = if self.cluster_wide { subject.into_cluster() } else { subject };
        let observe = |run: &[(Micros, f64)]| {
            let &(at, value) = self.find_worst(run.iter(), |(_, value)| *value)?;
            let (start, end) = (run.first()?.0, run.last()?.0);
            let is_version = self.min_kafka_version().is_some();
            Some(Observation {
                subject: subject.clone(),
                span: Some(if is_version { assume_period(start) } else { Window { start, end } }),
                ..Observation::new(value, name_series(series), Some(at))
            })
        };
        periods.chain([rest.as_slice()]).filter_map(observe).collect()
    }
}

pub fn measure_query(check: &Check, query: &Query, reading: &Reading) -> Measurement {
    if check.reads_logs() && !query.ask.is_promql() {
        return measure_rebalances(reading);
    }
    let series = if let Data::Series { series } = &reading.data { &series[..] } else { &[] };
    let is_percent =
        check.unit == RATIO && series.iter().flat_map(samples).any(|(_, value)| value > MAX_RATIO);
    let step_secs = query.ask.step_secs().unwrap_or(1).max(1);
    let gap = if reading.missing.is_empty() && reading.truncated.is_none() {
        find_gap(check, series, query.window.secs() / i64::from(step_secs) + 1)
    } else {
        Some("partial result".to_owned())
    };
    let complete = format!("{} series, every {}", series.len(), duration_text(step_secs));
    let observations = series.iter().flat_map(|series| {
        let mut values = if check.counter { increases(&samples(series)) } else { samples(series) };
        if is_percent {
            values.iter_mut().for_each(|(_, value)| *value /= 100.0);
        }
        check.observe_series(series, &values, i64::from(step_secs))
    });
    Measurement {
        observations: observations.collect(),
        coverage: gap.map_or(Coverage::Complete(complete), Coverage::Partial),
        absence: "No samples in this time range".to_owned(),
    }
}

fn samples(series: &Series) -> Vec<(Micros, f64)> {
    let all = series.points.iter().map(|point| (point.at, point.value.value()));
    all.filter(|(_, value)| value.is_finite()).collect()
}

/// A counter's increase in the period before each sample. Unlike PromQL's `increase`, this counts
/// nothing from before the window and does not extrapolate.
pub(super) fn increases(samples: &[(Micros, f64)]) -> Vec<(Micros, f64)> {
    let to_step = |(&(start, before), &(end, after)): (&(Micros, f64), &(Micros, f64))| {
        let increase = if after < before { after } else { after - before };
        let periods = (end.secs() - start.secs()) as f64 / PERIOD_SECS as f64;
        (start, end, increase / periods.max(1.0))
    };
    let steps: Vec<_> = samples.iter().zip(samples.iter().skip(1)).map(to_step).collect();
    let sum_period = |(index, &(_, end, last)): (usize, &(Micros, Micros, f64))| {
        let earlier = steps.iter().take(index).rev();
        let earlier = earlier.take_while(|(start, ..)| *start >= end.plus_secs(-PERIOD_SECS));
        (end, earlier.fold(last, |sum, (.., increase)| sum + increase))
    };
    steps.iter().enumerate().map(sum_period).collect()
}

/// Explains why the series could hide a match, if they could.
fn find_gap(check: &Check, series: &[Series], expected: i64) -> Option<String> {
    // A restarted pod continues as a new series with the same name.
    let mut times: BTreeMap<String, BTreeSet<Micros>> = BTreeMap::new();
    for series in series {
        times
            .entry(name_series(series))
            .or_default()
            .extend(samples(series).iter().map(|(at, _)| *at));
    }
    let (name, fewest) = times.iter().min_by_key(|(_, times)| times.len())?;
    let name = if name.is_empty() { "a series" } else { name.as_str() };
    let fewest = i64::try_from(fewest.len()).ok()?;
    if fewest == 0 {
        return Some(format!("{name} could not be measured"));
    } else if fewest * 100 < expected * MIN_COVERAGE_PERCENT {
        return Some(format!("{name} has only {fewest} of {expected} samples"));
    }
    let is_zero = |series: &&Series| samples(series).iter().all(|(_, value)| *value == 0.0);
    let zeros = series.iter().filter(is_zero).count();
    (check.zero_is_unverified && zeros > 0)
        .then(|| format!("{zeros} of {} series are always 0", series.len()))
}

fn name_series(series: &Series) -> String {
    let broker = LabelRole::PlaybookBroker.find(|label| series.label(label));
    let others = series
        .labels
        .iter()
        .filter(|(name, _)| name != "__name__" && !LabelRole::PlaybookBroker.includes(name));
    broker.into_iter().chain(others.map(|(_, value)| value.as_str())).collect::<Vec<_>>().join(", ")
}
