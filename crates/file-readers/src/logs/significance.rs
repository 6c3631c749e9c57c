//! Tests whether a difference between counts is more than chance.

/// The value of the G statistic that chance exceeds once in a thousand times.
pub const SIGNIFICANT: f64 = 10.83;

/// The G statistic for two counts that are expected in proportion to their exposures, such as the
/// lengths of two windows.
pub(crate) fn compare_counts(counts: [f64; 2], exposures: [f64; 2]) -> f64 {
    let rate = counts.iter().sum::<f64>() / exposures.iter().sum::<f64>();
    let terms = counts.into_iter().zip(exposures).filter(|(count, _)| *count > 0.0);
    2.0 * terms.map(|(count, exposure)| count * (count / (rate * exposure)).ln()).sum::<f64>()
}

/// The G statistic for the shares of two samples that have some property.
pub fn compare_shares([first, second]: [f64; 2], sizes: [f64; 2]) -> f64 {
    let [first_size, second_size] = sizes;
    compare_counts([first * first_size, second * second_size], sizes)
        + compare_counts([(1.0 - first) * first_size, (1.0 - second) * second_size], sizes)
}

/// Replaces a sampling weight that is below 1 or not finite.
pub(crate) fn clamp_weight(weight: f64) -> f64 {
    if weight.is_finite() { weight.clamp(1.0, 1e12) } else { 1.0 }
}

/// The z score of the Mann-Whitney test. It is positive if `first` tends to be larger.
pub fn compare_ranks(first: &[f64], second: &[f64]) -> f64 {
    let mut sorted = second.to_vec();
    sorted.sort_by(f64::total_cmp);
    let count_wins = |value: &f64| {
        sorted.partition_point(|it| it < value) + sorted.partition_point(|it| it <= value)
    };
    let wins = first.iter().map(count_wins).sum::<usize>() as f64 / 2.0;
    let (m, n) = (first.len() as f64, second.len() as f64);
    (wins - m * n / 2.0) / (m * n * (m + n + 1.0) / 12.0).sqrt()
}
