//! Units of measurement, as written after a number or in the name of a field.
//!
//! Spellings and factors come from [`evidence::values::units`]. This module adds what checking needs: counts,
//! ratios and multiples, and the unit that a name implies.
//!
//! For example, `waitMillis` is split into `wait` and `millis`, and its last unit is taken. Its values
//! are multiplied by 0.001 / 1 to compare them with a sentence that says `2.3 s`.

use super::words::split_camel_case;
use evidence::values::units::{self, NANOS_PER_SEC};

/// The last word of a name whose numbers measure nothing.
const IDENTIFIERS: [&str; 43] = [
    "#",
    "account",
    "at",
    "broker",
    "build",
    "code",
    "column",
    "date",
    "entry",
    "epoch",
    "errno",
    "flags",
    "generation",
    "gid",
    "id",
    "key",
    "level",
    "line",
    "lineno",
    "new",
    "nid",
    "no",
    "old",
    "order",
    "partition",
    "pid",
    "port",
    "ppid",
    "release",
    "revision",
    "seq",
    "sequence",
    "shard",
    "signal",
    "status",
    "tenant",
    "tid",
    "timestamp",
    "ts",
    "uid",
    "user",
    "version",
    "year",
];
/// Factors that differ by less are the same, apart from rounding.
const FACTOR_TOLERANCE: f64 = 1e-9;
/// A number after a file's name is a line.
const SOURCE_EXTENSIONS: [&str; 13] =
    [".c", ".cc", ".cpp", ".cs", ".go", ".java", ".js", ".kt", ".mjs", ".php", ".py", ".rb", ".rs"];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Dimension {
    /// No unit is stated.
    Plain,
    /// A number of things, according to its source.
    Count,
    Time,
    /// Bytes, or bytes per second.
    Size,
    /// Events per unit of time.
    Rate,
    Percentage,
    /// A multiple, as in `12x`.
    Factor,
}

