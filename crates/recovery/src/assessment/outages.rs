//! Estimates when a line was failing from its own levels, without evaluating a rule.
//!
//! An [episode](crate::episodes) is made of samples that a rule or a chosen level calls failing.
//! Here the line itself must show what failing means, and a noisy line has no single level for that.
//!
//! An outage begins where the level passes the alert's threshold, or else half of the way from normal
//! to its worst. It ends where the level is near normal for long enough, while the traffic goes on.

use super::lines::{Line, MetricHistory, Sample};
use super::trend::{list_levels, measure_level, select};
use evidence::reading::onset::measure_noise;
use evidence::time::Micros;
use evidence::values::statistics::median;
use service_types::alerts::Outage;

/// A level within this share of the way from normal to the worst one is healthy.
const HEALTHY_SHARE: f64 = 0.1;
/// It must also be at most this share of the way to the threshold, however bad the outage was.
const HEALTHY_SHARE_OF_THRESHOLD: f64 = 0.5;
/// A single sample beyond this share of the way is part of the outage.
const FAILING_SAMPLE_SHARE: f64 = 0.25;
/// Without a threshold, a level beyond this share of the way begins an outage.
const ALARM_SHARE: f64 = 0.5;
/// A smaller share of the normal level is no outage, however quiet the line is.
const MIN_OUTAGE_SHARE: f64 = 0.02;
/// With less than this share of the usual traffic, an absence of failures proves nothing.
const MIN_TRAFFIC_SHARE: f64 = 0.5;
/// After an outage with lulls, the line must stay healthy for twice the longest lull. This caps
/// that time, so that a verdict comes within three minutes.
const MAX_HOLD_SECS: i64 = 150;
/// A pause that is longer than this ends an outage for good, and says nothing about the next one.
const MAX_LULL_SECS: i64 = 120;

/// What the incident knows about its metric.
#[derive(Clone, Copy, Debug, Default)]
pub struct Reference {
    /// The time before it is the baseline.
    pub onset: Option<Micros>,
    pub threshold: Option<f64>,
}

/// How the metric stands at the end of its history.
#[derive(Clone, Debug, Default)]
pub struct Condition {
    /// Oldest first.
    pub outages: Vec<Outage>,
    pub normal: Option<f64>,
    /// The level since the last outage ended, if it has.
    pub recovered: Option<f64>,
    /// Whether the newest sample is part of an outage.
    pub is_failing: bool,
    /// When it began to fail after the last outage, if that is still too recent to count as another.
    pub fresh_relapse: Option<Micros>,
    /// Whether most of the traffic has gone.
    pub has_lost_traffic: bool,
}

/// The levels that tell a healthy line from a failing one.
#[derive(Clone, Copy, Debug)]
pub(super) struct Scale {
    pub normal: Option<f64>,
    /// The worst level that counts as recovered.
    pub healthy: f64,
    /// A sample beyond it is part of an outage.
    pub edge: f64,
    /// A level beyond it begins an outage.
    pub alarm: f64,
}

/// An outage of one line, in seconds.
#[derive(Clone, Copy, Debug)]
pub(super) struct Span {
    pub began: i64,
    pub ended: Option<i64>,
    /// The longest time for which the line looked healthy and then failed again.
    pub lull_secs: i64,
}

/// A line, and what is needed to judge it.
pub(super) struct Subject<'a> {
    pub history: &'a MetricHistory,
    pub line: &'a Line,
    pub samples: Vec<Sample>,
    pub reference: Reference,
}

