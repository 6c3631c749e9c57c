//! Reduces series, counts of lines and tables to named values over time.

use analysis::framework::selection::step_of;
use charts::{distinguishing_names, name_only_series};
use evidence::display::shorten;
use evidence::query::promql::{infer_share_unit, mark_counters, measure_shortest_range, parse};
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Cell, ColumnRole, Data, Reading, RemarkLevel, Series, Summary, Table};
use evidence::responses::elasticsearch::histogram;
use evidence::responses::tool_reply::{MAY_BE_INCOMPLETE, fit_query};
use evidence::secrets::mask;
use evidence::time::{Micros, Window, duration_text};
use std::collections::{BTreeMap, HashSet};

const MAX_NAME_CHARS: usize = 160;
const COUNTER_WARNING: &str = "a counter only grows, so compare its rate() instead";
/// These read only the last samples of their range.
const SAMPLING_FUNCTIONS: [&str; 3] = ["irate(", "idelta(", "last_over_time("];

pub type SignalsByName = BTreeMap<String, Vec<Sample>>;

#[derive(Clone, Copy, Debug)]
pub struct Sample {
    pub at: Micros,
    pub value: f64,
}

#[derive(Debug)]
pub(super) struct Signal {
    /// Unique within its result.
    pub name: String,
    /// Finite, in time order, and never empty.
    pub samples: Vec<Sample>,
}

/// A result over time.
#[derive(Debug)]
pub struct Signals {
    pub(super) all: Vec<Signal>,
    /// The usual time between samples. It is positive.
    pub(super) step_us: i64,
    /// How much of its step one sample sums up: all of it for a count, and none for a gauge.
    pub(super) reach_us: i64,
    pub(super) covered: Window,
    pub(super) unit: String,
    /// Whether any value may be too low, or any sample lost.
    pub is_partial: bool,
    pub missing: Vec<String>,
    pub truncated: Vec<String>,
    pub warnings: Vec<String>,
}

impl Signal {
    /// Without the end of the window, which is the start of the next one.
    pub fn select(&self, window: Window) -> &[Sample] {
        let find = |at| self.samples.partition_point(|sample| sample.at < at);
        self.samples.get(find(window.start)..find(window.end)).unwrap_or_default()
    }

    pub fn split_at_gaps(&self, step_us: i64) -> impl Iterator<Item = &[Sample]> {
        self.samples.chunk_by(move |one, next| (next.at.0 - one.at.0) / 2 < step_us)
    }
}

impl Signals {
    /// `None` if the response has no numbers over time. It may still have rows to count.
    pub fn read(query: &Query, summary: &Summary, reading: &Reading, body: &[u8]) -> Option<Self> {
        let is_tool_call = query.ask.is_tool_call();
        let query = &*fit_query(query, &reading.data);
        let mut signals = match &reading.data {
            Data::Series { series } => Self::of_series(series, query, &reading.headline.unit),
            Data::Table(table) => Self::of_table(table, step_of(query))?,
            _ => {
                let found = histogram::read(query, reading, body)?;
                Self::of_counts([("Matching lines", found.buckets)], found.interval_secs)
            }
        };
        let reach_us = Micros::from_secs(measure_reach_secs(query)).0;
        signals.reach_us = signals.reach_us.max(reach_us.min(signals.step_us));
        // Other results, such as calculations, may have left out a part of their window.
        if query.ask.is_promql() || query.ask.index().is_some() {
            let end = reading.unanswered.map_or(query.window.end, |rest| rest.start);
            signals.covered = Window { end, ..query.window };
        }
        let is_cut = summary.truncated.is_some() && !query.ask.is_promql();
        signals.is_partial = is_cut || !summary.missing.is_empty() && reading.unanswered.is_none();
        signals.missing.clone_from(&summary.missing);
        signals.truncated.extend(summary.truncated.clone());
        let warnings = summary.remarks.iter().filter(|remark| remark.level == RemarkLevel::Warning);
        signals.warnings.extend(warnings.map(|remark| remark.text.clone()));
        signals.warnings.extend(is_tool_call.then(|| MAY_BE_INCOMPLETE.to_owned()));
        Some(signals)
    }

    /// They cover the time from their first sample to their last. Without a step, and with no two
    /// times to tell it, there are none.
    pub fn new(
        named: impl IntoIterator<Item = (String, Vec<Sample>)>,
        step_secs: Option<u32>,
    ) -> Self {
        let mut taken = HashSet::new();
        let mut all = Vec::new();
        for (name, mut samples) in named {
            samples.retain(|sample| sample.value.is_finite());
            samples.sort_by_key(|sample| sample.at);
            let mut name = shorten(&mask(&name), MAX_NAME_CHARS).replace(char::is_control, " ");
            while !taken.insert(name.clone()) {
                name = format!("{name} ({})", taken.len() + 1);
            }
            all.push(Signal { name, samples });
        }
        let step_us = step_secs.map(|secs| Micros::from_secs(secs.into()).0);
        let step_us = step_us.or_else(|| infer_step(&all));
        all.retain(|signal| step_us.is_some() && !signal.samples.is_empty());
        let ends = all.iter().flat_map(|signal| [signal.samples.first(), signal.samples.last()]);
        let times = ends.flatten().map(|sample| sample.at);
        let (start, end) = times.clone().min().zip(times.max()).unwrap_or_default();
        Self {
            all,
            step_us: step_us.unwrap_or_default().max(1),
            reach_us: 0,
            covered: Window { start, end },
            unit: String::new(),
            is_partial: false,
            missing: Vec::new(),
            truncated: Vec::new(),
            warnings: Vec::new(),
        }
    }

