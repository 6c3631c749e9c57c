//! Reads numbers as dashboards and spreadsheets format them, such as `14,300`, `3,2 s` or `1h 5m`.
//!
//! A cell is an optional sign, an optional currency, and digits with an optional multiple and unit. A
//! duration may go on with further parts in smaller units. The caller says which mark is the decimal one.
//!
//! For example, with a decimal comma, `1.234,5 ms` is the number `1234.5` in `ms`. `1h 5m` is added up
//! in its last unit, to `65` in `min`. Numbers stay text, so that plain ones keep all their digits.

use evidence::values::statistics::to_number;
use evidence::values::units::{self, Dimension};

/// Longer text is no number, which spares reading it.
const MAX_BYTES: usize = 40;
/// Besides a comma or a point, these may separate thousands.
const GROUP_MARKS: [char; 7] = [' ', '\u{a0}', '\u{2009}', '\u{202f}', '\'', '’', '_'];
const CURRENCIES: [char; 5] = ['$', '€', '£', '¥', '₹'];

/// A unit of [`evidence::values::units`], as a column shows it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Unit {
    pub dimension: Dimension,
    pub symbol: &'static str,
    pub scale: f64,
}

impl Unit {
    pub const NONE: Self = Self { dimension: Dimension::Number, symbol: "", scale: 1.0 };

    pub fn parse(word: &str) -> Option<Self> {
        Some(Self::label(units::Unit::parse(word)?, word))
    }

    /// Also reads weeks and years, which in a name such as `day_of_week` are no units.
    pub fn parse_after_number(word: &str) -> Option<Self> {
        Self::parse(word).or_else(|| Some(Self::label(units::Unit::parse_time(word)?, word)))
    }

    fn label(unit: units::Unit, word: &str) -> Self {
        // A column of `m` alone may hold thousandths of a core, so it is not relabelled as minutes.
        let symbol = if word == "m" { "m" } else { unit.symbol() };
        Self { dimension: unit.dimension, symbol, scale: unit.scale }
    }

    /// False for a plain number, and for a multiple such as `K`.
    pub(crate) fn has_dimension(&self) -> bool {
        self.dimension != Dimension::Number
    }

