//! Finds the patterns of a sample, and compares them with those of a baseline.

use super::lines::to_severity;
use super::sample::Sample;
use super::selector::{Matching, Selection, Selector};
use crate::patterns::{self, Comparison, Entry, Miner, Pattern, Period, SourceCount};
use crate::readers::log::Level;
use crate::record;
use api::explore::{Change, Condition, Filter, LogLine, PatternRow, PatternsView, Tally};
use evidence::telemetry::{FieldRole, Roles};
use evidence::time::{Micros, Window};
use std::cmp::Reverse;
use std::collections::HashMap;
use std::time::Duration;

pub(super) const TREND_BUCKETS: u8 = 20;
/// With fewer lines, a late first line may be chance.
const MIN_LINES_TO_TRIM: u64 = 100;
/// A shorter time without lines may be a pause.
const MIN_SILENCE_SECS: i64 = 300;

/// The lines that pass a pattern's filters, according to the source.
#[derive(Clone, Debug, Default)]
pub struct PatternCount {
    pub(super) id: String,
    pub(super) current: Option<Tally>,
    pub(super) baseline: Option<Tally>,
    /// The first line between the baseline and the window.
    pub(super) earlier: Option<Micros>,
}

/// Groups the lines of a window, and compares their rates with a baseline.
pub fn find_patterns(
    current: &Sample,
    baseline: Option<&Sample>,
    counts: &[PatternCount],
) -> PatternsView {
    mine(current, baseline, counts, &Roles::default())
}

pub(super) fn mine(
    current: &Sample,
    baseline: Option<&Sample>,
    counts: &[PatternCount],
    roles: &Roles,
) -> PatternsView {
    let mut miner = Miner::with_trend(current.window.start, current.window.end, TREND_BUCKETS);
    let mut slots = Vec::new();
    for (period, sample) in [(Period::Current, Some(current)), (Period::Baseline, baseline)] {
        for (line, weight) in sample.into_iter().flat_map(|sample| &sample.lines) {
            slots.push((line, *weight, miner.add(&to_entry(line, *weight, period))));
        }
    }
    let mined = miner.finish();
    let members = slots.into_iter().map(|(line, weight, slot)| (line, weight, mined.find_id(slot)));
    let mut selector = Selector::new(&mined.patterns, members.collect(), Matching::Words, roles);
    let (mut rows, mut confirmed) = (HashMap::new(), Vec::<SourceCount>::new());
    for pattern in &mined.patterns {
        let Selection { filters, is_exact } = selector.select(pattern);
        let mut row = describe(pattern, filters);
        if let Some(counted) = counts.iter().find(|it| it.id == row.id) {
            confirmed.extend(apply_count(pattern, &mut row, counted, is_exact));
        }
        rows.insert(pattern.id, row);
    }
    let Some(baseline) = baseline else {
        let mut patterns: Vec<_> =
            mined.patterns.iter().filter_map(|it| rows.remove(&it.id)).collect();
        patterns.sort_by_key(|row| Reverse(row.current.count));
        return PatternsView { patterns, sample: current.size(), baseline: None };
    };
    let covered = find_covered_window(baseline);
    let judge = |comparison: &Comparison<'_>| {
        let mut row = rows.remove(&comparison.pattern.id)?;
        // A level that is only in the message may not have helped to sample the line.
        let has_level =
            row.filters.iter().any(|it| it.condition == Condition::Equals && !it.is_negated);
        let is_open = |period, lacking: &Sample| {
            let is_counted =
                confirmed.iter().any(|it| (it.id, it.period) == (comparison.pattern.id, period));
            !is_counted
                && lacking.size().sampled < lacking.total
                && (comparison.needs_count
                    || !has_level
                    || comparison.change == patterns::Change::Rare)
        };
        row.baseline.is_estimate |= row.baseline.count == 0 && is_open(Period::Baseline, baseline);
        row.change = Some(match to_change(comparison.change) {
            Change::New if is_open(Period::Baseline, baseline) => Change::PossiblyNew,
            Change::Gone if is_open(Period::Current, current) => Change::PossiblyGone,
            change => change,
        });
        Some(PatternRow { ratio: comparison.ratio, ..row })
    };
    let end = find_early_end(current).unwrap_or(current.window.end);
    let active = Window { end, ..current.window };
    let comparisons = mined.compare(measure(active), measure(covered), &confirmed);
    PatternsView {
        patterns: comparisons.iter().filter_map(judge).collect(),
        sample: current.size(),
        baseline: Some((covered, baseline.size())),
    }
}

