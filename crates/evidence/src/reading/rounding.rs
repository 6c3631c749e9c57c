//! Rounds a headline for display. The stored headline keeps the source's digits.

use super::Headline;
use super::course::StatedCourse;
use super::headline::{SHARE_UNIT, attach_unit};
use crate::display::{SIGNIFICANT_DIGITS, format_percent_with_digits, format_with_digits};

/// Enough to tell any two `f64` values apart.
const MAX_DIGITS: usize = 17;
/// The numbers that end a headline follow the last of these. Only the stored headlines of releases up
/// to 0.8.0 have the words.
const NUMBER_PREFIXES: [&str; 3] = [", ", " from ", " typically "];

impl Headline {
    /// Rounds the numbers and picks a readable unit: `0.04403 to 0.23637 s` becomes `44 to 236 ms`.
    /// A share becomes a percentage, as on its chart. A phrase is returned unchanged.
    #[must_use]
    pub fn rounded(&self) -> Self {
        if let Some(course) = StatedCourse::parse(&self.text) {
            return Self::new(round_course(&course, &self.unit), "");
        }
        let ends = NUMBER_PREFIXES.map(|word| Some(self.text.rsplit_once(word)?.1));
        let numbers = ends.into_iter().flatten().min_by_key(|end| end.len()).unwrap_or(&self.text);
        let prefix = self.text.strip_suffix(numbers).unwrap_or_default();
        let (low, high) = numbers.split_once(" to ").unwrap_or((numbers, numbers));
        let parse = |text: &str| text.parse::<f64>().ok().filter(|value| value.is_finite());
        let (Some(low), Some(high)) = (parse(low), parse(high)) else { return self.clone() };
        let (range, unit) = match self.unit.as_str() {
            SHARE_UNIT => {
                (format_range(100.0 * low, 100.0 * high, format_percent_with_digits), String::new())
            }
            "%" => (format_range(low, high, format_percent_with_digits), String::new()),
            unit => {
                let (divisor, unit) = scale_unit(unit, low.abs().max(high.abs()));
                (format_range(low / divisor, high / divisor, format_with_digits), unit)
            }
        };
        Self { text: format!("{prefix}{range}"), unit }
    }
}

/// Gives each value its unit, and adds digits until the lowest and the highest differ.
fn round_course(course: &StatedCourse<'_>, unit: &str) -> String {
    let format = |value: f64, digits: usize| match unit {
        SHARE_UNIT => format_percent_with_digits(100.0 * value, digits),
        "%" => format_percent_with_digits(value, digits),
        _ => {
            let (divisor, unit) = scale_unit(unit, value.abs());
            attach_unit(&format_with_digits(value / divisor, digits), &unit)
        }
    };
    let low = course.list_values().fold(f64::MAX, f64::min);
    let high = course.list_values().fold(f64::MIN, f64::max);
    let digits = (SIGNIFICANT_DIGITS..=MAX_DIGITS)
        .find(|digits| format(low, *digits) != format(high, *digits));
    course.rewrite(|_, value| format(value, digits.unwrap_or(SIGNIFICANT_DIGITS)))
}

/// Adds digits until the two ends differ.
fn format_range(low: f64, high: f64, format: fn(f64, usize) -> String) -> String {
    (SIGNIFICANT_DIGITS..=MAX_DIGITS)
        .map(|digits| (format(low, digits), format(high, digits)))
        .find(|(low, high)| low != high)
        .map_or_else(|| format(low, SIGNIFICANT_DIGITS), |(low, high)| format!("{low} to {high}"))
}

/// Returns the divisor and the unit that suit values up to `largest`.
fn scale_unit(unit: &str, largest: f64) -> (f64, String) {
    let (base, scales): (&str, &[(f64, &str)]) = match unit {
        "s" => ("s", &[(1.0, "s"), (1e-3, "ms"), (1e-6, "µs")]),
        "µs" => ("µs", &[(1e6, "s"), (1e3, "ms")]),
        "ns" => ("ns", &[(1e9, "s"), (1e6, "ms"), (1e3, "µs")]),
        "bytes" | "bytes per second" => {
            ("bytes", &[(1e12, "TB"), (1e9, "GB"), (1e6, "MB"), (1e3, "kB")])
        }
        _ => (unit, &[]),
    };
    match scales.iter().find(|(divisor, _)| largest >= *divisor) {
        Some((divisor, scaled)) => (*divisor, unit.replacen(base, scaled, 1)),
        None => (1.0, unit.to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn headlines_are_rounded_and_scaled() {
        for (text, unit, expected) in [
            ("0.04403144151345591 to 0.23637652962888883", "", "0.044 to 0.236"),
            ("8 series, 0.04403 to 0.23637", "s", "8 series, 44 to 236 ms"),
            (
                "a, b fell at 13:30:00 from 1.2345 to 0.5",
                "s",
                "a, b fell at 13:30:00 from 1.23 to 0.5 s",
            ),
            (
                "a was 0.0123 at 9 Sep 23:50, had a high of 2.345678 at 10 Sep 00:10, and was 0 at 10 Sep 00:20",
                "s",
                "a was 12.3 ms at 9 Sep 23:50, had a high of 2.35 s at 10 Sep 00:10, and was 0 s at 10 Sep 00:20",
            ),
            (
                "a was 0.99912 at 13:00:00 and 0.99934 at 13:30:00",
                "",
                "a was 0.9991 at 13:00:00 and 0.9993 at 13:30:00",
            ),
            (
                "a stayed at 73400320 from 13:00:00 to 13:30:00",
                "bytes per second",
                "a stayed at 73.4 MB/s from 13:00:00 to 13:30:00",
            ),
            ("73400320", "bytes per second", "73.4 MB per second"),
            ("1000000 to 2468320000", "ns", "0.001 to 2.47 s"),
            ("1234567", "hits", "1,234,567 hits"),
            ("-1234.56 to 99.96", "ms", "-1,235 to 100 ms"),
            ("0.99912 to 0.99934", "", "0.9991 to 0.9993"),
            ("0.000000012345", "", "1.23e-8"),
            ("-0", "s", "0 s"),
            ("rose from 0.0004 to 0.29812", SHARE_UNIT, "rose from 0.04% to 29.8%"),
            ("NaN", SHARE_UNIT, "NaN"),
            ("fell from 1 to 0.99962", SHARE_UNIT, "fell from 100% to 99.96%"),
            ("0.9997", SHARE_UNIT, "99.97%"),
            ("49.62", "%", "49.6%"),
            ("2.5", "ratio", "2.5 ratio"),
            ("+Inf, NaN", "", "+Inf, NaN"),
            ("no series matched", "", "no series matched"),
        ] {
            assert_eq!(Headline::new(text, unit).rounded().phrase(), expected);
        }
    }
}
