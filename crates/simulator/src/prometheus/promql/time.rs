//! Times and durations, in milliseconds.

/// How old the sample of an instant selector may be. This is Prometheus's default.
pub(crate) const LOOKBACK_MS: i64 = 5 * 60_000;
/// Prometheus's default, which is also the step of a subquery that names none.
pub(crate) const EVALUATION_INTERVAL_MS: i64 = 60_000;
/// Prometheus keeps a duration as nanoseconds in 64 bits.
pub(crate) const MAX_DURATION_MS: i64 = i64::MAX / 1_000_000;
/// The largest whole number that a float holds exactly. No sum of durations makes it overflow.
pub(crate) const MAX_TIME_MS: i64 = 1 << f64::MANTISSA_DIGITS;

const DAY_MS: i64 = 86_400_000;
/// In the order in which a duration must name them.
const UNITS: [(&str, i64); 7] = [
    ("y", 365 * DAY_MS),
    ("w", 7 * DAY_MS),
    ("d", DAY_MS),
    ("h", 3_600_000),
    ("m", 60_000),
    ("s", 1_000),
    ("ms", 1),
];

/// Reads a duration such as `1h30m`.
pub(crate) fn parse_duration_ms(text: &str) -> Option<i64> {
    let mut units = UNITS.iter();
    let (mut rest, mut total_ms) = (text, 0_i64);
    loop {
        let (count, after) = rest.split_at(rest.find(|next: char| !next.is_ascii_digit())?);
        let unit_len = after.find(|next: char| next.is_ascii_digit()).unwrap_or(after.len());
        let (unit, after) = after.split_at(unit_len);
        let (_, unit_ms) = units.find(|(name, _)| *name == unit)?;
        // `promql-parser` would read a larger count as zero.
        let count: u32 = count.parse().ok()?;
        total_ms = total_ms.checked_add(unit_ms.checked_mul(count.into())?)?;
        if after.is_empty() {
            return (total_ms <= MAX_DURATION_MS).then_some(total_ms);
        }
        rest = after;
    }
}

pub fn to_secs(duration_ms: i64) -> f64 {
    duration_ms as f64 / 1_000.0
}

/// Drops the fraction. Returns `None` for NaN and for a number that does not fit.
#[expect(clippy::cast_possible_truncation, reason = "the range is checked first")]
pub fn truncate(value: f64) -> Option<i64> {
    (value.abs() < i64::MAX as f64).then_some(value as i64)
}