impl MetricHistory {
    /// Describes the worst series at each time, as an alert on any of them does.
    pub fn find_condition(&self, reference: Reference) -> Condition {
        let line = Line::join(&self.lines);
        let subject = Subject::new(self, &line, reference);
        let start = reference.onset.map_or(i64::MIN, Micros::secs);
        let scale = subject.find_scale(start, self.end);
        let spans = scale.map(|scale| subject.list_spans(scale)).unwrap_or_default();
        let ended = spans.last().and_then(|span| span.ended);
        let since = ended.map(|ended| select(&subject.samples, ended, self.end));
        // A relapse must show before it has lasted long enough to be an outage.
        let newest = since.and_then(|since| since.last()).map(|sample| sample.value);
        let is_alarming = newest > scale.map(|scale| scale.alarm);
        let relapse = scale.zip(since).filter(|_| is_alarming);
        let relapse = relapse.and_then(|(scale, samples)| subject.date_failure(scale, samples));
        let since = since.filter(|_| !is_alarming);
        let end = self.data_end.unwrap_or(self.end);
        let to_outage = |span: &Span| {
            Outage::new(Micros::from_secs(span.began), span.ended.map(Micros::from_secs))
        };
        let began = spans.last().map_or(end - self.hold_secs, |span| span.began);
        Condition {
            outages: spans.iter().map(to_outage).collect(),
            normal: subject.find_baseline().map(|baseline| self.restore(baseline.level)),
            recovered: since.and_then(measure_level).map(|level| self.restore(level)),
            is_failing: scale
                .zip(subject.samples.last())
                .is_some_and(|(scale, last)| last.value > scale.edge),
            fresh_relapse: relapse.map(Micros::from_secs),
            has_lost_traffic: !subject.has_traffic(began, end - self.hold_secs, end),
        }
    }
}

pub(super) struct Baseline {
    pub level: f64,
    noise: f64,
}

impl<'a> Subject<'a> {
    pub fn new(history: &'a MetricHistory, line: &'a Line, reference: Reference) -> Self {
        Self { history, line, samples: history.list_samples(line), reference }
    }

    pub fn find_threshold(&self) -> Option<f64> {
        self.reference.threshold.map(|threshold| threshold * self.history.sign)
    }

    /// The level before the onset, without any earlier outage that passed the threshold.
    pub fn find_baseline(&self) -> Option<Baseline> {
        let before = select(&self.samples, i64::MIN, self.reference.onset?.secs());
        let mut levels = list_levels(before, self.history.hold_secs);
        levels.retain(|level| self.find_threshold().is_none_or(|threshold| *level <= threshold));
        let level = median(&mut levels)?;
        Some(Baseline { level, noise: measure_noise(levels.into_iter(), level)? })
    }

    pub(crate) fn is_switch(&self) -> bool {
        self.samples.iter().all(|sample| [0.0, 1.0].contains(&sample.value.abs()))
    }

    /// Without a baseline, errors are normally absent, and a value that is only ever 0 or 1 says
    /// whether something works.
    pub fn assume_baseline(&self) -> Option<Baseline> {
        let should_fall = self.history.sign > 0.0;
        let is_switch = self.is_switch();
        let level = match (should_fall, is_switch) {
            (true, _) if is_switch || self.history.form.is_filled => 0.0,
            (false, true) => -1.0,
            _ => return None,
        };
        Some(Baseline { level, noise: 0.0 })
    }

    /// `None` unless the line is known to have failed between the two times.
    pub(crate) fn find_scale(&self, start: i64, end: i64) -> Option<Scale> {
        let levels = list_levels(select(&self.samples, start, end), self.history.hold_secs);
        // An outage that has only just begun has not yet filled an interval.
        let latest = select(&self.samples, start.max(end - self.history.hold_secs), end);
        let newest = latest.last_chunk::<2>().and_then(|two| measure_level(two));
        let worst = levels.into_iter().chain(newest).reduce(f64::max)?;
        let threshold = self.find_threshold().filter(|threshold| worst > *threshold);
        let Some(Baseline { level, noise }) =
            self.find_baseline().or_else(|| self.assume_baseline())
        else {
            return threshold.map(|alarm| Scale {
                normal: None,
                healthy: alarm,
                edge: alarm,
                alarm,
            });
        };
        let way = worst - level;
        if threshold.is_none() && way <= (2.0 * noise).max(MIN_OUTAGE_SHARE * level.abs()) {
            return None;
        }
        let alarm = threshold.unwrap_or(level + ALARM_SHARE * way);
        let tolerance = (HEALTHY_SHARE * way).min(HEALTHY_SHARE_OF_THRESHOLD * (alarm - level));
        let healthy = (level + tolerance.max(noise)).min(alarm);
        let edge = (level + FAILING_SAMPLE_SHARE * way).min(alarm).max(healthy);
        Some(Scale { normal: Some(level), healthy, edge, alarm })
    }

