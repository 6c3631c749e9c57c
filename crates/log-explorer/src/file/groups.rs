//! Groups entries by the values of fields, for top values, counts and percentiles.
//!
//! A group is one combination of values, and has a count for each interval of time. An entry with an
//! array is in several groups. For example, grouping by `service` and `tag` counts an entry of `cart`
//! with the tags `a` and `b` in both `[cart, a]` and `[cart, b]`. Counts are exact, and percentiles
//! use every number, unless a notice says that one of the limits below was reached.

use super::Collector;
use super::kql::{list_values, parse_number};
use super::listing::list_intervals;
use super::sampling::Reservoir;
use crate::plan::MAX_VALUES as LISTED_TOP_VALUES;
use crate::values::tabulate;
use evidence::reading::{Data, Point, Series, Table, Total};
use evidence::responses::elasticsearch::series::PERCENTILES;
use evidence::time::{Micros, Window};
use evidence::values::number::Number;
use evidence::values::statistics::{percentile, to_number};
use file_readers::input::text::copy_field;
use service_types::explore::{Content, LogLine, Task, ValueCount, ValuesView};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// Bounds memory. Once there are this many groups, new values are no longer told apart.
const MAX_GROUPS: usize = 50_000;
/// The limit is lower over time, because a group then has a count for each interval.
const MAX_GROUPS_OVER_TIME: usize = 10_000;
/// Keeps a table readable.
const LISTED_GROUPS: usize = 100;
/// Over time, each group has a row for every interval.
const LISTED_GROUPS_OVER_TIME: usize = 10;
/// When grouping by two fields, how many distinct items of each array count. It bounds the
/// combinations of one entry.
const MAX_COMBINED_ITEMS: usize = 32;
/// How many numbers are kept for percentiles, which takes 24 MB.
const MAX_MEASUREMENTS: usize = 1_000_000;

pub(super) struct Groups {
    task: Task,
    /// The fields to group by.
    by: Vec<String>,
    over_time: bool,
    /// The time at which each interval is shown: its start if the task is over time. Otherwise the
    /// whole window is one interval, shown at its end.
    intervals: Vec<Micros>,
    /// All entries, also those without the fields.
    total: u64,
    /// The entries that are in no interval, because they have no time.
    untimed: u64,
    /// The key has one value for each field of `by`.
    groups: BTreeMap<Vec<String>, Group>,
    /// The count of the values that came after the limit of groups was reached.
    overflow: u64,
    /// Whether an array had more than [`MAX_COMBINED_ITEMS`].
    has_cut_array: bool,
    measurements: Reservoir<Measurement>,
}

/// A value of the field whose percentiles are wanted.
struct Measurement {
    group_id: usize,
    /// An index into the intervals.
    interval: usize,
    number: f64,
}

struct Group {
    id: usize,
    /// One for each interval.
    counts: Vec<u64>,
}

impl Group {
    fn sum(&self) -> u64 {
        self.counts.iter().sum()
    }
}

impl Groups {
    pub fn new(task: &Task, window: Window) -> Result<Self, String> {
        let by = match task {
            Task::TopValues { field } | Task::Complete { field, .. } => vec![field.clone()],
            Task::Count { by, .. } | Task::Percentiles { by, .. } => by.clone(),
            _ => Vec::new(),
        };
        let over_time = matches!(
            task,
            Task::Count { over_time: true, .. } | Task::Percentiles { over_time: true, .. }
        );
        let max_fields = if matches!(task, Task::Count { .. }) { 2 } else { 1 };
        if by.len() > max_fields {
            return Err("counts can be grouped by two fields, and percentiles by one".to_owned());
        }
        Ok(Self {
            task: task.clone(),
            by,
            over_time,
            intervals: if over_time { list_intervals(window).collect() } else { vec![window.end] },
            total: 0,
            untimed: 0,
            groups: BTreeMap::new(),
            overflow: 0,
            has_cut_array: false,
            measurements: Reservoir::new(MAX_MEASUREMENTS),
        })
    }

    /// `None` if the task is over time, and the entry has no time or is too early.
    fn find_interval(&self, line: &LogLine) -> Option<usize> {
        if !self.over_time {
            return Some(0);
        }
        let at = line.at?;
        self.intervals.partition_point(|start| *start <= at).checked_sub(1)
    }

    /// Each combination of values; none if a field is missing.
    fn list_keys(&mut self, line: &LogLine) -> Vec<Vec<String>> {
        let prefix =
            if let Task::Complete { prefix, .. } = &self.task { prefix.as_str() } else { "" };
        let mut keys = vec![Vec::new()];
        for field in &self.by {
            let values = list_values(line, field).filter(|value| value.starts_with(prefix));
            let mut values: BTreeSet<_> = values.collect();
            if self.by.len() > 1 && values.len() > MAX_COMBINED_ITEMS {
                values = values.into_iter().take(MAX_COMBINED_ITEMS).collect();
                self.has_cut_array = true;
            }
            let mut longer_keys = Vec::new();
            for key in &keys {
                for value in &values {
                    longer_keys.push([key.clone(), vec![copy_field(value)]].concat());
                }
            }
            keys = longer_keys;
        }
        keys
    }

