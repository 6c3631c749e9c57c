//! Finds the patterns of a sample, and compares them with those of a baseline.
//!
//! 1. The [`Miner`] groups the lines of both samples. Their weights give estimated counts.
//! 2. The [`Selector`] finds the filters for each pattern, with which the source can count it.
//! 3. `confirm` replaces estimates by those counts, once they have arrived.
//! 4. [`Patterns::compare`] tests each rate against the baseline's, over the time that `coverage` finds
//!    to have lines.
//! 5. A sample can miss a pattern. So one that a sample lacks is only "possibly" new or gone, until a
//!    count confirms it.
//!
//! For example, the window has 40 lines of `disk <*> is full`. The baseline's sample, 100 of its 1,000
//! lines, has none. In equal windows, the G-test of the two rates gives 7.6 where it needs 10.83
//! (p = 0.001), so the pattern is shown as unchanged, with an estimated 0 before. Once the source has
//! counted none in the whole baseline, G is 55, and the pattern is new.
//!
//! [`file_readers::logs::patterns`] does the mining and the test. This module turns its `Change` and `Tally` into
//! the API's types of the same names, which can also say that a result is uncertain.

mod confirm;
mod coverage;

pub use confirm::PatternCount;
pub(super) use coverage::find_early_end;

use super::sample::{Sample, is_early};
use super::selector::{Matching, Member, PatternFilters, Selector};
use evidence::telemetry::{FieldRole, Roles};
use evidence::time::Window;
use file_readers::logs::patterns::{
    self, Comparison, Entry, Grouping, Miner, Pattern, Patterns, Period, SourceCount,
};
use file_readers::logs::record::to_severity;
use service_types::explore::{
    Change, Condition, Filter, LogLine, PatternRow, PatternsView, Severity, Tally,
};
use std::cmp::Reverse;
use std::collections::HashMap;
use std::time::Duration;

/// The bars of the small chart in a pattern's row.
pub(super) const TREND_BUCKETS: u8 = 20;

/// Groups the lines of a window, and compares their rates with a baseline.
pub fn find_patterns(
    current: &Sample,
    baseline: Option<&Sample>,
    counts: &[PatternCount],
    roles: &Roles,
    grouping: Grouping,
) -> PatternsView {
    let (mined, members) = group_lines(current, baseline, grouping);
    let mut selector = Selector::new(&mined.patterns, members, Matching::Words, roles);
    let mut rows = HashMap::new();
    let mut confirmed = Vec::new();
    for pattern in &mined.patterns {
        let PatternFilters { filters, is_exact } = selector.select(pattern);
        let mut row = to_row(pattern, filters);
        if is_early(row.current.last, current.window) {
            row.trend.clear();
        }
        if let Some(count) = counts.iter().find(|count| count.id == row.id) {
            confirmed.extend(count.apply(pattern, &mut row, is_exact, current.window));
        }
        rows.insert(pattern.id, row);
    }
    let Some(baseline) = baseline else {
        let mut patterns: Vec<_> =
            mined.patterns.iter().filter_map(|pattern| rows.remove(&pattern.id)).collect();
        patterns.sort_by_key(|row| Reverse(row.current.count));
        return PatternsView { patterns, sample: current.size(), baseline: None };
    };
    // Logs may begin after the baseline does, or end before the window does. That time has no rate.
    let current_window = coverage::trim_end(current, baseline);
    let baseline_window = coverage::trim_start(baseline);
    let comparisons =
        mined.compare(to_duration(current_window), to_duration(baseline_window), &confirmed);
    let known = Observations { current, baseline, confirmed: &confirmed, roles };
    let judge = |comparison: &Comparison<'_>| {
        Some(known.add_change(rows.remove(&comparison.pattern.id)?, comparison))
    };
    PatternsView {
        patterns: comparisons.iter().filter_map(judge).collect(),
        sample: current.size(),
        baseline: Some((baseline_window, baseline.size())),
    }
}