/// Replaces the estimates of a row by the source's counts, and returns those that it used.
fn apply_count(
    pattern: &Pattern,
    row: &mut PatternRow,
    counted: &PatternCount,
    is_exact: bool,
) -> Vec<SourceCount> {
    let mut periods = [
        (Period::Current, pattern.current.sampled, counted.current, &mut row.current),
        (Period::Baseline, pattern.baseline.sampled, counted.baseline, &mut row.baseline),
    ];
    // Filters that miss lines of the sample are of no use, and their zero proves nothing.
    if periods.iter().any(|(_, sampled, count, _)| count.is_some_and(|it| it.count < *sampled)) {
        row.filters.clear();
        return Vec::new();
    }
    let is_controlled =
        periods.iter().any(|(_, sampled, count, _)| *sampled > 0 && count.is_some());
    let mut used = Vec::new();
    for (period, sampled, count, tally) in &mut periods {
        // Where the sample lacks the pattern, inexact filters may have counted only other lines.
        // Counts of version 0.2.0 have no times, and served only to confirm an absence.
        let is_reliable = |it: &Tally| match *sampled {
            0 => is_controlled && (is_exact || it.count == 0),
            _ => it.first.is_some(),
        };
        if let Some(Tally { count, first, last, .. }) = count.filter(is_reliable) {
            let is_estimate = !is_exact && count > 0;
            **tally = Tally {
                count,
                is_estimate,
                first: first.or(tally.first),
                last: last.or(tally.last),
            };
            used.push(SourceCount { id: pattern.id, period: *period, count });
        }
    }
    if row.baseline.count == 0 && is_exact {
        row.current.first = counted.earlier.or(row.current.first);
    }
    used
}

pub(super) fn to_change(change: patterns::Change) -> Change {
    match change {
        patterns::Change::New => Change::New,
        patterns::Change::Grown => Change::Grown,
        patterns::Change::Gone => Change::Gone,
        patterns::Change::Shrunk => Change::Shrunk,
        patterns::Change::Unchanged => Change::Unchanged,
        patterns::Change::Rare => Change::Rare,
    }
}

pub(super) fn to_entry(line: &LogLine, weight: f64, period: Period) -> Entry<'_> {
    let mut entry = Entry::new(&line.message);
    entry.level = Level::parse_value(&line.level);
    entry.service = Some(line.service.as_str()).filter(|service| !service.is_empty());
    entry.stack_trace =
        record::find(line, &Roles::default(), FieldRole::StackTrace).map(|(_, trace)| trace);
    entry.cause = record::find_cause(line).map(|(_, cause)| cause);
    (entry.at, entry.weight, entry.period) = (line.at, weight, period);
    entry
}

pub(super) fn measure(window: Window) -> Duration {
    Duration::from_micros(window.end.0.saturating_sub(window.start.0).try_into().unwrap_or(0))
}

/// When the lines end, if that is long before the window does. The time after it would make every
/// rate seem to have fallen.
pub(super) fn find_early_end(sample: &Sample) -> Option<Micros> {
    let end = sample.lines.iter().filter_map(|(line, _)| line.at).max()?.plus_secs(1);
    let silence = MIN_SILENCE_SECS.max(sample.window.secs() / 5);
    (sample.total >= MIN_LINES_TO_TRIM && end.plus_secs(silence) < sample.window.end).then_some(end)
}

/// Leaves out the time before the logs begin, which would make every rate seem to have grown.
fn find_covered_window(sample: &Sample) -> Window {
    let Window { start, end } = sample.window;
    let first = sample.lines.iter().filter_map(|(line, _)| line.at).min();
    let is_late = |first: &Micros| {
        sample.total >= MIN_LINES_TO_TRIM && *first > start.plus_secs(sample.window.secs() / 5)
    };
    let first = first.filter(is_late).map(|first| Micros::from_secs(first.secs()));
    first.and_then(|first| Window::new(first, end)).unwrap_or(sample.window)
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "weights are positive, and their sums are rounded"
)]
pub(super) fn describe(pattern: &Pattern, filters: Vec<Filter>) -> PatternRow {
    let tally = |tally: patterns::Tally| Tally {
        count: tally.count,
        is_estimate: tally.sampled < tally.count,
        first: tally.first,
        last: tally.last,
    };
    PatternRow {
        id: pattern.id.to_string(),
        template: pattern.template.clone(),
        severity: to_severity(pattern.level),
        services: pattern.services.clone(),
        exception: pattern.exception.clone().unwrap_or_default(),
        frame: pattern.frame.clone().unwrap_or_default(),
        current: tally(pattern.current),
        baseline: tally(pattern.baseline),
        change: None,
        ratio: None,
        trend: pattern.trend.iter().map(|weight| weight.round() as u64).collect(),
        example: pattern.example.clone(),
        filters,
    }
}