    /// The outages that lasted beyond the onset, oldest first.
    pub fn list_spans(&self, scale: Scale) -> Vec<Span> {
        let mut spans: Vec<Span> = Vec::new();
        let mut from = i64::MIN;
        while let Some(began) = self.find_beginning(scale, from) {
            let lull_secs = spans.last().and_then(|last| Some(began - last.ended?));
            let span = self.follow(
                scale,
                began,
                lull_secs.filter(|secs| *secs <= MAX_LULL_SECS).unwrap_or(0),
            );
            spans.push(span);
            let Some(ended) = span.ended else { break };
            from = ended;
        }
        let onset = self.reference.onset.map(Micros::secs);
        spans.retain(|span| span.ended.is_none() || span.ended > onset);
        spans
    }

    /// The time just before the first failing sample of the next outage after `from`.
    fn find_beginning(&self, scale: Scale, from: i64) -> Option<i64> {
        let samples = select(&self.samples, from, i64::MAX);
        let is_failing = |sample: &Sample| sample.value > scale.edge;
        let begins = |sample: &Sample| {
            let interval =
                select(samples, sample.secs - 1, sample.secs - 1 + self.history.hold_secs);
            is_failing(sample)
                && interval.iter().filter(|sample| is_failing(sample)).count() > 1
                && measure_level(interval).is_some_and(|level| level > scale.alarm)
        };
        let inside = samples.iter().position(begins)?;
        Some(self.date_failure(scale, samples.get(..=inside)?)?.max(from))
    }

    /// The time just before the failing samples with which `samples` end.
    fn date_failure(&self, scale: Scale, samples: &[Sample]) -> Option<i64> {
        let failing = samples.iter().rev().take_while(|sample| sample.value > scale.edge);
        let last_healthy = failing.last()?.secs - self.history.step_secs;
        // A new series has a rate only from its second sample, and its first already had failures.
        let is_new = self.line.absent.contains(&last_healthy);
        Some(last_healthy - if is_new { self.history.interval_secs } else { 0 })
    }

    /// Follows an outage to its end, if the samples show one.
    fn follow(&self, scale: Scale, began: i64, mut lull_secs: i64) -> Span {
        let samples = select(&self.samples, began, i64::MAX);
        let is_failing = |sample: &Sample| sample.value > scale.edge;
        let runs = samples.chunk_by(|one, next| is_failing(one) == is_failing(next));
        for calm in runs.skip(1).filter(|run| !run.iter().any(is_failing)) {
            let hold_secs = self.choose_hold(lull_secs);
            let mut starts = calm.iter().map(|sample| sample.secs - self.history.step_secs);
            let ended = starts.find(|start| self.has_recovered(scale, began, *start, hold_secs));
            if ended.is_some() {
                return Span { began, ended, lull_secs };
            }
            if calm.last().map(|sample| sample.secs) < samples.last().map(|sample| sample.secs) {
                lull_secs = lull_secs.max(self.history.measure_secs(calm.len()));
            }
        }
        Span { began, ended: None, lull_secs }
    }

    /// How long the line must be healthy for an outage with such a lull to end.
    pub(crate) fn choose_hold(&self, lull_secs: i64) -> i64 {
        self.history.hold_secs.max((2 * lull_secs).min(MAX_HOLD_SECS))
    }

    fn has_recovered(&self, scale: Scale, began: i64, start: i64, hold_secs: i64) -> bool {
        let step_secs = self.history.step_secs;
        let end = start + hold_secs / step_secs * step_secs;
        let interval = select(&self.samples, start, end);
        let is_covered = self.samples.last().is_some_and(|last| last.secs >= end)
            && 2 * self.history.measure_secs(interval.len()) > hold_secs;
        is_covered
            && measure_level(interval).is_some_and(|level| level <= scale.healthy)
            && self.has_traffic(began, start, end)
    }

    /// Whether enough traffic arrived between `start` and `end`. An outage can halve the traffic or
    /// double it by retries, so the reference is the lower of two rates: before the outage, and at
    /// its start.
    pub(crate) fn has_traffic(&self, outage_began: i64, start: i64, end: i64) -> bool {
        let Some(traffic) = self.history.measure_traffic(self.line, start, end) else {
            return true;
        };
        let before = self.line.find_usual_traffic(outage_began);
        let first_hold = (outage_began + self.history.hold_secs).min(start);
        let during = self.history.measure_traffic(self.line, outage_began, first_hold);
        let usual = before.into_iter().chain(during).reduce(f64::min).unwrap_or(0.0);
        traffic > MIN_TRAFFIC_SHARE * usual
    }
}
