//! Times and durations, in milliseconds.

use promql_parser::util::parse_duration;

/// How old the sample of an instant selector may be. This is Prometheus's default.
pub(crate) const LOOKBACK_MS: i64 = 5 * 60_000;
/// Prometheus's default, which is also the step of a subquery that names none.
pub(crate) const EVALUATION_INTERVAL_MS: i64 = 60_000;
/// Prometheus keeps a duration as nanoseconds in 64 bits.
pub(crate) const MAX_DURATION_MS: i64 = i64::MAX / 1_000_000;
/// The largest whole number that a float holds exactly. No sum of durations makes it overflow.
pub(crate) const MAX_TIME_MS: i64 = 1 << f64::MANTISSA_DIGITS;

/// Reads a duration such as `1h30m`.
pub(crate) fn parse_duration_ms(text: &str) -> Option<i64> {
    // `promql-parser` reads a larger count as zero, and panics on a negative number.
    let mut counts = text.split(['y', 'w', 'd', 'h', 'm', 's']).filter(|count| !count.is_empty());
    if counts.any(|count| count.parse::<u32>().is_err()) {
        return None;
    }
    let duration_ms = i64::try_from(parse_duration(text).ok()?.as_millis()).ok()?;
    (duration_ms <= MAX_DURATION_MS).then_some(duration_ms)
}

pub fn to_secs(duration_ms: i64) -> f64 {
    duration_ms as f64 / 1_000.0
}

/// Drops the fraction. Returns `None` for NaN and for a number that does not fit.
#[expect(clippy::cast_possible_truncation, reason = "the range is checked first")]
pub fn truncate(value: f64) -> Option<i64> {
    (value.abs() < i64::MAX as f64).then_some(value as i64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_are_those_of_prometheus() {
        let read = ["1m", "1h30m5ms", "1y"].map(parse_duration_ms);
        assert_eq!(read, [Some(60_000), Some(5_400_005), Some(31_536_000_000)]);
        for text in ["", "1M", "1s1m", "1.5m", "-5", "inf", "300y", "4294967296s1ms"] {
            assert_eq!(parse_duration_ms(text), None, "{text}");
        }
    }
}
