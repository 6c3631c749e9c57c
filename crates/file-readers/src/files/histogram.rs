//! Values over time, in buckets that widen as the time range grows.

use evidence::time::Micros;
use serde::{Serialize, Serializer};
use serde_json::json;
use std::collections::BTreeMap;

const MAX_BUCKETS: i64 = 120;
/// Each width is a multiple of the previous one, so that buckets merge exactly.
const WIDTHS_SECS: [i64; 10] = [5, 10, 30, 60, 300, 600, 1_800, 3_600, 21_600, 86_400];

#[derive(Clone, Debug)]
pub struct Histogram {
    width_secs: i64,
    /// By start in seconds.
    values: BTreeMap<i64, f64>,
    combine: fn(f64, f64) -> f64,
    is_uptime: bool,
}

/// Sums the values in each bucket.
impl Default for Histogram {
    fn default() -> Self {
        Self { width_secs: 1, values: BTreeMap::new(), combine: |a, b| a + b, is_uptime: false }
    }
}

impl Histogram {
    /// Keeps the largest value in each bucket.
    pub(crate) fn of_maxima(is_uptime: bool) -> Self {
        Self { combine: f64::max, is_uptime, ..Self::default() }
    }

    pub(crate) fn add(&mut self, at: Micros, value: f64) {
        self.insert(at.secs(), value);
        while self.count_buckets() > MAX_BUCKETS {
            let wider = WIDTHS_SECS.into_iter().find(|width| *width > self.width_secs);
            self.width_secs = wider.unwrap_or(2 * self.width_secs);
            for (start, value) in std::mem::take(&mut self.values) {
                self.insert(start, value);
            }
        }
    }

    /// Extends the range to include `at`, unless there are no values.
    pub(crate) fn extend_to(&mut self, at: Micros) {
        if !self.values.is_empty() {
            self.add(at, 0.0);
        }
    }

    fn insert(&mut self, secs: i64, value: f64) {
        let bucket = self.values.entry(secs - secs.rem_euclid(self.width_secs)).or_default();
        *bucket = (self.combine)(*bucket, value);
    }

    fn count_buckets(&self) -> i64 {
        let range = self.values.first_key_value().zip(self.values.last_key_value());
        range.map_or(0, |((first, _), (last, _))| (last - first) / self.width_secs + 1)
    }

    pub fn width_secs(&self) -> i64 {
        self.width_secs
    }

    /// Whether times count from the start of the process instead of from 1970.
    pub fn is_uptime(&self) -> bool {
        self.is_uptime
    }

    /// The start and value of each bucket that has data, in time order.
    pub fn buckets(&self) -> impl Iterator<Item = (Micros, f64)> {
        self.values.iter().map(|(start, value)| (Micros::from_secs(*start), *value))
    }
}

impl Serialize for Histogram {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let buckets = self.buckets().map(|(start, value)| match self.is_uptime {
            true => json!({ "uptime_secs": start.secs(), "value": value }),
            false => json!({ "at": start.rfc3339(), "value": value }),
        });
        json!({ "bucket_secs": self.width_secs, "buckets": buckets.collect::<Vec<_>>() })
            .serialize(serializer)
    }
}
