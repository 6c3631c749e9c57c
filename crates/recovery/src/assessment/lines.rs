//! Turns the results of a [`Plan`] into lines that end where their data does.

use super::plan::{FIRING, Form, LATEST, PART_LABEL, Plan, SCRAPED, TRAFFIC};
use super::trend::{measure_level, select};
use evidence::reading::Series;
use evidence::time::{Micros, Window};
use evidence::values::statistics::median;
use ledger::model::event::Direction;
use ledger::rules::episodes::Episode;
use service_types::alerts::Firing;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A level must hold for this many samples before it counts, so that one lucky sample does not.
const HOLD_SAMPLES: i64 = 4;
/// It must also hold for the metric's range, up to this long. Half a minute without an error is common
/// while pods restart.
const MAX_HOLD_FOR_RANGE_SECS: i64 = 45;
/// Data that lacks this many scrapes has ended. One or two may only be late.
const MISSED_SCRAPES: i64 = 3;

pub(super) type Labels = Vec<(String, String)>;
/// Values by their time in seconds.
pub(super) type Values = BTreeMap<i64, f64>;

/// The answers to the two queries of a [`Plan`].
#[derive(Clone, Copy)]
pub struct Results<'a> {
    pub values: &'a [Series],
    pub checks: &'a [Series],
    pub window: Window,
    pub step_secs: u32,
}

/// A value of the metric, with its sign changed if need be so that a larger one is worse.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sample {
    pub secs: i64,
    pub value: f64,
    /// The traffic behind a value that describes each request, and otherwise 1.
    pub weight: f64,
}

/// One series of the metric, or the worst of several.
#[derive(Clone, Default)]
pub(super) struct Line {
    /// The labels that tell it from the other lines. Empty for a line without others, or a joined one.
    pub name: String,
    values: Values,
    /// Per second. Empty if it is unknown.
    traffic: Values,
    /// The times at which it is zero only because its series is absent.
    pub absent: BTreeSet<i64>,
}

#[derive(Clone)]
pub struct MetricHistory {
    pub(super) lines: Vec<Line>,
    /// The worst value of the metric as it is written, at each time.
    chart: Values,
    /// The series behind that chart. Copies of the history share them.
    pub(super) written: Arc<[(Labels, Values)]>,
    /// The times at which the alert fired.
    firing: Values,
    /// 1 if the metric should fall, and -1 if it should rise.
    pub(super) sign: f64,
    pub(super) form: Form,
    pub(super) step_secs: i64,
    /// The time between two scrapes, and at least a step.
    pub(super) interval_secs: i64,
    /// How long a level must hold before it counts.
    pub(super) hold_secs: i64,
    /// How long the lines go on showing a level that has ended.
    pub(super) lag_secs: i64,
    /// The longest range in the metric as it is written.
    pub(super) lookback_secs: i64,
    /// How much data may be missing at the end before it has ended.
    pub(super) patience_secs: i64,
    /// The time of the newest sample in the source.
    pub(super) data_end: Option<i64>,
    start: i64,
    pub(super) end: i64,
}

impl MetricHistory {
    /// `better` is the direction in which the metric recovers.
    pub fn read(plan: &Plan, results: Results<'_>, better: Direction) -> Self {
        let sign = if better == Direction::Down { 1.0 } else { -1.0 };
        let step_secs = i64::from(results.step_secs.max(1));
        let find_part = |part| list_part(results.checks, part);
        let find_single =
            |part| find_part(part).pop().map(|(_, values)| values).unwrap_or_default();
        let scraped = find_single(SCRAPED);
        let last_scrape = scraped.values().next_back().copied().map(to_whole);
        // A range goes on giving values after its series has ended, from fewer and fewer samples.
        let is_live = |secs: i64| {
            last_scrape.is_none_or(|last| secs <= last + step_secs && scraped.contains_key(&secs))
        };
        let prepare = |mut all: Vec<(Labels, Values)>, factor: f64| {
            for (_, values) in &mut all {
                values.retain(|secs, _| is_live(*secs));
                values.values_mut().for_each(|value| *value *= factor);
            }
            all
        };
        let written = prepare(results.values.iter().map(split).collect(), sign);
        let latest = prepare(find_part(LATEST), sign);
        let traffic = prepare(find_part(TRAFFIC), 1.0);

        let mut chart = Values::new();
        written.iter().for_each(|(_, values)| keep_worst(&mut chart, values));
        // Without any errors there are no latest values, and the traffic alone gives the zeros.
        let has_latest = !latest.is_empty() || plan.form.is_filled && is_zero(&chart);
        let interval_secs = measure_interval(&scraped).max(step_secs);
        Self {
            lines: group(if has_latest { &latest } else { &written }, &traffic, plan.form),
            data_end: last_scrape.or(chart.keys().next_back().copied()),
            chart,
            written: written.into(),
            firing: find_single(FIRING),
            sign,
            form: plan.form,
            step_secs,
            interval_secs,
            hold_secs: (HOLD_SAMPLES * step_secs)
                .max(2 * interval_secs)
                .max(plan.lookback_secs.min(MAX_HOLD_FOR_RANGE_SECS)),
            lag_secs: if has_latest { 0 } else { plan.lookback_secs },
            lookback_secs: plan.lookback_secs,
            patience_secs: MISSED_SCRAPES * interval_secs + measure_delay(&scraped),
            start: results.window.start.secs(),
            end: results.window.end.secs(),
        }
    }

