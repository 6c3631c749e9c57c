//! The one table of units, and the reader of durations that programs write.
//!
//! Cells of a table, prose, searches and links write their *numbers* differently, as in `1.234,5`,
//! `1,234.5` and `1234.5`. So each reads its own digits, and all look up the unit here. Case matters:
//!
//! | Text | Meaning |
//! |---|---|
//! | `5m` | 5 minutes |
//! | `5M` | 5,000,000 |
//! | `5MB` | 5,000,000 bytes |
//! | `5Mi`, `5MiB` | 5,242,880 bytes |
//! | `5Mb/s`, `5Mbps` | 625,000 bytes per second |

pub const NANOS_PER_SEC: f64 = 1e9;
pub const BITS_PER_BYTE: f64 = 8.0;
const KIBI: f64 = 1_024.0;

/// What a unit measures. Only units of one dimension can be converted into each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dimension {
    /// A plain number, or a multiple such as `K`.
    Number,
    /// Scaled in nanoseconds, which makes every factor a whole number.
    Time,
    /// Scaled in bytes.
    Size,
    /// Scaled in bytes per second.
    Throughput,
    /// Scaled in events per second.
    Rate,
    /// Scaled so that the whole is 1.
    Share,
    /// Money in the currency with this sign.
    Currency(char),
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Unit {
    pub dimension: Dimension,
    /// Its size, as [`Dimension`] defines it.
    pub scale: f64,
    /// How it is written after a number, with the space if it takes one.
    pub suffix: &'static str,
}

impl Unit {
    const fn new(dimension: Dimension, scale: f64, suffix: &'static str) -> Self {
        Self { dimension, scale, suffix }
    }

    /// Reads any spelling of a unit.
    #[inline]
    pub fn parse(word: &str) -> Option<Self> {
        use Dimension::{Currency, Number, Rate, Share, Size, Throughput, Time};
        let unit = Self::new;
        let bit_rate = |bits: f64, suffix| unit(Throughput, bits / BITS_PER_BYTE, suffix);
        Some(match word {
            "ns" | "nanos" | "nanosecond" | "nanoseconds" => unit(Time, 1.0, " ns"),
            "µs" | "μs" | "us" | "micros" | "microsecond" | "microseconds" => {
                unit(Time, 1e3, " µs")
            }
            "ms" | "msec" | "millis" | "millisecond" | "milliseconds" => unit(Time, 1e6, " ms"),
            "s" | "sec" | "secs" | "second" | "seconds" => unit(Time, 1e9, " s"),
            "m" | "min" | "mins" | "minute" | "minutes" => unit(Time, 60e9, " min"),
            "h" | "hr" | "hrs" | "hour" | "hours" => unit(Time, 3_600e9, " h"),
            "d" | "day" | "days" => unit(Time, 86_400e9, " d"),

            "B" | "byte" | "bytes" => unit(Size, 1.0, " B"),
            "kB" | "KB" | "kb" => unit(Size, 1e3, " kB"),
            "MB" | "mb" => unit(Size, 1e6, " MB"),
            "GB" | "gb" => unit(Size, 1e9, " GB"),
            "TB" | "tb" => unit(Size, 1e12, " TB"),
            "PB" => unit(Size, 1e15, " PB"),
            "KiB" | "Ki" | "kib" => unit(Size, KIBI, " KiB"),
            "MiB" | "Mi" | "mib" => unit(Size, KIBI * KIBI, " MiB"),
            "GiB" | "Gi" | "gib" => unit(Size, KIBI * KIBI * KIBI, " GiB"),
            "TiB" | "Ti" | "tib" => unit(Size, KIBI * KIBI * KIBI * KIBI, " TiB"),
            "PiB" => unit(Size, KIBI * KIBI * KIBI * KIBI * KIBI, " PiB"),

            "B/s" => unit(Throughput, 1.0, " B/s"),
            "kB/s" | "KB/s" => unit(Throughput, 1e3, " kB/s"),
            "MB/s" => unit(Throughput, 1e6, " MB/s"),
            "GB/s" => unit(Throughput, 1e9, " GB/s"),
            "TB/s" => unit(Throughput, 1e12, " TB/s"),
            "KiB/s" => unit(Throughput, KIBI, " KiB/s"),
            "MiB/s" => unit(Throughput, KIBI * KIBI, " MiB/s"),
            "GiB/s" => unit(Throughput, KIBI * KIBI * KIBI, " GiB/s"),
            "TiB/s" => unit(Throughput, KIBI * KIBI * KIBI * KIBI, " TiB/s"),

            "b/s" | "bit/s" | "bps" => bit_rate(1.0, " b/s"),
            "kb/s" | "Kb/s" | "kbit/s" | "Kbit/s" | "kbps" | "Kbps" => bit_rate(1e3, " kb/s"),
            "Mb/s" | "Mbit/s" | "Mbps" => bit_rate(1e6, " Mb/s"),
            "Gb/s" | "Gbit/s" | "Gbps" => bit_rate(1e9, " Gb/s"),
            "Tb/s" | "Tbit/s" | "Tbps" => bit_rate(1e12, " Tb/s"),
            "Kib/s" => bit_rate(KIBI, " Kib/s"),
            "Mib/s" => bit_rate(KIBI * KIBI, " Mib/s"),
            "Gib/s" => bit_rate(KIBI * KIBI * KIBI, " Gib/s"),
            "Tib/s" => bit_rate(KIBI * KIBI * KIBI * KIBI, " Tib/s"),

            // Grafana's names for what is counted. Not any word will do, as `km/s` shows.
            "/s" | "c/s" | "evt/s" | "io/s" | "msg/s" | "ops/s" | "p/s" | "rd/s" | "rec/s"
            | "req/s" | "rows/s" | "wr/s" => unit(Rate, 1.0, "/s"),
            "c/m" | "evts/m" | "msgs/m" | "ops/m" | "rd/m" | "rec/m" | "req/m" | "rows/m"
            | "wr/m" => unit(Rate, 1.0 / 60.0, "/min"),
            "rps" | "qps" | "tps" | "RPS" | "QPS" | "TPS" => unit(Rate, 1.0, "/s"),
            "/min" | "req/min" | "ops/min" | "rpm" | "RPM" => unit(Rate, 1.0 / 60.0, "/min"),

            "%" | "percent" | "pct" => unit(Share, 0.01, "%"),

            "K" | "k" | "thousand" => unit(Number, 1e3, "K"),
            "M" | "Mil" | "million" => unit(Number, 1e6, "M"),
            "G" | "Bil" | "bn" | "billion" => unit(Number, 1e9, "G"),
            "Tri" | "trillion" => unit(Number, 1e12, "T"),

            "$" | "USD" => unit(Currency('$'), 1.0, " $"),
            "€" | "EUR" => unit(Currency('€'), 1.0, " €"),
            "£" | "GBP" => unit(Currency('£'), 1.0, " £"),
            "¥" | "JPY" => unit(Currency('¥'), 1.0, " ¥"),
            "₹" | "INR" => unit(Currency('₹'), 1.0, " ₹"),
            _ => return None,
        })
    }

