//! Sums of a few rows or of all series, and a row's share of its total.
//!
//! For example, a table counts 300, 45 and 155 errors. Then `345` is plausible as the sum of two
//! rows, and `60%` as the first row's share of all 500.

use super::{MAX_COMBINED, list_factors, list_meant, list_meant_rows, name_cell, name_column};
use crate::checked_numbers::describe_value;
use crate::checked_numbers::index::{Column, Kind, Value};
use crate::checked_numbers::search::context::SearchContext;
use claims::measurement::Measurement;
use claims::tokens::Clock;
use claims::unit::Unit;
use claims::wording::{Role, SUM_WORDS};
use evidence::display::format_rounded;
use service_types::numbers::Origin;
use std::collections::BTreeMap;

/// In a longer table over time, some consecutive rows add up to nearly any number.
const MAX_RUN_ROWS: usize = 100;

pub(super) fn list(context: &SearchContext<'_>) -> Vec<Origin> {
    let wanted = context.wanted;
    let mut found: Vec<_> = find_sum_of_series(context).into_iter().collect();
    if wanted.wording.exact_role().is_some() {
        return found;
    }
    for column in list_meant(context).into_iter().filter(|column| holds_counts(column)) {
        if wanted.quantity.unit == Unit::PLAIN {
            found.extend(find_sum_of_rows(context, column));
        } else if wanted.quantity.unit == Unit::PERCENT && wanted.lacks_operands() {
            found.extend(find_share(context, column));
        }
    }
    found
}

fn holds_counts(column: &Column) -> bool {
    let is_count = column.unit == Unit::COUNT || (column.unit == Unit::PLAIN && column.is_whole);
    column.kind == Kind::Cells && is_count && column.values.len() <= MAX_RUN_ROWS
}

/// Up to three rows of a small table, all its rows but one, or consecutive rows of a table over
/// time.
fn find_sum_of_rows(context: &SearchContext<'_>, column: &Column) -> Option<Origin> {
    let wanted = context.wanted;
    let rows = list_meant_rows(context, column);
    let values: Vec<f64> = rows.iter().map(|row| row.value).collect();
    let selections = list_selections(&values, wanted.wording.has_contrast);
    let is_sum = |terms: &&[f64]| wanted.matches(terms.iter().sum());
    let mut terms = selections.iter().map(Vec::as_slice).find(is_sum);
    if terms.is_none() && rows.iter().all(|row| row.at.is_some()) {
        terms = (2..=values.len()).flat_map(|length| values.windows(length)).find(is_sum);
    }
    let terms = terms?;
    let how = match terms.len() {
        ..=MAX_COMBINED => {
            terms.iter().map(|term| format_rounded(*term)).collect::<Vec<_>>().join(" + ")
        }
        count => format!("{count} consecutive rows"),
    };
    let how = format!("{how} of {}", name_column(context, column));
    Some(describe_value(wanted, context.index.evidence, how, terms.iter().sum()))
}

/// Each two and each three values of a short list. With `includes_rest`, also all values but one.
fn list_selections(values: &[f64], includes_rest: bool) -> Vec<Vec<f64>> {
    let mut selections = Vec::new();
    if values.len() > MAX_COMBINED {
        return selections;
    }
    for (position, first) in values.iter().enumerate() {
        for (later, second) in values.iter().enumerate().skip(position + 1) {
            selections.push(vec![*first, *second]);
            selections
                .extend(values.iter().skip(later + 1).map(|third| vec![*first, *second, *third]));
        }
        if includes_rest {
            let mut rest = values.to_vec();
            rest.remove(position);
            selections.push(rest);
        }
    }
    selections
}

/// A row's share of its column, or of all matches.
fn find_share(context: &SearchContext<'_>, column: &Column) -> Option<Origin> {
    if column.values.len() > MAX_COMBINED {
        return None;
    }
    let totals = context.index.columns.iter().filter(|other| other.kind == Kind::Total);
    let sum: f64 = column.values.iter().map(|row| row.value).sum();
    let rows = list_meant_rows(context, column);
    totals.map(|total| total.highest).chain([sum]).find_map(|whole| {
        let share = |row: &Value| 100.0 * row.value / whole;
        let row =
            rows.iter().find(|row| row.value < whole && context.wanted.matches(share(row)))?;
        let how = format!("{} ÷ {}", name_cell(context, column, row), format_rounded(whole));
        Some(describe_value(context.wanted, context.index.evidence, how, share(row)))
    })
}

/// The sum of all series that the sentence does not rule out.
fn find_sum_of_series(context: &SearchContext<'_>) -> Option<Origin> {
    let wanted = context.wanted;
    let is_bare = wanted.quantity.unit == Unit::PLAIN && wanted.wording.role.is_none();
    let is_total = wanted.wording.says(&SUM_WORDS) || wanted.wording.has_contrast;
    let series: Vec<&Column> =
        context.list_series().filter(|column| !context.rules_out_series(column)).collect();
    let [first, _, ..] = series.as_slice() else { return None };
    if !is_bare && !is_total {
        return None;
    }
    let sums = list_sums(wanted, &series);
    // `8 times` counts events here.
    let factors =
        if wanted.text.ends_with("times") { vec![1.0] } else { list_factors(context, first) };
    let mut converted = factors.iter().flat_map(|factor| sums.iter().map(move |sum| sum * factor));
    let sum = converted.find(|sum| wanted.matches(*sum))?;
    Some(describe_value(
        wanted,
        context.index.evidence,
        format!("Sum of {} series", series.len()),
        sum,
    ))
}

/// Adds the series up: in the role that the sentence states, at its time, or else at their end.
fn list_sums(wanted: &Measurement, series: &[&Column]) -> Vec<f64> {
    let sum_by_time = |only: Option<Clock>| {
        let mut by_time = BTreeMap::new();
        for sample in series.iter().flat_map(|column| &column.values) {
            if only.is_none_or(|clock| sample.at.is_some_and(|at| clock.contains(at))) {
                *by_time.entry(sample.at).or_insert(0.0_f64) += sample.value;
            }
        }
        by_time.into_values()
    };
    match (wanted.wording.role, wanted.clocks.first()) {
        (Some(Role::Highest), _) => {
            sum_by_time(None).reduce(f64::max).into_iter().collect::<Vec<_>>()
        }
        (Some(Role::Lowest), _) => {
            sum_by_time(None).reduce(f64::min).into_iter().collect::<Vec<_>>()
        }
        (Some(_), _) => {
            let sums = sum_by_time(None);
            let count = sums.len() as f64;
            vec![sums.sum::<f64>() / count]
        }
        (None, Some(clock)) => sum_by_time(Some(*clock)).collect(),
        // A series that ended early, as that of a replaced pod does, counts with its last value.
        (None, None) => {
            let last_samples = series.iter().filter_map(|column| column.values.last());
            vec![last_samples.map(|last| last.value).sum()]
        }
    }
}