    /// The worst series at each time, as the metric is written.
    pub fn list_points(&self) -> Vec<(Micros, f64)> {
        let restore =
            |(secs, value): (&i64, &f64)| (Micros::from_secs(*secs), self.restore(*value));
        self.chart.iter().map(restore).collect()
    }

    pub fn find_data_end(&self) -> Option<Micros> {
        self.data_end.map(|secs| Micros::from_secs(secs.min(self.end)))
    }

    /// How far the values can be relied on. A new series of errors has a rate only from its second
    /// sample, so a zero that stands for an absent one is a scrape behind.
    pub fn find_known_end(&self) -> Option<Micros> {
        let is_filled = |line: &Line| {
            line.absent.last().is_some_and(|secs| secs + self.interval_secs >= self.end)
        };
        let lag_secs = if self.lines.iter().any(is_filled) { self.interval_secs } else { 0 };
        Some(self.find_data_end()?.plus_secs(-lag_secs))
    }

    /// Whether the data reaches the end of the window.
    pub fn is_current(&self) -> bool {
        self.data_end.is_some_and(|secs| secs + self.patience_secs >= self.end)
    }

    /// The last of the points, unless it is too old to describe the end of the window.
    pub fn find_newest_value(&self) -> Option<f64> {
        let (_, value) = self.chart.range(self.end - self.patience_secs..).next_back()?;
        Some(self.restore(*value))
    }

    /// The state of the alert. `None` if the source has no record that it fired.
    pub fn find_firing(&self) -> Option<Firing> {
        let last = *self.firing.keys().next_back()?;
        if last + self.step_secs <= self.end {
            return Some(Firing::of_reading(false, Micros::from_secs(last + self.step_secs)));
        }
        let earlier = (0..).map(|steps| last - steps * self.step_secs);
        let start = earlier.take_while(|secs| self.firing.contains_key(secs)).last()?;
        let mut firing = Firing::of_reading(true, Micros::from_secs(start));
        firing.began_earlier = start <= self.start;
        Some(firing)
    }

    /// The level of the worst series since `start`. `None` if the history does not reach back that far.
    pub fn measure_since(&self, start: Micros) -> Option<f64> {
        let samples = self.list_samples(&Line::join(&self.lines));
        let since = select(&samples, start.secs(), self.end);
        // A mean would give a state such as `up` a value that it never had.
        let level = if self.form.is_filled || self.form.is_per_request {
            measure_level(since)?
        } else {
            median(&mut since.iter().map(|sample| sample.value).collect::<Vec<_>>())?
        };
        (self.start <= start.secs()).then(|| self.restore(level))
    }

    /// The worst of all series as one line, which is the series that an alert rule fires for. A fault
    /// that is intermittent keeps the rule's own range, because single samples would
    /// show either a burst or nothing.
    pub(super) fn join_for_rule(&self, episode: &Episode) -> Self {
        let mut line = Line::join(&self.lines);
        if episode.is_intermittent() {
            line.values.clone_from(&self.chart);
        }
        Self {
            lines: vec![line],
            hold_secs: self.hold_secs.max(episode.pause_secs),
            ..self.clone()
        }
    }

    /// The time that `count` samples cover.
    pub(super) fn measure_secs(&self, count: usize) -> i64 {
        self.step_secs.saturating_mul(i64::try_from(count).unwrap_or(i64::MAX))
    }

    /// Gives a value its own sign again. Adding zero turns -0 into 0.
    pub(super) fn restore(&self, value: f64) -> f64 {
        value * self.sign + 0.0
    }

    pub(super) fn list_samples(&self, line: &Line) -> Vec<Sample> {
        let to_sample = |(secs, value): (&i64, &f64)| {
            let traffic = line.traffic.get(secs).filter(|traffic| **traffic > 0.0);
            let weight = traffic.copied().filter(|_| self.form.is_per_request).unwrap_or(1.0);
            Sample { secs: *secs, value: *value, weight }
        };
        line.values.iter().map(to_sample).collect()
    }

