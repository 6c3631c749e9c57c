//! The series of one scene, each with the function that computes its samples.

use std::collections::HashSet;
use std::ops::{Range, RangeInclusive};
use std::sync::{Arc, LazyLock};

use super::model::{Curve, Model, Target};
use super::schedule::Schedule;
use crate::data::cluster::{BROKERS, Broker};
use crate::store::{AlertRule, Labels, Metadata, MetricStore, Sample};

pub const fn gauge(name: &'static str, help: &'static str) -> Metadata {
    Metadata { name, kind: "gauge", help }
}

pub const fn counter(name: &'static str, help: &'static str) -> Metadata {
    Metadata { name, kind: "counter", help }
}

/// What a counter needs besides its rate.
#[derive(Clone, Copy)]
pub struct Counter {
    /// What it has counted before the first scrape.
    pub initial: f64,
    /// Counters with the same key fluctuate together.
    pub noise_key: u64,
    /// The broker whose restart sets it back to zero.
    pub process: Option<&'static Broker>,
}

struct Series<M> {
    schedule: Schedule,
    curve: Curve<M>,
}

impl<M> Series<M> {
    fn sample(&self, model: &M, at: i64) -> Sample {
        // Three decimals are microseconds of a duration, and keep an export small.
        Sample { at_ms: at * 1_000, value: ((self.curve)(model, at) * 1_000.0).round() / 1_000.0 }
    }
}

/// Collects the series that the families define.
pub struct Catalog<M> {
    pub model: M,
    series: Vec<(Labels, Series<M>)>,
    metadata: Vec<Metadata>,
    /// Tens of thousands of series share a few hundred names and values.
    texts: HashSet<Arc<str>>,
}

impl<M: Model> Catalog<M> {
    /// Adds a series that has a sample at each scrape of its target.
    pub fn add(
        &mut self,
        metric: &Metadata,
        target: Target,
        labels: &[(&str, &str)],
        curve: impl Fn(&M, i64) -> f64 + Send + Sync + 'static,
    ) {
        self.add_during(i64::MIN..i64::MAX, metric, target, labels, curve);
    }

    /// Adds a series that exists only during `life`.
    pub(crate) fn add_during(
        &mut self,
        life: Range<i64>,
        metric: &Metadata,
        target: Target,
        labels: &[(&str, &str)],
        curve: impl Fn(&M, i64) -> f64 + Send + Sync + 'static,
    ) {
        let mut schedule = self.model.schedule(metric.name);
        schedule.limit(life);
        let outage = target.find_subject().and_then(|broker| self.model.find_outage(broker));
        if let Some(outage) = outage {
            schedule.interrupt(outage);
        }
        let labels = self.label(metric, target, labels);
        self.series.push((labels, Series { schedule, curve: Box::new(curve) }));
        if self.metadata.iter().rev().all(|known| known.name != metric.name) {
            self.metadata.push(metric.clone());
        }
    }

    /// Adds a series to the metrics of each broker.
    pub(crate) fn add_per_broker(
        &mut self,
        metric: &Metadata,
        labels: &[(&str, &str)],
        curve: impl Fn(&M, &Broker, i64) -> f64 + Copy + Send + Sync + 'static,
    ) {
        for broker in &BROKERS {
            self.add(metric, Target::Broker(broker), labels, move |model, at| {
                curve(model, broker, at)
            });
        }
    }

    /// Turns a rate into a count of whole events.
    pub fn count(
        &self,
        metric: &Metadata,
        counter: Counter,
        per_sec: impl Fn(&M, i64) -> f64 + Send + Sync + 'static,
    ) -> Curve<M> {
        let schedule = self.model.schedule(metric.name);
        let total = self.model.accumulate(schedule, counter.noise_key, Box::new(per_sec));
        let outage = counter.process.and_then(|broker| self.model.find_outage(broker));
        let restarted_at = outage.map(|outage| outage.end);
        Box::new(move |model, at| match restarted_at.filter(|restarted_at| *restarted_at <= at) {
            Some(restarted_at) => (total(model, at) - total(model, restarted_at)).floor(),
            None => (counter.initial + total(model, at)).floor(),
        })
    }

