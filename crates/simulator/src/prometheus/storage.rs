//! The only way from a request to the samples. It hides those that are later than the clock.

use std::ops::RangeInclusive;

use promql_parser::label::{METRIC_NAME, Matcher};
use promql_parser::parser::VectorSelector;

use super::budget::Budget;
use super::error::Result;
use crate::store::{AlertRule, Label, Metadata, MetricStore, Sample, Snapshot, read_label};

/// A longer window is read in parts, so that the budget stops it before it fills the memory.
const MAX_READ_MS: i64 = 30 * 86_400_000;

#[derive(Clone, Copy)]
pub struct Storage<'store> {
    store: &'store dyn MetricStore,
    pub now_ms: i64,
}

#[derive(Clone, Copy)]
pub struct Series<'store> {
    pub position: usize,
    pub labels: &'store [Label],
}

impl<'store> Storage<'store> {
    pub fn new(snapshot: &'store Snapshot<dyn MetricStore>) -> Self {
        Self { store: &*snapshot.store, now_ms: snapshot.now_ms }
    }

    pub fn metadata(self) -> &'store [Metadata] {
        self.store.metadata()
    }

    pub fn rules(self) -> &'store [AlertRule] {
        self.store.rules()
    }

    /// Every series in the order of its labels, including those that have no sample yet.
    pub(crate) fn list_all(self) -> impl Iterator<Item = Series<'store>> {
        let all = self.store.series().iter().enumerate();
        all.map(|(position, labels)| Series { position, labels })
    }

    /// The series of one metric, which are found by bisection.
    pub(crate) fn list_metric(
        self,
        name: &str,
    ) -> impl Iterator<Item = Series<'store>> + use<'store> {
        let all = self.store.series();
        let start = all.partition_point(|labels| read_label(labels, METRIC_NAME) < name);
        let end = all.partition_point(|labels| read_label(labels, METRIC_NAME) <= name);
        let of_metric = all.iter().enumerate().take(end).skip(start);
        of_metric.map(|(position, labels)| Series { position, labels })
    }

    /// The series that has exactly these labels.
    pub(crate) fn find(self, labels: &[Label]) -> Option<Series<'store>> {
        if read_label(labels, METRIC_NAME).is_empty() {
            return None;
        }
        let all = self.store.series();
        let position = all.binary_search_by(|own| own.as_slice().cmp(labels)).ok()?;
        Some(Series { position, labels: all.get(position)? })
    }

    /// The name of each metric, in order.
    fn list_names(self) -> impl Iterator<Item = &'store str> {
        let mut rest = self.store.series();
        std::iter::from_fn(move || {
            let name = read_label(rest.first()?, METRIC_NAME);
            rest =
                rest.get(rest.partition_point(|labels| read_label(labels, METRIC_NAME) == name)..)?;
            Some(name)
        })
    }

    /// The series that match, in the order of their labels. Only those of the named metrics are examined.
    pub fn select(self, selector: &VectorSelector, budget: &Budget) -> Result<Vec<Series<'store>>> {
        let (on_name, on_labels): (Vec<&Matcher>, Vec<&Matcher>) =
            selector.matchers.matchers.iter().partition(|matcher| matcher.name == METRIC_NAME);
        let names: Vec<&str> = match &selector.name {
            Some(name) => vec![name],
            None => self.list_names().collect(),
        };
        let is_named = |name: &&str| on_name.iter().all(|matcher| matcher.is_match(name));
        let mut selected = Vec::new();
        for series in names.into_iter().filter(is_named).flat_map(|name| self.list_metric(name)) {
            budget.check_deadline()?;
            if on_labels
                .iter()
                .all(|matcher| matcher.is_match(read_label(series.labels, &matcher.name)))
            {
                selected.push(series);
            }
        }
        Ok(selected)
    }

    pub(crate) fn read_latest(
        self,
        position: usize,
        window_ms: RangeInclusive<i64>,
    ) -> Option<Sample> {
        let visible = self.clip(window_ms);
        if visible.is_empty() { None } else { self.store.read_latest(position, visible) }
    }

    pub(crate) fn find_next_scrape(self, after_ms: i64) -> i64 {
        self.store.find_next_scrape(after_ms)
    }

    /// Appends the samples of a window, oldest first.
    pub fn read(
        self,
        position: usize,
        window_ms: RangeInclusive<i64>,
        samples: &mut Vec<Sample>,
        budget: &Budget,
    ) -> Result<()> {
        let (mut start_ms, end_ms) = self.clip(window_ms).into_inner();
        while start_ms <= end_ms {
            let part_end_ms = end_ms.min(start_ms + MAX_READ_MS);
            let before = samples.len();
            budget.grow(samples, |samples| {
                self.store.read(position, start_ms..=part_end_ms, samples);
            })?;
            budget.spend(samples.len() - before)?;
            start_ms = part_end_ms + 1;
        }
        Ok(())
    }

    fn clip(self, window_ms: RangeInclusive<i64>) -> RangeInclusive<i64> {
        let (start_ms, end_ms) = window_ms.into_inner();
        start_ms.max(0)..=end_ms.min(self.now_ms)
    }
}
