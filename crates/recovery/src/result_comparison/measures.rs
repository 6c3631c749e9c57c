//! Reduces series, aggregations and hit counts to named numbers.

use evidence::query::dsl::bucket_secs;
use evidence::query::promql::infer_share_unit;
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Cell, ColumnRole, Data, Reading, Series, Table, Total};
use evidence::responses::elasticsearch::histogram::MatchHistogram;
use evidence::time::{Micros, Window, duration_text};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Coverage {
    Complete,
    /// Rows are missing, but the others are right.
    Truncated,
    /// Any value may be wrong. Includes failed queries.
    Partial,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Measure {
    /// Finite values by time. A single value has no time.
    pub points: BTreeMap<Option<Micros>, f64>,
    pub is_lower_bound: bool,
}

/// One of the two results.
#[derive(Clone, Debug, PartialEq)]
pub struct Side {
    pub window: Window,
    pub coverage: Coverage,
    pub measures: BTreeMap<String, Measure>,
    pub step_secs: Option<u32>,
    /// The unit of all measures; may be empty.
    pub unit: String,
    /// Buckets start at round times, whereas the points of a series count from the window's start.
    has_buckets: bool,
}

impl Side {
    pub fn without_result(window: Window) -> Self {
        let (measures, unit) = (BTreeMap::new(), String::new());
        Self {
            window,
            coverage: Coverage::Partial,
            measures,
            step_secs: None,
            unit,
            has_buckets: false,
        }
    }

    pub fn new(query: &Query, reading: &Reading, histogram: Option<&MatchHistogram>) -> Self {
        let mut side =
            Self { coverage: find_coverage(query, reading), ..Self::without_result(query.window) };
        match &reading.data {
            Data::Series { series } => {
                let share = infer_share_unit(query.ask.text(), series);
                share.unwrap_or(&reading.headline.unit).clone_into(&mut side.unit);
                side.add_series(series, &query.ask);
            }
            Data::Table(table) => {
                (side.step_secs, side.has_buckets) = (bucket_secs(query.ask.text()), true);
                side.add_table(table);
                side.add_total(table.total.unwrap_or(Total::Unknown), None);
            }
            Data::Total(total) | Data::Lines { total, .. } => side.add_total(*total, histogram),
            Data::Nothing | Data::Names { .. } | Data::Text { .. } => {}
        }
        side
    }

    /// Moves the points into another window.
    pub fn align_with(&mut self, window: Window) {
        let step =
            self.step_secs.filter(|_| self.has_buckets).map_or(1, |secs| i64::from(secs.max(1)));
        let shift = (window.end.secs() - self.window.end.secs() + step / 2).div_euclid(step) * step;
        for Measure { points, .. } in self.measures.values_mut() {
            *points = points
                .iter()
                .map(|(at, value)| (at.map(|at| at.plus_secs(shift)), *value))
                .collect();
        }
    }

    fn add(
        &mut self,
        name: String,
        points: impl IntoIterator<Item = (Option<Micros>, f64)>,
    ) -> &mut Measure {
        let measure = self.measures.entry(name).or_default();
        measure.points.extend(points.into_iter().filter(|(_, value)| value.is_finite()));
        measure
    }

    fn add_series(&mut self, all: &[Series], spec: &QuerySpec) {
        if let Some(step_secs) = spec.step_secs() {
            self.step_secs = Some(step_secs);
        }
        for series in all {
            let has_times = self.step_secs.is_some() || series.points.len() > 1;
            let points = series
                .points
                .iter()
                .map(|point| (has_times.then_some(point.at), point.value.value()));
            self.add(name_series(series), points);
        }
    }

    fn add_table(&mut self, table: &Table) {
        let (mut seen, mut ambiguous) = (BTreeSet::new(), Vec::new());
        for row in &table.rows {
            let (keys, values): (Vec<_>, Vec<_>) = table
                .columns
                .iter()
                .zip(row)
                .partition(|(column, _)| column.role == ColumnRole::Key);
            let (at, key) = read_key(keys.into_iter().map(|(_, cell)| cell));
            for (column, cell) in values {
                let Cell::Number(number) = cell else { continue };
                let name = if key.is_empty() {
                    column.name.clone()
                } else {
                    format!("{key} ({})", column.name)
                };
                if !seen.insert((name.clone(), at)) {
                    ambiguous.push(name.clone());
                }
                self.add(name, [(at, number.value())]);
            }
        }
        // Rows with the same key cannot be paired.
        self.measures.extend(ambiguous.into_iter().map(|name| (name, Measure::default())));
    }

    fn add_total(&mut self, total: Total, histogram: Option<&MatchHistogram>) {
        let counted = histogram
            .map(|histogram| histogram.buckets.iter().map(|(_, count)| *count as f64).sum::<f64>());
        let (count, is_lower_bound) = match (total, counted) {
            (Total::Exact(count), _) => (count as f64, false),
            (_, Some(count)) => (count, false),
            (Total::AtLeast(count), None) => (count as f64, true),
            (Total::Unknown, None) => return,
        };
        let is_partial = self.coverage == Coverage::Partial;
        self.add("Hits".to_owned(), [(None, count)]).is_lower_bound = is_lower_bound || is_partial;
        if let Some(MatchHistogram { interval_secs, buckets }) = histogram {
            (self.step_secs, self.has_buckets) = (Some(*interval_secs), true);
            let points = buckets.iter().map(|(at, count)| (Some(*at), *count as f64));
            self.add(format!("Hits per {}", duration_text(*interval_secs)), points);
        }
    }
}

fn find_coverage(query: &Query, reading: &Reading) -> Coverage {
    match &reading.truncated {
        _ if reading.reason.is_some() || reading.partial() => Coverage::Partial,
        Some(_) if query.ask.text().contains("\"terminate_after\"") => Coverage::Partial,
        Some(_) => Coverage::Truncated,
        // Only the first hits are listed, and their histogram may be missing.
        None if matches!(reading.data, Data::Lines { .. } | Data::Total(_)) => Coverage::Truncated,
        None => Coverage::Complete,
    }
}

fn name_series(series: &Series) -> String {
    let mut labels = series.labels.clone();
    labels.sort();
    if labels.is_empty() { "Value".to_owned() } else { Series::new(labels, Vec::new(), 0).name() }
}

/// Splits a row's key into its first time and the rest.
fn read_key<'a>(cells: impl Iterator<Item = &'a Cell>) -> (Option<Micros>, String) {
    let (mut time, mut parts) = (None, Vec::new());
    for cell in cells {
        match cell {
            Cell::Time(at) if time.is_none() => time = Some(*at),
            Cell::Time(at) => parts.push(at.rfc3339()),
            Cell::Number(number) => parts.push(number.text().to_owned()),
            Cell::Text(text) => parts.push(text.clone()),
            Cell::None => {}
        }
    }
    (time, parts.join(", "))
}