    /// The series' own labels take precedence over those of its target.
    fn label(&mut self, metric: &Metadata, target: Target, own: &[(&str, &str)]) -> Labels {
        let of_target = self.model.label_target(target);
        let mut pairs = vec![("__name__", metric.name)];
        pairs.extend(own);
        pairs.extend(of_target.iter().map(|(name, value)| (*name, value.as_str())));
        pairs.retain(|(_, value)| !value.is_empty());
        pairs.sort_by_key(|(name, _)| *name);
        pairs.dedup_by_key(|(name, _)| *name);
        pairs.iter().map(|(name, value)| (self.share(name), self.share(value))).collect()
    }

    fn share(&mut self, text: &str) -> Arc<str> {
        if let Some(known) = self.texts.get(text) {
            return known.clone();
        }
        let text: Arc<str> = text.into();
        self.texts.insert(text.clone());
        text
    }
}

/// A catalog in the order of its labels.
struct Sorted<M> {
    model: M,
    labels: Vec<Labels>,
    series: Vec<Series<M>>,
    metadata: Vec<Metadata>,
    /// Those of the metrics. The schedule of a series only leaves scrapes out.
    schedules: Vec<Schedule>,
}

/// A store that builds its model and its catalog on the first request.
pub struct Generated<M> {
    catalog: LazyLock<Sorted<M>, Box<dyn FnOnce() -> Sorted<M> + Send>>,
    rules: &'static [AlertRule],
}

impl<M: Model> Generated<M> {
    pub fn new(
        build_model: impl FnOnce() -> M + Send + 'static,
        add_families: fn(&mut Catalog<M>),
        rules: &'static [AlertRule],
    ) -> Self {
        let build = move || {
            let mut catalog = Catalog {
                model: build_model(),
                series: Vec::new(),
                metadata: Vec::new(),
                texts: HashSet::new(),
            };
            add_families(&mut catalog);
            let Catalog { model, mut series, mut metadata, .. } = catalog;
            series.sort_unstable_by(|(left, _), (right, _)| left.cmp(right));
            metadata.sort_by_key(|metadata| metadata.name);
            let (labels, series) = series.into_iter().unzip();
            let mut schedules: Vec<_> =
                metadata.iter().map(|metric| model.schedule(metric.name)).collect();
            schedules.dedup();
            Sorted { model, labels, series, metadata, schedules }
        };
        Self { catalog: LazyLock::new(Box::new(build)), rules }
    }
}

impl<M: Model> MetricStore for Generated<M> {
    fn series(&self) -> &[Labels] {
        &self.catalog.labels
    }

    fn read(&self, series: usize, window_ms: RangeInclusive<i64>, samples: &mut Vec<Sample>) {
        let catalog = &*self.catalog;
        let Some(series) = catalog.series.get(series) else { return };
        let scrapes = series.schedule.list(to_whole_secs(&window_ms));
        samples.extend(scrapes.map(|at| series.sample(&catalog.model, at)));
    }

    fn read_latest(&self, series: usize, window_ms: RangeInclusive<i64>) -> Option<Sample> {
        let catalog = &*self.catalog;
        let series = catalog.series.get(series)?;
        let at = series.schedule.find_latest(to_whole_secs(&window_ms))?;
        Some(series.sample(&catalog.model, at))
    }

    fn find_next_scrape(&self, after_ms: i64) -> i64 {
        let later = to_whole_secs(&(after_ms + 1..=i64::MAX));
        let schedules = self.catalog.schedules.iter();
        let next = schedules.filter_map(|schedule| schedule.list(later.clone()).next()).min();
        next.map_or(i64::MAX, |at| at * 1_000)
    }

    fn metadata(&self) -> &[Metadata] {
        &self.catalog.metadata
    }

    fn rules(&self) -> &[AlertRule] {
        self.rules
    }
}

/// The whole seconds that lie in a window.
fn to_whole_secs(window_ms: &RangeInclusive<i64>) -> RangeInclusive<i64> {
    window_ms.start().saturating_add(999).div_euclid(1_000)..=window_ms.end().div_euclid(1_000)
}
