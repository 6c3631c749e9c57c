//! Decides whether stored values can be in the unit of a measurement.
//!
//! If both state a unit, there is one factor between them, or none. If the column states no unit,
//! each usual one is tried, and its name decides whether that guess is likely.
//!
//! For example, `95 ms` is compared with `wait_seconds` times 1,000. With `latency`, the factors
//! are 1,000, 1 and 10⁻⁶, for seconds, milliseconds and nanoseconds. `queue` gets the same factors,
//! but its name suggests no time, so a match there must be a named row, a shown value or a cited one.

use super::CONVERSION_ERROR;
use super::context::SearchContext;
use crate::checked_numbers::index::{Column, Kind, NameId};
use claims::measurement::Measurement;
use claims::unit::{Dimension, Unit};
use evidence::values::units::BITS_PER_BYTE;

/// The units that a time without one is usually recorded in, in seconds.
const USUAL_TIME_SCALES: [f64; 3] = [1.0, 1e-3, 1e-9];

/// A column without a unit may hold shares if no value is higher. It is above 1, because the rates
/// of two counters can differ slightly although they count the same events.
const MAX_SHARE: f64 = 1.05;

pub(super) struct Conversion {
    /// What the values may be multiplied by. Empty if the units disagree.
    pub factors: Vec<f64>,
    /// Whether the evidence states no unit, and the measurement does.
    pub is_guess: bool,
    /// Whether the unit is stated, or a name suggests it.
    pub is_likely: bool,
    /// Whether nothing says what the values measure, so that only the sentence can.
    pub is_unitless: bool,
}

impl Conversion {
    pub fn find(context: &SearchContext<'_>, column: &Column) -> Self {
        let SearchContext { wanted, index, .. } = context;
        // A series has no name of its own once PromQL has calculated with it, so the query counts
        // too.
        let is_queried = column.kind == Kind::Samples
            || (column.kind == Kind::Cells && column.name == NameId::EMPTY);
        let expression: Option<&str> = index.expressions.get(&column.name).map(|text| &**text);
        let query =
            if is_queried { expression.unwrap_or(index.names.text(index.query)) } else { "" };
        let names = [index.names.text(column.name), query];
        let is_rescaled = || names.iter().any(|name| has_literal_factor(name));

        let mut factors = list_factors(context, column, is_rescaled);
        // The constant may belong to another part of the query than these values.
        if is_queried && expression.is_none() && !index.expressions.is_empty() {
            factors.extend(list_factors(context, column, || false));
        }
        factors.sort_by(f64::total_cmp);
        factors.dedup();

        let dimension = wanted.quantity.unit.dimension;
        let is_stated = dimension == column.unit.dimension
            || column.unit == Unit::RATIO
            || column.unit.dimension == Dimension::Count;
        let is_guess = dimension != Dimension::Plain && !is_stated && !counts_repetitions(wanted);
        // After `/ 1024`, nothing says whether a size is in KiB or MiB.
        let is_scale_lost =
            || matches!(dimension, Dimension::Time | Dimension::Size) && is_rescaled();
        let suggests = |name: &&str| {
            dimension.is_suggested_by(name)
                || wanted.quantity.unit.is_bit_rate() && Dimension::Rate.is_suggested_by(name)
        };
        let is_suggested = is_guess && names.iter().any(suggests);
        let is_likely = !is_guess || (is_suggested && !is_scale_lost());
        // A multiple compares two values, so it is not the unit of one.
        let is_unitless = is_guess
            && !is_suggested
            && column.unit == Unit::PLAIN
            && dimension != Dimension::Factor;
        Self { factors, is_guess, is_likely, is_unitless }
    }
}

/// `is_rescaled` says whether the query multiplies or divides the values by a constant.
fn list_factors(
    context: &SearchContext<'_>,
    column: &Column,
    is_rescaled: impl Fn() -> bool,
) -> Vec<f64> {
    use Dimension::{Count, Factor, Percentage, Plain, Rate, Size, Time};
    let wanted = context.wanted;
    let (unit, stored) = (wanted.quantity.unit, column.unit);
    // People write MB for MiB, so both readings are tried.
    let list_size_factors = |from: Unit| {
        [unit].into_iter().chain(unit.to_binary()).filter_map(move |to| from.factor_to(to))
    };
    let is_per_step =
        (f64::from(context.index.step_secs) * unit.scale - 1.0).abs() < CONVERSION_ERROR;
    let may_be_dotted = wanted.wording.is_count
        && wanted.wording.role.is_none()
        && wanted.text.split_once('.').is_some_and(|(whole, rest)| whole != "0" && rest.len() == 3)
        && wanted.quantity.step < 1.0;
    match (unit.dimension, stored.dimension) {
        (Plain, Time | Size | Percentage | Factor) if wanted.wording.is_count => Vec::new(),
        (Plain, _) if stored == Unit::MILLICORE && wanted.wording.word_after != "millicores" => {
            vec![stored.scale]
        }
        // A sentence's `340m` is read as minutes.
        (Time, _) if stored == Unit::MILLICORE && wanted.text.ends_with('m') => vec![1.0],
        // Whole things have no fraction, so the dot in `214.380 tickets` parts the thousands.
        (Plain, _) if column.is_whole && may_be_dotted => vec![1e-3],
        (Plain, _) => vec![1.0],
        // The count in a bucket of one minute is a rate per minute.
        (Rate, Count) if is_per_step => vec![1.0],
        (Factor, Count) if counts_repetitions(wanted) => vec![1.0],
        (Factor, Percentage) if stored == Unit::RATIO => vec![1.0],
        (Size, Size) => {
            [stored].into_iter().chain(stored.to_binary()).flat_map(list_size_factors).collect()
        }
        (Size, Plain | Rate) => {
            let mut factors: Vec<f64> = list_size_factors(Unit::BYTE).collect();
            if unit.is_bit_rate() {
                factors.extend([1.0 / (BITS_PER_BYTE * unit.scale), 1.0]);
            } else if is_rescaled() {
                factors.push(1.0);
            }
            factors
        }
        (Time, Plain) => {
            let mut factors = USUAL_TIME_SCALES.map(|scale| scale / unit.scale).to_vec();
            // Values are seldom in minutes or hours, so `5 min` does not match any 5.
            if unit.scale <= 1.0 || wanted.has_several_digits() {
                factors.push(1.0);
            }
            factors
        }
        (Percentage, Plain) if column.highest <= MAX_SHARE && !is_rescaled() => vec![100.0],
        (Rate, Plain) => vec![1.0, 1.0 / unit.scale],
        (_, Plain) => vec![1.0],
        _ => stored.factor_to(unit).into_iter().collect::<Vec<_>>(),
    }
}

/// `8 times` may be a count, unlike `8x`.
fn counts_repetitions(wanted: &Measurement) -> bool {
    wanted.quantity.unit.dimension == Dimension::Factor && wanted.text.ends_with("times")
}

/// As in `bytes / 1024` and `100 * share`.
fn has_literal_factor(expression: &str) -> bool {
    let is_literal = |word: Option<&str>| word.is_some_and(|word| word.parse::<f64>().is_ok());
    let is_separator = |letter: char| letter.is_whitespace() || "(),^".contains(letter);
    let mut signs =
        expression.match_indices(['*', '/']).filter_map(|(at, _)| expression.split_at_checked(at));
    signs.any(|(before, after)| {
        let after = after.get(1..).unwrap_or_default();
        is_literal(before.rsplit(is_separator).find(|word| !word.is_empty()))
            || is_literal(after.split(is_separator).find(|word| !word.is_empty()))
    })
}
