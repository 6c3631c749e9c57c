//! The average of a part of a column that the sentence does not delimit, such as
//! `after the deploy`.
//!
//! The part may be any start or end of the column, its first quarter, its low values or its high
//! ones. For example, a series has 10, 10, 10, 80, 90 and 100. Its last two samples average 95, its
//! last three 90 and its last four 70, so `It averaged 73 after the deploy` is plausible, and 74 is
//! not.

use super::{find_middle, is_near, list_factors, name_column};
use crate::checked_numbers::describe_value;
use crate::checked_numbers::index::{Column, Kind};
use crate::checked_numbers::search::context::SearchContext;
use claims::measurement::Measurement;
use claims::wording::{Role, Wording};
use service_types::numbers::Origin;

/// Nobody knows exactly where an author cut a series, so its mean may be off by this share.
const MEAN_MARGIN: f64 = 0.05;
/// With these, a number is the usual level of a series. These three lists are in the normal form.
const LEVEL_WORDS: [&str; 9] =
    ["about", "around", "flat", "hover", "near", "roughly", "sat", "stay", "typically"];
const START_WORDS: [&str; 3] = ["baselin", "befor", "until"];
const END_WORDS: [&str; 2] = ["aft", "sinc"];

struct Average {
    /// Such as `the end`.
    part: &'static str,
    value: f64,
}

/// The average that is closest to the number, if it is close enough.
pub(super) fn find(context: &SearchContext<'_>, column: &Column) -> Option<Origin> {
    let wanted = context.wanted;
    if !may_be_partial(wanted, column) {
        return None;
    }
    let values: Vec<f64> = column.values.iter().map(|value| value.value).collect();
    let is_mean = wanted.wording.role == Some(Role::Mean);
    let mut averages =
        if is_mean { list_means_of_ends(&wanted.wording, &values) } else { Vec::new() };
    averages.extend(list_levels(column, values, is_mean));
    let factors = list_factors(context, column);
    let converted = factors.iter().flat_map(|factor| {
        averages.iter().map(move |average| Average { value: average.value * factor, ..*average })
    });
    let error = |average: &Average| (average.value - wanted.quantity.magnitude).abs();
    let Average { part, value } =
        converted.min_by(|one, other| error(one).total_cmp(&error(other)))?;
    if !is_near(wanted, value, MEAN_MARGIN) {
        return None;
    }
    let how = format!("Average of {part} of {}", name_column(context, column));
    Some(describe_value(wanted, context.index.evidence, how, value))
}

/// Whether the number may be the average of a part whose limits the sentence does not give.
fn may_be_partial(wanted: &Measurement, column: &Column) -> bool {
    let wording = &wanted.wording;
    if wording.is_change() || wording.is_time_apart {
        return false;
    }
    if wording.role.is_some() {
        return wording.is_qualified || (!wanted.clocks.is_empty() && wanted.period.is_none());
    }
    // `It was 95 ms before the deploy` gives a level, which no single sample need have.
    column.kind == Kind::Samples
        && !wanted.is_timed
        && (wording.is_qualified || wording.says(&LEVEL_WORDS))
}

/// The means of each start and each end of the values, unless the sentence points to only one of
/// these.
fn list_means_of_ends(wording: &Wording, values: &[f64]) -> Vec<Average> {
    let is_early = wording.says(&START_WORDS);
    let is_late = wording.says(&END_WORDS);
    let mut means = Vec::new();
    if is_early || !is_late {
        means.extend(
            list_running_means(values.iter()).map(|value| Average { part: "the start", value }),
        );
    }
    if is_late || !is_early {
        means.extend(
            list_running_means(values.iter().rev()).map(|value| Average { part: "the end", value }),
        );
    }
    means
}

/// The means, or else the medians, of the first quarter and of the low and the high values.
fn list_levels(column: &Column, mut values: Vec<f64>, is_mean: bool) -> Vec<Average> {
    let mut first_quarter = values.get(..values.len() / 4).unwrap_or_default().to_vec();
    first_quarter.sort_by(f64::total_cmp);
    values.sort_by(f64::total_cmp);
    let mut parts = vec![("the first quarter", first_quarter.as_slice())];
    // A slow rise may count as low or as high, so two dividing values are tried.
    for middle in [find_middle(column), column.lowest.midpoint(column.highest)] {
        let (low, high) = values.split_at(values.partition_point(|value| *value < middle));
        parts.extend([("the low values", low), ("the high values", high)]);
    }
    parts.retain(|(_, sorted)| sorted.len() > 1);
    let to_average = |(part, sorted): (&'static str, &[f64])| {
        let value = if is_mean {
            list_running_means(sorted.iter()).last()?
        } else {
            *sorted.get(sorted.len() / 2)?
        };
        Some(Average { part, value })
    };
    parts.into_iter().filter_map(to_average).collect()
}

/// The means of the first two values, of the first three, and so on.
fn list_running_means<'a>(values: impl Iterator<Item = &'a f64>) -> impl Iterator<Item = f64> {
    let means = values.zip(1_u32..).scan(0.0, |sum, (value, count)| {
        *sum += value;
        Some(*sum / f64::from(count))
    });
    means.skip(1)
}