    /// Why there are no groups, although entries matched.
    fn explain_missing_groups(&self) -> String {
        if self.untimed == self.total {
            return "No matching line has a time.".to_owned();
        }
        let line = if self.untimed > 0 { "matching line with a time" } else { "matching line" };
        let Task::Percentiles { field, .. } = &self.task else {
            return format!("No {line} has the requested fields.");
        };
        match self.by.first() {
            Some(by) => format!("No {line} has both a number in {field} and a value in {by}."),
            None => format!("No {line} has a number in {field}."),
        }
    }

    /// The most frequent first.
    fn rank(&self) -> Vec<(&Vec<String>, &Group)> {
        let mut ranked: Vec<_> = self.groups.iter().collect();
        ranked.sort_by_cached_key(|(_, group)| Reverse(group.sum()));
        ranked
    }

    fn list_top_values(&self) -> ValuesView {
        // Top values are of one field, so each key is a single value.
        let mut all = (self.rank().into_iter())
            .map(|(key, group)| ValueCount { value: key.concat(), count: group.sum() });
        let values = all.by_ref().take(LISTED_TOP_VALUES as usize).collect();
        let other = self.overflow + all.map(|value| value.count).sum::<u64>();
        ValuesView { values, total: self.total, other }
    }

    /// For each of the most frequent groups, one series of counts, or one for each percentile.
    fn build_series(&self, limit: usize) -> Vec<Series> {
        let mut series = Vec::new();
        for (key, group) in self.rank().into_iter().take(limit) {
            let labels: Vec<_> = self.by.iter().cloned().zip(key.iter().cloned()).collect();
            if matches!(self.task, Task::Count { .. }) {
                let counts = group.counts.iter().map(|count| Some(Number::count(*count)));
                series.push(Series::new(labels, self.to_points(counts.collect()), 0));
                continue;
            }
            let mut numbers = self.list_numbers(group);
            for percent in PERCENTILES {
                let values = numbers
                    .iter_mut()
                    .map(|interval| to_number(percentile(interval, percent.into())?));
                let mut labels = labels.clone();
                labels.push(("percentile".to_owned(), format!("p{percent}")));
                series.push(Series::new(labels, self.to_points(values.collect()), 0));
            }
        }
        series
    }

    /// The numbers of a group in each interval.
    fn list_numbers(&self, group: &Group) -> Vec<Vec<f64>> {
        let mut intervals = vec![Vec::new(); self.intervals.len()];
        for measurement in &self.measurements.items {
            if measurement.group_id == group.id
                && let Some(numbers) = intervals.get_mut(measurement.interval)
            {
                numbers.push(measurement.number);
            }
        }
        intervals
    }

    /// Takes one value for each interval, and skips the intervals without one.
    fn to_points(&self, values: Vec<Option<Number>>) -> Vec<Point> {
        let pairs = self.intervals.iter().zip(values);
        pairs.filter_map(|(at, value)| Some(Point { at: *at, value: value? })).collect()
    }
}

impl Collector for Groups {
    fn add(&mut self, line: LogLine) {
        self.total += 1;
        let Some(interval) = self.find_interval(&line) else {
            self.untimed += 1;
            return;
        };
        let number = match &self.task {
            Task::Percentiles { field, .. } => {
                let Some(number) = list_values(&line, field).find_map(parse_number) else { return };
                Some(number)
            }
            _ => None,
        };
        let max_groups = if self.over_time { MAX_GROUPS_OVER_TIME } else { MAX_GROUPS };
        for key in self.list_keys(&line) {
            let id = self.groups.len();
            if id >= max_groups && !self.groups.contains_key(&key) {
                self.overflow += 1;
                continue;
            }
            let create = || Group { id, counts: vec![0; self.intervals.len()] };
            let group = self.groups.entry(key).or_insert_with(create);
            if let Some(count) = group.counts.get_mut(interval) {
                *count += 1;
            }
            if let Some(number) = number {
                self.measurements.add(|| Measurement { group_id: group.id, interval, number });
            }
        }
    }

    fn finish(self: Box<Self>, notices: &mut Vec<String>) -> Result<Content, String> {
        if self.overflow > 0 {
            // Unlike the limit on listed groups below, this one may leave out frequent values.
            let kept = self.groups.len();
            notices.push(format!("Incomplete result: only the first {kept} values are counted."));
        }
        if self.has_cut_array {
            notices.push(format!(
                "Incomplete result: only {MAX_COMBINED_ITEMS} values of each array are counted."
            ));
        }
        if matches!(self.task, Task::TopValues { .. } | Task::Complete { .. }) {
            return Ok(Content::Values(self.list_top_values()));
        }
        let limit = if self.over_time { LISTED_GROUPS_OVER_TIME } else { LISTED_GROUPS };
        if self.groups.len() > limit {
            notices.push(format!(
                "Incomplete result: only the {limit} most frequent groups are listed."
            ));
        }
        if self.groups.is_empty() && self.total > 0 {
            notices.push(self.explain_missing_groups());
        }
        if self.measurements.seen > MAX_MEASUREMENTS as u64 {
            let seen = self.measurements.seen;
            notices.push(format!("These are estimates from {MAX_MEASUREMENTS} of {seen} values."));
        }
        let total = Total::Exact(self.total);
        let data = match self.task {
            Task::Count { over_time: false, .. } if self.by.is_empty() => Data::Total(total),
            _ => Data::Series { series: self.build_series(limit) },
        };
        Ok(Content::Table(Table { total: Some(total), ..tabulate(&self.task, &data) }))
    }
}
