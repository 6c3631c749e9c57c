//! Numbers that the evidence lacks but implies: a ratio, a sum, the mean of a part. There are too
//! many ways to calculate one for a match to confirm it, so a match only makes the number ambiguous
//! instead of absent. Each calculation is tried only if the sentence's words call for it.
//!
//! For example, a series has 2, 2, 2, 70, 180 and 178. Its peak is 90 times its usual level, so
//! `Errors rose 90x` is plausible. No two of its levels give `Errors rose 35x`, which gets a
//! warning.

mod averages;
mod comparisons;
mod intervals;
mod totals;

use super::context::{SearchContext, has_more};
use super::conversion::Conversion;
use crate::checked_numbers::describe_value;
use crate::checked_numbers::index::{Column, Kind, Value, join};
use claims::measurement::Measurement;
use claims::unit::Unit;
use claims::wording::Role;
use service_types::numbers::Origin;

/// Among more rows or series, some combination gives nearly any number.
const MAX_COMBINED: usize = 12;
/// With these, a percentage may be what a share of failures leaves. In the normal form.
const REST_WORDS: [&str; 6] = ["availability", "availabl", "succeed", "succes", "rest", "remain"];

/// The calculations on the evidence that give the number.
pub(super) fn list(wanted: &Measurement, contexts: &[SearchContext<'_>]) -> Vec<Origin> {
    let role = wanted.wording.exact_role();
    let mut found = Vec::new();
    if role.is_none() || wanted.quantity.unit == Unit::FACTOR {
        found.extend(comparisons::list(wanted, contexts));
    }
    for context in contexts {
        found.extend(totals::list(context));
        for column in list_meant(context) {
            found.extend(find_rest(context, column));
            if !matches!(role, Some(Role::Highest | Role::Lowest)) {
                found.extend(averages::find(context, column));
            }
        }
        if role.is_none() {
            found.extend(intervals::find(context));
        }
    }
    found
}

/// The first measured columns, without the series that fit the sentence worse than others.
fn list_meant<'a>(context: &SearchContext<'a>) -> Vec<&'a Column> {
    /// Each one's values are read again, so this bounds the work.
    const MAX_COLUMNS: usize = 200;
    let is_meant = |column: &&Column| match column.kind {
        Kind::Samples => {
            let own = context.own_mask(column.name);
            !context.series_masks.iter().any(|other| has_more(*other, own))
        }
        kind => kind.is_measured(),
    };
    context.index.columns.iter().filter(is_meant).take(MAX_COLUMNS).collect()
}

/// The values of a column, without the rows that the sentence rules out by naming another.
fn list_meant_rows(context: &SearchContext<'_>, column: &Column) -> Vec<Value> {
    let siblings = context.spelling().list_masks(column.values.iter().map(|value| value.row));
    let is_meant = |value: &&Value| !context.spelling().rules_out(value.row, &siblings);
    column.values.iter().filter(is_meant).copied().collect()
}

fn name_column(context: &SearchContext<'_>, column: &Column) -> String {
    match context.index.names.text(column.name) {
        "" => "the result".to_owned(),
        name => name.to_owned(),
    }
}

fn name_cell(context: &SearchContext<'_>, column: &Column, value: &Value) -> String {
    join([value.row, column.name].map(|name| context.index.names.text(name)))
}

/// What to multiply a column's values by to get the measurement's unit, unless that is a mere
/// guess.
fn list_factors(context: &SearchContext<'_>, column: &Column) -> Vec<f64> {
    let conversion = Conversion::find(context, column);
    if conversion.is_likely { conversion.factors } else { Vec::new() }
}

/// Whether `value` rounds to the number, or is within a `margin` of it, given as a share.
fn is_near(wanted: &Measurement, value: f64, margin: f64) -> bool {
    let magnitude = wanted.quantity.magnitude;
    wanted.matches(value) || (value.abs() - magnitude).abs() <= margin * magnitude
}

/// The value that divides the usual values of a column from the raised ones. It is the geometric
/// mean of the extremes, so that the start of a hundredfold rise does not count as usual.
fn find_middle(column: &Column) -> f64 {
    if column.lowest > 0.0 { (column.lowest * column.highest).sqrt() } else { column.highest / 2.0 }
}

/// What the lowest or highest share of a column leaves of 100%.
fn find_rest(context: &SearchContext<'_>, column: &Column) -> Option<Origin> {
    let wanted = context.wanted;
    if wanted.quantity.unit != Unit::PERCENT || !wanted.wording.says(&REST_WORDS) {
        return None;
    }
    let factors = list_factors(context, column);
    let mut shares =
        factors.iter().flat_map(|factor| [column.lowest * factor, column.highest * factor]);
    let share = shares.find(|share| wanted.matches(100.0 - share))?;
    let how = format!("100% − {}", wanted.format(share));
    Some(describe_value(wanted, context.index.evidence, how, 100.0 - share))
}
