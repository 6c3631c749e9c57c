//! What is counted for each shape, in bounded memory.

use super::miner::{Entry, Period};
use crate::input::text::truncate;
use crate::input::time::extend_span;
use evidence::time::Micros;

const MAX_SERVICES: usize = 16;
const MAX_SERVICE_BYTES: usize = 100;

/// The entries of one period.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Sample {
    pub size: u64,
    pub weight: f64,
    pub first: Option<Micros>,
    pub last: Option<Micros>,
}

impl Sample {
    fn merge(&mut self, other: Self) {
        self.size += other.size;
        self.weight += other.weight;
        for at in [other.first, other.last].into_iter().flatten() {
            extend_span(&mut self.first, &mut self.last, at);
        }
    }
}

/// Equal time buckets.
#[derive(Clone, Copy, Debug)]
pub(super) struct Buckets {
    pub start: Micros,
    pub end: Micros,
    pub count: u8,
}

impl Buckets {
    fn find(self, at: Micros) -> Option<usize> {
        let offset = |at: Micros| i128::from(at.0) - i128::from(self.start.0);
        let index = (self.start..=self.end)
            .contains(&at)
            .then(|| offset(at) * i128::from(self.count) / offset(self.end).max(1))?;
        Some(usize::try_from(index).ok()?.min(usize::from(self.count).checked_sub(1)?))
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct Stats {
    pub current: Sample,
    pub baseline: Sample,
    pub services: Vec<(String, f64)>,
    pub trend: Vec<f64>,
}

impl Stats {
    pub fn new(buckets: Option<Buckets>) -> Self {
        let count = buckets.map_or(0, |buckets| usize::from(buckets.count));
        Self { trend: vec![0.0; count], ..Self::default() }
    }

    pub fn add(&mut self, entry: &Entry<'_>, buckets: Option<Buckets>) {
        let weight = crate::logs::significance::clamp_weight(entry.weight);
        let sample = match entry.period {
            Period::Current => &mut self.current,
            Period::Baseline => &mut self.baseline,
        };
        sample.merge(Sample { size: 1, weight, first: entry.at, last: entry.at });
        if let Some(service) = entry.service {
            self.add_service(truncate(service, MAX_SERVICE_BYTES), weight);
        }
        let index = buckets.zip(entry.at).and_then(|(buckets, at)| buckets.find(at));
        if let Some(bucket) = index.and_then(|index| self.trend.get_mut(index)) {
            *bucket += weight;
        }
    }

    pub fn merge(&mut self, other: &Self) {
        self.current.merge(other.current);
        self.baseline.merge(other.baseline);
        for (service, weight) in &other.services {
            self.add_service(service, *weight);
        }
        for (bucket, weight) in self.trend.iter_mut().zip(&other.trend) {
            *bucket += weight;
        }
    }

    fn add_service(&mut self, service: &str, weight: f64) {
        if let Some((_, total)) = self.services.iter_mut().find(|(name, _)| name == service) {
            *total += weight;
        } else if self.services.len() < MAX_SERVICES {
            self.services.push((service.to_owned(), weight));
        }
    }
}