impl Dimension {
    /// Whether a name that states no unit suggests this dimension.
    pub fn is_suggested_by(self, name: &str) -> bool {
        let hints: &[&str] = match self {
            Self::Time => &[
                "delay", "duration", "elapsed", "interval", "latency", "pause", "rtt", "second",
                "time", "took", "ttl", "wait",
            ],
            Self::Size => &["byte", "heap", "length", "mem", "rss", "size"],
            Self::Rate => &["per", "rate", "throughput"],
            Self::Percentage => &["busy", "idle", "percent", "rate", "share", "usage", "util"],
            Self::Factor => &["factor", "multiple", "times"],
            Self::Plain | Self::Count => &[],
        };
        let name = name.to_lowercase();
        hints.iter().any(|hint| name.contains(hint))
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Unit {
    pub dimension: Dimension,
    /// In seconds, bytes, events per second or wholes.
    pub scale: f64,
    /// Includes the space that separates it from a number.
    pub symbol: &'static str,
}

impl Unit {
    pub const PLAIN: Self = Self::new(Dimension::Plain, 1.0, "");
    pub const COUNT: Self = Self::new(Dimension::Count, 1.0, "");
    pub const MILLICORE: Self = Self::new(Dimension::Count, 1e-3, " millicores");
    /// A quotient, which may be a share or a multiple.
    pub const RATIO: Self = Self::new(Dimension::Percentage, 1.0, "");
    pub const SECOND: Self = Self::new(Dimension::Time, 1.0, " s");
    pub const BYTE: Self = Self::new(Dimension::Size, 1.0, " B");
    pub(crate) const PER_SECOND: Self = Self::new(Dimension::Rate, 1.0, "/s");
    pub const PERCENT: Self = Self::new(Dimension::Percentage, 0.01, "%");
    /// A difference between percentages.
    pub const POINT: Self = Self::new(Dimension::Percentage, 0.01, " percentage points");
    pub const FACTOR: Self = Self::new(Dimension::Factor, 1.0, "×");

    const fn new(dimension: Dimension, scale: f64, symbol: &'static str) -> Self {
        Self { dimension, scale, symbol }
    }

    /// Reads the word after a number: a unit of [`evidence::values::units`], or a word that compares values.
    pub fn parse(word: &str) -> Option<Self> {
        match word {
            "pp" => return Some(Self::POINT),
            "times" | "fold" => return Some(Self::FACTOR),
            _ => {}
        }
        let units::Unit { dimension, scale, suffix, .. } = units::Unit::parse(word)?;
        Some(match dimension {
            units::Dimension::Time => Self::new(Dimension::Time, scale / NANOS_PER_SEC, suffix),
            units::Dimension::Size => Self::new(Dimension::Size, scale, suffix),
            units::Dimension::Rate => Self::new(Dimension::Rate, scale, suffix),
            units::Dimension::Share => Self::new(Dimension::Percentage, scale, suffix),
            // A multiple belongs to the number, `MB/s` is read as its two words, and money is plain.
            _ => return None,
        })
    }

    /// Reads a unit such as `Mb/s` or `kbps`. Like any throughput, it is compared as a size.
    pub(crate) fn parse_bit_rate(text: &str) -> Option<Self> {
        let units::Unit { scale, suffix, .. } = units::Unit::parse(text)?;
        Some(Self::new(Dimension::Size, scale, suffix)).filter(|unit| unit.is_bit_rate())
    }

    pub fn is_bit_rate(self) -> bool {
        self.symbol.ends_with("b/s")
    }

    /// The rate of one event in this unit of time.
    pub fn per(self) -> Option<Self> {
        let symbol = match self.symbol {
            " s" => "/s",
            " min" => "/min",
            " h" => "/h",
            " d" => "/d",
            _ => return None,
        };
        Some(Self::new(Dimension::Rate, 1.0 / self.scale, symbol))
    }

    /// Infers the unit from a name such as `total_ms`, `waitMillis`, `Errors (%)` or `req/s`.
    pub fn of_name(name: &str) -> Self {
        // Only its case tells `Mb/s` from `MB/s`, and the words below lose that.
        let bracketed = name.strip_suffix(')').and_then(|bare| bare.rsplit('(').next());
        if let Some(unit) = bracketed.and_then(Self::parse_bit_rate) {
            return unit;
        }
        let words = split_name(name);
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let is_in_brackets = name.ends_with([')', ']']) && !name.contains('_');
        match words.as_slice() {
            [.., "cpu" | "cores", "m"] => return Self::MILLICORE,
            ["count", ..] | [.., "count"] => return Self::COUNT,
            // Metricbeat's `.pct` and Kafka's `IdlePercent` are fractions.
            [.., "pct"] if name.ends_with(".pct") => return Self::RATIO,
            [.., "idle", "percent"] => return Self::PLAIN,
            [.., amount, "per" | "/", time] => {
                return match Self::parse(amount) {
                    None => Self::parse(time).and_then(Self::per).unwrap_or(Self::PLAIN),
                    Some(size) if size.dimension == Dimension::Size => size,
                    Some(_) => Self::PLAIN,
                };
            }
            // An expression, as in an unnamed column of a calculation, may change the scale.
            _ if words.contains(&"/") || words.contains(&"*") => return Self::PLAIN,
            // These are units only at the end, and `min` outside brackets is a minimum.
            [_, .., last @ ("s" | "h")] => return Self::parse(last).unwrap_or(Self::PLAIN),
            [_, .., "min"] if is_in_brackets => return Self::parse("min").unwrap_or(Self::PLAIN),
            _ => {}
        }
        // In a path such as `duration_ns > 95.0`, the last word that says anything decides.
        let decide = |word: &&str| match *word {
            "rate" | "variance" => Some(Self::PLAIN),
            "%" | "pct" | "percent" | "percentage" => Some(Self::PERCENT),
            "ratio" | "fraction" => Some(Self::RATIO),
            // In a name, these more often mean something else, as in `min_latency` and `hour_of_day`.
            "s" | "m" | "min" | "h" | "d" | "second" | "minute" | "hour" | "day" | "pp"
            | "times" | "fold" => None,
            _ if word.ends_with("timems") => Self::parse("ms"),
            _ => Self::parse(word),
        };
        words.iter().rev().find_map(decide).unwrap_or(Self::PLAIN)
    }

    /// Reads the unit of a result's headline.
    pub fn of_headline(unit: &str) -> Self {
        match unit {
            "per second" => Self::PER_SECOND,
            "ratio" => Self::RATIO,
            "bytes per second" => Self { symbol: " B/s", ..Self::BYTE },
            _ => Self::parse(unit).unwrap_or(Self::PLAIN),
        }
    }

    /// What to multiply a value in this unit by, to get it in `other`.
    pub fn factor_to(self, other: Self) -> Option<f64> {
        if self.dimension == other.dimension { Some(self.scale / other.scale) } else { None }
    }

    /// The unit of values that were multiplied by `factor`: MiB for bytes times 1/1,048,576.
    pub fn rescale(self, factor: f64) -> Option<Self> {
        let names = [
            "ns", "us", "ms", "s", "min", "h", "d", "B", "kB", "MB", "GB", "TB", "KiB", "MiB",
            "GiB", "TiB",
        ];
        let units = names.into_iter().filter_map(Self::parse);
        let mut units = units.flat_map(|unit| [Some(unit), unit.per()]).flatten();
        units.find(|unit| {
            self.factor_to(*unit).is_some_and(|own| (own / factor - 1.0).abs() < FACTOR_TOLERANCE)
        })
    }

    /// The unit that people often mean by a decimal one, such as MiB by MB.
    pub fn to_binary(self) -> Option<Self> {
        Self::parse(match self.symbol {
            " kB" => "KiB",
            " MB" => "MiB",
            " GB" => "GiB",
            " TB" => "TiB",
            _ => return None,
        })
    }
}

/// Whether a field holds IDs, codes, line numbers or points in time.
pub fn is_identifier(name: &str) -> bool {
    let words = split_name(name);
    // As in `requests by status` and `per line`.
    let is_grouped =
        matches!(words.as_slice(), [.., word, _] if ["by", "of", "per"].contains(&word.as_str()));
    (!is_grouped && words.last().is_some_and(|last| IDENTIFIERS.contains(&last.as_str())))
        || SOURCE_EXTENSIONS.iter().any(|extension| name.ends_with(extension))
}

/// In lower case. Signs that affect the unit count as words.
fn split_name(name: &str) -> Vec<String> {
    let is_sign = |letter: char| "%/*#".contains(letter);
    let mut words = Vec::new();
    for part in name.split_inclusive(|letter: char| !letter.is_alphabetic()) {
        let word = part.trim_end_matches(|letter: char| !letter.is_alphabetic());
        // `MiB` and `kB` are single words.
        match Unit::parse(word) {
            Some(_) if word.len() > 1 => words.push(word.to_lowercase()),
            _ => words.extend(split_camel_case(word).map(str::to_lowercase)),
        }
        words.extend(part.chars().last().filter(|last| is_sign(*last)).map(String::from));
    }
    words
}