    /// The unit at the end of a column's name, as in `p99_ms` or `Size (MiB)`.
    pub(crate) fn of_name(name: &str) -> Option<Self> {
        let bare = name.trim_end_matches([')', ']']);
        let (_, last) = bare.rsplit_once(['_', ' ', '(', '[', '.', ','])?;
        // Without brackets, `min` usually means a minimum.
        let is_clear = bare.len() < name.len() || !matches!(last, "min" | "m" | "h" | "d");
        Self::parse(last).filter(|unit| is_clear && unit.has_dimension())
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Quantity {
    /// In the notation of SQL.
    pub number: String,
    /// Such as 1,000 for the `K` of `1.5K ops/s`.
    pub multiple: f64,
    pub unit: Unit,
}

impl Quantity {
    fn new(number: String, unit: Unit) -> Self {
        Self { number, multiple: 1.0, unit }
    }

    /// `decimal` is the decimal mark: a point or a comma.
    pub fn parse(text: &str, decimal: char) -> Option<Self> {
        if text.len() > MAX_BYTES {
            return None;
        }
        // Accountants put a negative amount in parentheses, or the sign after it.
        let negative = (text.strip_prefix(['-', '\u{2212}']))
            .or_else(|| text.strip_suffix('-'))
            .or_else(|| text.strip_prefix('(')?.strip_suffix(')'));
        let text = negative.or(text.strip_prefix('+')).unwrap_or(text);
        let amount = text.trim_start_matches(CURRENCIES);
        let (mut quantity, mut rest) = Self::split(amount.trim_start(), decimal)?;
        if amount.len() < text.len() {
            let currency = Unit::parse(text.strip_suffix(amount)?)?;
            quantity = Self::new(quantity.convert(Unit::NONE)?, currency);
        }
        while !rest.is_empty() {
            let (part, after) = Self::split(rest, decimal)?;
            if part.unit.dimension != Dimension::Time || part.unit.scale >= quantity.unit.scale {
                return None;
            }
            let larger: f64 = quantity.convert(part.unit)?.parse().ok()?;
            let smaller: f64 = part.convert(part.unit)?.parse().ok()?;
            // After hours, an `m` can only be minutes.
            let unit = if part.unit.symbol == "m" { Unit::parse("min")? } else { part.unit };
            quantity = Self::new((larger + smaller).to_string(), unit);
            rest = after;
        }
        if negative.is_some() {
            quantity.number.insert(0, '-');
        }
        Some(quantity)
    }

    /// Reads one number with its unit, and returns the remaining text.
    fn split(text: &str, decimal: char) -> Option<(Self, &str)> {
        let is_numeral =
            |letter: char| matches!(letter, '0'..='9' | '.' | ',') || GROUP_MARKS.contains(&letter);
        let (digits, rest) = text.split_at(text.len() - text.trim_start_matches(is_numeral).len());
        let mut number = read_digits(digits.trim_end(), decimal)?;
        if let Some(exponent) =
            rest.strip_prefix(['e', 'E']).filter(|signed| signed.starts_with(['+', '-']))
        {
            number = format!("{number}e{:+}", exponent.parse::<i8>().ok()?);
            return Some((Self::new(number, Unit::NONE), ""));
        }
        let (word, rest) =
            rest.split_at(rest.find(|letter: char| letter.is_ascii_digit()).unwrap_or(rest.len()));
        Some((Self::new(number, Unit::NONE).with_suffix(word.trim_end())?, rest))
    }

    /// Reads what follows the digits: nothing, `ms`, `K`, `K ops/s` or `kp/s`.
    fn with_suffix(self, suffix: &str) -> Option<Self> {
        if suffix.is_empty() {
            return Some(self);
        }
        match Unit::parse_after_number(suffix) {
            Some(unit) if unit.has_dimension() => return Some(Self { unit, ..self }),
            Some(multiple) => return Some(Self { multiple: multiple.scale, ..self }),
            None => {}
        }
        let spaced = suffix.split_once(char::is_whitespace);
        let (multiple, unit) = spaced.or_else(|| suffix.split_at_checked(1))?;
        // Only rates take a multiple without a space, because `Ms` and `Bs` are no durations.
        let unit = Unit::parse(unit).filter(|unit| {
            if spaced.is_some() { unit.has_dimension() } else { unit.dimension == Dimension::Rate }
        })?;
        let multiple = match multiple {
            // Before a unit, Grafana writes these for a billion and a trillion.
            "B" => 1e9,
            "T" => 1e12,
            _ => Unit::parse(multiple).filter(|multiple| !multiple.has_dimension())?.scale,
        };
        Some(Self { multiple, unit, ..self })
    }

    /// The number in another unit; `None` if that has another dimension.
    pub fn convert(&self, unit: Unit) -> Option<String> {
        let value = self.number.parse::<f64>().ok()?;
        if self.unit == unit && self.multiple == 1.0 || value == 0.0 {
            return Some(self.number.clone());
        }
        if self.unit.dimension != unit.dimension {
            return None;
        }
        Some(to_number(value * self.multiple * self.unit.scale / unit.scale)?.text().to_owned())
    }
}

/// Removes the marks between groups, and makes the decimal mark a point. `None` for an IP address, for
/// groups of the wrong length, and for leading zeros, which mark an ID.
fn read_digits(text: &str, decimal: char) -> Option<String> {
    let is_digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    let (whole, fraction) = text.split_once(decimal).unwrap_or((text, ""));
    let mark = whole.chars().find(|letter| !letter.is_ascii_digit());
    let groups: Vec<&str> = whole.split(|letter| Some(letter) == mark).collect();
    let is_address = mark == Some('.')
        && groups.len() == 4
        && groups.iter().all(|group| group.parse::<u8>().is_ok());
    let is_grouped = match groups.as_slice() {
        [""] => !fraction.is_empty(),
        [only] => *only == "0" || !only.starts_with('0'),
        // India has groups of two before the last.
        [first, middle @ .., last] => {
            (1..=3).contains(&first.len())
                && !first.starts_with('0')
                && middle
                    .iter()
                    .all(|group| group.len() == 3 || group.len() == 2 && mark == Some(','))
                && last.len() == 3
        }
        [] => false,
    };
    if !is_grouped || is_address || !groups.iter().copied().chain([fraction]).all(is_digits) {
        return None;
    }
    let point = if fraction.is_empty() { "" } else { "." };
    Some(format!("{}{point}{fraction}", groups.concat()))
}

/// Whether a person would take the text for a number, even if it cannot be read as one.
pub(super) fn looks_like_quantity(text: &str) -> bool {
    let text = text.trim_start_matches(['<', '>', '=', '~', '≈', '≤', '≥', '\'', ' ']);
    let is_numeral = |letter: char| {
        matches!(letter, '0'..='9' | '.' | ',' | '-') || GROUP_MARKS.contains(&letter)
    };
    // Such as `12 requests`, but not `502 Bad Gateway` or `5xx`.
    let word = text.trim_start_matches(is_numeral);
    let is_counted = text.starts_with(|first: char| first.is_ascii_digit())
        && text.strip_suffix(word).is_some_and(|digits| digits.ends_with(char::is_whitespace))
        && !word.contains(' ');
    let has_foreign_digits = text
        .starts_with(|first: char| first.is_numeric() && !first.is_ascii())
        && !text.contains(char::is_alphabetic);
    is_counted
        || has_foreign_digits
        || text.parse::<f64>().is_ok() && text.contains(|letter: char| letter.is_ascii_digit())
        || ['.', ','].iter().any(|decimal| Quantity::parse(text, *decimal).is_some())
}