    /// Each count has the start of its bucket. The time before the first line and after the last has
    /// no data rather than zeros, because the log may not reach that far.
    pub fn of_counts<'a>(
        named: impl IntoIterator<Item = (&'a str, Vec<(Micros, u64)>)>,
        step_secs: u32,
    ) -> Self {
        let named: Vec<_> = named.into_iter().collect();
        let buckets = named.iter().flat_map(|(_, buckets)| buckets);
        let filled = buckets.filter(|(_, count)| *count > 0).map(|(start, _)| *start);
        let known = filled.clone().min()..=filled.max();
        let to_samples = |(name, buckets): (&str, Vec<(Micros, u64)>)| {
            let kept = buckets.into_iter().filter(|(start, _)| known.contains(&Some(*start)));
            let samples = kept
                .map(|(start, count)| Sample { at: centre(start, step_secs), value: count as f64 });
            (name.to_owned(), samples.collect())
        };
        let unit = format!("per {}", duration_text(step_secs));
        let signals = Self::new(named.into_iter().map(to_samples), Some(step_secs));
        Self { unit, reach_us: signals.step_us, ..signals }
    }

    fn of_series(series: &[Series], query: &Query, unit: &str) -> Self {
        let named = distinguishing_names(series).into_iter().zip(series).map(|(name, one)| {
            let samples =
                one.points.iter().map(|point| Sample { at: point.at, value: point.value.value() });
            let name = if series.len() == 1 { name_only_series(one) } else { name };
            (name, samples.collect())
        });
        let text = query.ask.text();
        let has_counter = mark_counters(text, series).contains(&true);
        Self {
            unit: infer_share_unit(text, series).unwrap_or(unit).to_owned(),
            warnings: has_counter.then(|| COUNTER_WARNING.to_owned()).into_iter().collect(),
            ..Self::new(named, step_of(query))
        }
    }

    /// A row's first time is that of its values, and its other keys name them.
    fn of_table(table: &Table, bucket_secs: Option<u32>) -> Option<Self> {
        let measures = table.columns.iter().filter(|column| column.role != ColumnRole::Key).count();
        let mut named = SignalsByName::new();
        for row in &table.rows {
            let read_time = |cell: &Cell| if let Cell::Time(at) = cell { Some(*at) } else { None };
            let Some(at) = row.iter().find_map(read_time) else { continue };
            let at = centre(at, bucket_secs.unwrap_or(0));
            let cells = table.columns.iter().zip(row);
            let keys: Vec<_> = cells
                .clone()
                .filter_map(|(column, cell)| match cell {
                    Cell::Text(text) => Some(text.as_str()),
                    Cell::Number(number) if column.role == ColumnRole::Key => Some(number.text()),
                    _ => None,
                })
                .collect();
            for (column, cell) in cells.filter(|(column, _)| column.role != ColumnRole::Key) {
                let Cell::Number(number) = cell else { continue };
                let name = Self::name_measure(&keys, &column.name, measures);
                named.entry(name).or_default().push(Sample { at, value: number.value() });
            }
        }
        (!named.is_empty()).then(|| Self::new(named, bucket_secs))
    }

    /// The name of one of the `measures` columns of a table, in the rows that have these keys.
    pub fn name_measure(keys: &[&str], column: &str, measures: usize) -> String {
        match keys {
            [] => column.to_owned(),
            _ if measures == 1 => keys.join(", "),
            _ => format!("{} ({column})", keys.join(", ")),
        }
    }
}

/// The time that one point of the query sums up. It has no limit for buckets, which leave nothing out.
pub(super) fn measure_reach_secs(query: &Query) -> i64 {
    let text = query.ask.text();
    match &query.ask {
        QuerySpec::QueryDsl { .. } if step_of(query).is_some() => i64::MAX,
        QuerySpec::Esql { .. } if text.to_uppercase().contains("STATS") => i64::MAX,
        _ if query.ask.is_promql()
            && !SAMPLING_FUNCTIONS.iter().any(|call| text.contains(call)) =>
        {
            let range = parse(text).ok().and_then(|expr| measure_shortest_range(&expr));
            range.map_or(0, |range| i64::try_from(range.as_secs()).unwrap_or(i64::MAX))
        }
        _ => 0,
    }
}

/// A bucket belongs to the period that has its middle.
fn centre(start: Micros, bucket_secs: u32) -> Micros {
    Micros(start.0.saturating_add(Micros::from_secs(bucket_secs.into()).0 / 2))
}

/// The median time between neighbouring samples.
fn infer_step(all: &[Signal]) -> Option<i64> {
    let pairs = all.iter().flat_map(|one| one.samples.iter().zip(one.samples.iter().skip(1)));
    let intervals = pairs.map(|(one, next)| next.at.0 - one.at.0);
    let mut intervals: Vec<_> = intervals.filter(|interval| *interval > 0).collect();
    let middle = intervals.len().checked_sub(1)? / 2;
    Some(*intervals.select_nth_unstable(middle).1)
}