/// Those errors of `early` whose pattern is in none of the other samples.
pub(super) fn keep_unknown_errors(early: Sample, others: &[&Sample]) -> Sample {
    if early.lines.is_empty() {
        return early;
    }
    let mut miner = Miner::default();
    for (line, weight) in others.iter().flat_map(|sample| &sample.lines) {
        miner.add(&to_entry(line, *weight, Period::Baseline));
    }
    let mut slots = HashMap::new();
    for (line, weight) in &early.lines {
        slots.insert(
            (line.id.evidence, line.id.index),
            miner.add(&to_entry(line, *weight, Period::Current)),
        );
    }
    let mined = miner.finish();
    let is_unknown_error = |pattern: &&Pattern| {
        pattern.baseline.sampled == 0 && to_severity(pattern.level) == Severity::Error
    };
    let kept: Vec<_> =
        mined.patterns.iter().filter(is_unknown_error).map(|error| error.id).collect();
    early.select(&|line| {
        let slot = slots.get(&(line.id.evidence, line.id.index));
        slot.is_some_and(|slot| kept.contains(&mined.find_id(*slot)))
    })
}

/// The patterns of both samples, and each line with its pattern.
pub(super) fn group_lines<'a>(
    current: &'a Sample,
    baseline: Option<&'a Sample>,
    grouping: Grouping,
) -> (Patterns, Vec<Member<'a>>) {
    let mut miner = Miner::with_trend(current.window.start, current.window.end, TREND_BUCKETS);
    // Patterns merge until the last line is in, so the miner returns a slot instead of an ID.
    let mut added = Vec::new();
    for (period, sample) in [(Period::Current, Some(current)), (Period::Baseline, baseline)] {
        let Some(sample) = sample else { continue };
        for (line, weight) in &sample.lines {
            let mut entry = to_entry(line, *weight, period);
            if grouping == Grouping::ByFirstLine {
                entry.group_by_first_line(&line.fields);
            }
            let slot = miner.add(&entry);
            added.push((line, *weight, slot));
        }
    }
    let mined = miner.finish();
    let to_member = |(line, weight, slot)| Member { line, weight, pattern: mined.find_id(slot) };
    let members = added.into_iter().map(to_member).collect();
    (mined, members)
}

/// What is known about the two windows, to judge whether a pattern is really absent from one.
struct Observations<'a> {
    current: &'a Sample,
    baseline: &'a Sample,
    confirmed: &'a [SourceCount],
    roles: &'a Roles,
}

impl Observations<'_> {
    fn add_change(&self, mut row: PatternRow, comparison: &Comparison<'_>) -> PatternRow {
        let may_miss_before = self.may_have_missed(Period::Baseline, &row, comparison);
        let may_miss_now = self.may_have_missed(Period::Current, &row, comparison);
        if row.baseline.count == 0 && may_miss_before {
            row.baseline.is_estimate = true;
        }
        if row.current.count == 0 && may_miss_now {
            row.current.is_estimate = true;
        }
        row.change = Some(match Change::from(comparison.change) {
            Change::New if may_miss_before => Change::PossiblyNew,
            Change::Gone if may_miss_now => Change::PossiblyGone,
            change => change,
        });
        row.ratio = comparison.ratio;
        row
    }

    /// Whether the period may have lines of the pattern, even if its sample has none.
    fn may_have_missed(
        &self,
        period: Period,
        row: &PatternRow,
        comparison: &Comparison<'_>,
    ) -> bool {
        let id = comparison.pattern.id;
        let is_counted =
            self.confirmed.iter().any(|count| count.id == id && count.period == period);
        let size = match period {
            Period::Current => self.current.size(),
            Period::Baseline => self.baseline.size(),
        };
        if is_counted || size.sampled >= size.total {
            return false;
        }
        let is_group_complete = !comparison.is_sampled(period);
        // If the level is only in the message, the source may have put the lines in the other group.
        let has_level_field = row.filters.iter().any(|filter| {
            filter.condition == Condition::Equals
                && !filter.is_negated
                && self.roles.rank(FieldRole::Level, &filter.field).is_some()
        });
        !(is_group_complete && has_level_field)
    }
}

/// A line as the miner takes it. `weight` is how many lines it stands for.
pub(super) fn to_entry(line: &LogLine, weight: f64, period: Period) -> Entry<'_> {
    let mut entry = Entry::of_line(line);
    entry.weight = weight;
    entry.period = period;
    entry
}

/// The length of a window.
pub(super) fn to_duration(window: Window) -> Duration {
    Duration::from_micros(window.end.0.saturating_sub(window.start.0).try_into().unwrap_or(0))
}

/// A pattern's row, with the counts of its samples and no change yet.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "weights are positive, and their sums are rounded"
)]
pub(super) fn to_row(pattern: &Pattern, filters: Vec<Filter>) -> PatternRow {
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

#[cfg(test)]
mod tests;
