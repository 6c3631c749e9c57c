//! The product's definitions of mean, median, percentile and standard deviation.
//!
//! They are those of a spreadsheet's `AVERAGE`, `MEDIAN`, `PERCENTILE.INC` and `STDEV.S`. `statrs` has
//! another definition of the percentile, and rounds the others differently.

use crate::values::number::Number;

/// `None` without values.
pub fn mean(values: &[f64]) -> Option<f64> {
    (!values.is_empty()).then(|| values.iter().sum::<f64>() / values.len() as f64)
}

/// The 50th [`percentile`]: the middle value, or the mean of the middle two. Reorders `values`.
pub fn median(values: &mut [f64]) -> Option<f64> {
    percentile(values, 50.0)
}

/// Interpolates linearly between the two nearest values. Reorders `values`.
///
/// `None` without values, or unless `percent` is from 0 to 100.
pub fn percentile(values: &mut [f64], percent: f64) -> Option<f64> {
    let last = values.len().checked_sub(1).filter(|_| (0.0..=100.0).contains(&percent))?;
    let hundredths = percent * last as f64;
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "it is an index")]
    let index = (hundredths / 100.0) as usize;
    let share = hundredths / 100.0 - index as f64;
    let (_, &mut low, above) = values.select_nth_unstable_by(index.min(last), f64::total_cmp);
    let high = above.iter().copied().min_by(f64::total_cmp);
    Some(match high.filter(|high| *high > low && share > 0.0) {
        None => low,
        Some(high) if share == 0.5 || low.is_infinite() => low.midpoint(high),
        Some(high) => low + (high - low) * share,
    })
}

/// The [`median`] if each value were repeated as often as its weight says. Sorts `values`.
pub fn weighted_median(values: &mut [(f64, i64)]) -> Option<f64> {
    values.sort_by(|one, other| one.0.total_cmp(&other.0));
    let total: i128 = values.iter().map(|(_, weight)| i128::from(*weight)).sum();
    let find_after = |doubled_weight: i128| {
        let mut seen = 0;
        let found = values.iter().find(|(_, weight)| {
            seen += i128::from(*weight);
            2 * seen >= doubled_weight
        });
        found.map(|(value, _)| *value)
    };
    let low = find_after(total)?;
    Some(find_after(total + 1).map_or(low, |high| low.midpoint(high)))
}

/// The standard deviation of a sample. `None` for fewer than two values.
pub fn standard_deviation(values: &[f64]) -> Option<f64> {
    let count = values.len() as f64;
    let mean = mean(values)?;
    let squares: f64 = values.iter().map(|value| (value - mean).powi(2)).sum();
    (values.len() > 1).then(|| (squares / (count - 1.0)).sqrt())
}

/// Keeps 15 significant digits of a computed value, as SQLite does, so that 0.1 + 0.2 is 0.3.
pub fn to_number(value: f64) -> Option<Number> {
    Number::parse(&match format!("{value:.14e}").parse().unwrap_or(value) {
        f64::INFINITY => "+Inf".to_owned(),
        f64::NEG_INFINITY => "-Inf".to_owned(),
        rounded if rounded == 0.0 || (1e-9..1e21).contains(&rounded.abs()) => rounded.to_string(),
        rounded => format!("{rounded:e}"),
    })
}

/// Expected values are from Python's `statistics` module.
#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentiles_interpolate() {
        let find = |percent| percentile(&mut [1000.0, 10.0, 30.0, 20.0], percent);
        for (percent, expected) in [(0.0, "10"), (50.0, "25"), (95.0, "854.5"), (100.0, "1000")] {
            assert_eq!(find(percent).and_then(to_number).unwrap().text(), expected);
        }
        assert_eq!([find(101.0), find(f64::NAN), median(&mut [])], [None; 3]);
    }

    #[test]
    fn a_weight_repeats_its_value() {
        assert_eq!(weighted_median(&mut [(9.0, 1), (1.0, 2), (4.0, 1)]), Some(2.5));
        assert_eq!(weighted_median(&mut [(9.0, 3), (1.0, 1), (4.0, 1)]), Some(9.0));
    }

    #[test]
    fn the_standard_deviation_is_that_of_a_sample() {
        assert_eq!(standard_deviation(&[1.0, 3.0, 5.0]), Some(2.0));
        assert_eq!(standard_deviation(&[1.0]), None);
    }
}