    /// The mean traffic after `start` and until `end`, in which a gap counts as none. `None` if the
    /// line's traffic is unknown.
    pub(super) fn measure_traffic(&self, line: &Line, start: i64, end: i64) -> Option<f64> {
        if line.traffic.is_empty() || end < start + self.step_secs {
            return None;
        }
        let total: f64 = line.traffic.range(start + 1..=end).map(|(_, traffic)| traffic).sum();
        Some(total / ((end - start) / self.step_secs) as f64)
    }
}

impl Line {
    /// The worst of the lines at each time, with all their traffic.
    pub fn join<'a>(lines: impl IntoIterator<Item = &'a Self>) -> Self {
        let mut joined = Self::default();
        for line in lines {
            keep_worst(&mut joined.values, &line.values);
            joined.absent.extend(&line.absent);
            for (secs, traffic) in &line.traffic {
                *joined.traffic.entry(*secs).or_default() += traffic;
            }
        }
        joined
    }

    pub(crate) fn has_value_within(&self, start: i64, end: i64) -> bool {
        self.values.range(start..=end.max(start)).next().is_some()
    }

    /// The median of the traffic before `end`.
    pub(crate) fn find_usual_traffic(&self, end: i64) -> Option<f64> {
        median(&mut self.traffic.range(..end).map(|(_, traffic)| *traffic).collect::<Vec<_>>())
    }
}

/// The labels that identify a series in both results, and its finite values.
fn split(series: &Series) -> (Labels, Values) {
    let mut labels = series.labels.clone();
    labels.retain(|(name, _)| name != "__name__" && name != PART_LABEL);
    let values = series.points.iter().map(|point| (point.at.secs(), point.value.value()));
    (labels, values.filter(|(_, value)| value.is_finite()).collect())
}

fn list_part(checks: &[Series], part: &str) -> Vec<(Labels, Values)> {
    let is_part = |series: &&Series| {
        series.labels.iter().any(|(name, value)| name == PART_LABEL && value == part)
    };
    checks.iter().filter(is_part).map(split).collect()
}

/// Makes one line for each traffic series, with the worst values of the metric's series that have
/// its labels. A series without matching traffic gets its own line.
fn group(all: &[(Labels, Values)], traffic: &[(Labels, Values)], form: Form) -> Vec<Line> {
    let mut lines: BTreeMap<&Labels, Line> = BTreeMap::new();
    for (labels, values) in traffic {
        lines.insert(labels, Line { traffic: values.clone(), ..Line::default() });
    }
    for (labels, values) in all {
        let is_part = |whole: &&Labels| whole.iter().all(|label| labels.contains(label));
        let whole = || traffic.iter().map(|(labels, _)| labels).find(is_part);
        let key = if lines.contains_key(labels) { labels } else { whole().unwrap_or(labels) };
        keep_worst(&mut lines.entry(key).or_default().values, values);
    }
    for Line { values, traffic, absent, .. } in lines.values_mut().filter(|_| form.is_filled) {
        for (secs, _) in traffic.iter().filter(|(_, traffic)| **traffic > 0.0) {
            values.entry(*secs).or_insert_with(|| {
                absent.insert(*secs);
                0.0
            });
        }
    }
    let mut common: Labels = lines.keys().next().map(|labels| labels.to_vec()).unwrap_or_default();
    common.retain(|label| lines.keys().all(|labels| labels.contains(label)));
    let name = |(labels, line): (&Labels, Line)| {
        let own: Labels = labels.iter().filter(|label| !common.contains(label)).cloned().collect();
        if own.is_empty() {
            line
        } else {
            Line { name: Series::new(own, Vec::new(), 0).name(), ..line }
        }
    };
    lines.into_iter().map(name).collect()
}

fn keep_worst(worst: &mut Values, values: &Values) {
    for (secs, value) in values {
        worst.entry(*secs).and_modify(|known| *known = known.max(*value)).or_insert(*value);
    }
}

fn to_whole(secs: f64) -> i64 {
    Micros::from_secs_f64(secs).unwrap_or_default().secs()
}

fn is_zero(values: &Values) -> bool {
    values.values().all(|value| *value == 0.0)
}

/// The usual time between two scrapes, or 0 if that is unknown.
fn measure_interval(scraped: &Values) -> i64 {
    let gaps = scraped.values().zip(scraped.values().skip(1)).map(|(one, next)| next - one);
    median(&mut gaps.filter(|gap| *gap > 0.0).collect::<Vec<_>>()).map_or(0, to_whole)
}

/// The usual age of the newest sample, or 0 if that is unknown.
fn measure_delay(scraped: &Values) -> i64 {
    let mut ages: Vec<f64> = scraped.iter().map(|(secs, last)| *secs as f64 - last).collect();
    median(&mut ages).map_or(0, to_whole)
}