    /// Reads the unit of something that must be a duration. Only there are `w` and `y` the week and
    /// the year of Prometheus, because in a name such as `pos_y` they mean something else.
    pub fn parse_time(word: &str) -> Option<Self> {
        match word {
            "w" | "week" | "weeks" => Some(Self::new(Dimension::Time, 7.0 * 86_400e9, " w")),
            "y" | "year" | "years" => Some(Self::new(Dimension::Time, 365.0 * 86_400e9, " y")),
            _ => Self::parse(word).filter(|unit| unit.dimension == Dimension::Time),
        }
    }

    /// The usual spelling, such as `ms`.
    pub fn symbol(&self) -> &'static str {
        self.suffix.trim_start()
    }
}

/// Reads a duration of one or more parts, such as `1.5s`, `500 ms` or `14m23s512ms`, and rounds it to
/// microseconds. `None` if a part is negative, or lacks its number or its unit.
pub(crate) fn parse_micros(text: &str) -> Option<i64> {
    // No unit of time begins with an `e`, so that letter belongs to an exponent.
    let starts_unit = |letter: char| letter.is_alphabetic() && !matches!(letter, 'e' | 'E');
    let mut rest = text.trim();
    let mut nanos = 0.0;
    loop {
        let (number, after_number) = rest.split_at(rest.find(starts_unit)?);
        rest = after_number.trim_start_matches(char::is_alphabetic);
        let unit = Unit::parse_time(after_number.strip_suffix(rest)?)?;
        let number = number.trim().parse::<f64>().ok().filter(|number| *number >= 0.0)?;
        nanos += number * unit.scale;
        if rest.is_empty() {
            break;
        }
    }
    let micros = (nanos / 1e3).round();
    #[expect(clippy::cast_possible_truncation, reason = "its range is checked")]
    (micros < i64::MAX as f64).then_some(micros as i64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn case_tells_minutes_from_millions_and_megabytes() {
        let read = |word| Unit::parse(word).map(|unit| (unit.dimension, unit.scale));
        assert_eq!(read("m"), Some((Dimension::Time, 6e10)));
        assert_eq!(read("M"), Some((Dimension::Number, 1e6)));
        assert_eq!(read("MB"), Some((Dimension::Size, 1e6)));
        assert_eq!(read("Mi"), Some((Dimension::Size, 1_048_576.0)));
        assert_eq!([read("w"), read("y"), read("")], [None; 3]);
    }

    #[test]
    fn the_parts_of_a_duration_are_added() {
        for (text, micros) in [
            ("1.5s", 1_500_000),
            ("500 ms", 500_000),
            ("1e3µs", 1_000),
            ("14m23s512ms", 863_512_000),
            ("1h 30m", 5_400_000_000),
            ("1y1w", 32_140_800_000_000),
        ] {
            assert_eq!(parse_micros(text), Some(micros), "{text}");
        }
    }

    #[test]
    fn other_text_is_no_duration() {
        for text in ["", "5", "ms", "1h30", "-5s", "1h-5m", "5M", "5MB", "1e99s", "inf s", "NaNs"] {
            assert_eq!(parse_micros(text), None, "{text}");
        }
    }
}
