//! Reads numbers as dashboards and spreadsheets format them, such as `14,300`, `3,2 s` or `1h 5m`.

use evidence::statistics::to_number;
use evidence::telemetry::Measure;

const MAX_BYTES: usize = 40;
/// Besides a comma or a point, these may separate thousands.
const GROUP_MARKS: [char; 7] = [' ', '\u{a0}', '\u{2009}', '\u{202f}', '\'', '’', '_'];
const CURRENCIES: [char; 5] = ['$', '€', '£', '¥', '₹'];
const TIME: &str = "time";
/// Besides the [`Measure`]s. Each dimension has its spellings, of which the first is shown, and their scale.
const UNITS: [(&str, &[(&str, f64)]); 10] = [
    // On its own, it may mean thousandths of a core.
    (TIME, &[("m", 60e9)]),
    (
        "throughput",
        &[
            ("B/s", 1.0),
            ("kB/s KB/s", 1e3),
            ("MB/s", 1e6),
            ("GB/s", 1e9),
            ("KiB/s", 1_024.0),
            ("MiB/s", 1_048_576.0),
            ("GiB/s", 1_073_741_824.0),
        ],
    ),
    ("rate", &[("/s req/s ops/s msg/s rps qps tps", 60.0), ("/min req/min ops/min rpm", 1.0)]),
    ("share", &[("% percent pct", 1.0)]),
    ("dollars", &[("$ USD", 1.0)]),
    ("euros", &[("€ EUR", 1.0)]),
    ("pounds", &[("£ GBP", 1.0)]),
    ("yen", &[("¥ JPY", 1.0)]),
    ("rupees", &[("₹ INR", 1.0)]),
    ("", &[("K k", 1e3), ("M Mil", 1e6), ("G Bil", 1e9)]),
];

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Unit {
    /// Empty for a plain number, and for a multiple such as `K`.
    pub dimension: &'static str,
    pub symbol: &'static str,
    pub scale: f64,
}

impl Unit {
    pub const NONE: Self = Self { dimension: "", symbol: "", scale: 1.0 };

    pub fn parse(word: &str) -> Option<Self> {
        let own = UNITS.iter().find_map(|&(dimension, units)| {
            let (names, scale) = units.iter().find(|it| it.0.split(' ').any(|it| it == word))?;
            Some(Self { dimension, symbol: names.split(' ').next()?, scale: *scale })
        });
        own.or_else(|| {
            let Measure { is_time, scale, symbol, .. } = Measure::parse(word)?;
            let dimension = if is_time { TIME } else { "size" };
            Some(Self { dimension, symbol: symbol.trim_start(), scale })
        })
    }

    /// The unit at the end of a column's name, as in `p99_ms` or `Size (MiB)`.
    pub fn of_name(name: &str) -> Option<Self> {
        let bare = name.trim_end_matches([')', ']']);
        let (_, last) = bare.rsplit_once(['_', ' ', '(', '[', '.', ','])?;
        // Without brackets, `min` usually means a minimum.
        let is_clear = bare.len() < name.len() || !matches!(last, "min" | "m" | "h" | "d");
        Self::parse(last).filter(|unit| is_clear && !unit.dimension.is_empty())
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Quantity {
    /// In the notation of SQL.
    pub number: String,
    pub unit: Unit,
}

impl Quantity {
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
            quantity = Self { number: quantity.convert(Unit::NONE)?, unit: currency };
        }
        while !rest.is_empty() {
            let (part, after) = Self::split(rest, decimal)?;
            if part.unit.dimension != TIME || part.unit.scale >= quantity.unit.scale {
                return None;
            }
            let [larger, smaller] = [&quantity, &part].map(|it| it.convert(part.unit));
            let sum = larger?.parse::<f64>().ok()? + smaller?.parse::<f64>().ok()?;
            (quantity, rest) = (Self { number: sum.to_string(), unit: part.unit }, after);
        }
        if negative.is_some() {
            quantity.number.insert(0, '-');
        }
        Some(quantity)
    }

    /// Reads one number with its unit, and returns the remaining text.
    fn split(text: &str, decimal: char) -> Option<(Self, &str)> {
        let is_numeral =
            |it: char| matches!(it, '0'..='9' | '.' | ',') || GROUP_MARKS.contains(&it);
        let (digits, rest) = text.split_at(text.len() - text.trim_start_matches(is_numeral).len());
        let mut number = read_digits(digits.trim_end(), decimal)?;
        if let Some(exponent) =
            rest.strip_prefix(['e', 'E']).filter(|it| it.starts_with(['+', '-']))
        {
            number = format!("{number}e{:+}", exponent.parse::<i8>().ok()?);
            return Some((Self { number, unit: Unit::NONE }, ""));
        }
        let (word, rest) =
            rest.split_at(rest.find(|it: char| it.is_ascii_digit()).unwrap_or(rest.len()));
        let unit = if word.is_empty() { Unit::NONE } else { Unit::parse(word.trim_end())? };
        Some((Self { number, unit }, rest))
    }

    /// The number in another unit; `None` if that has another dimension.
    pub fn convert(&self, unit: Unit) -> Option<String> {
        let value = self.number.parse::<f64>().ok()?;
        if self.unit == unit || value == 0.0 {
            return Some(self.number.clone());
        }
        let converted = to_number(value * self.unit.scale / unit.scale)?;
        (self.unit.dimension == unit.dimension).then(|| converted.text().to_owned())
    }
}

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
    let is_valid = is_grouped && !is_address && groups.iter().all(|it| is_digits(it));
    let point = if fraction.is_empty() { "" } else { "." };
    (is_valid && is_digits(fraction)).then(|| format!("{}{point}{fraction}", groups.concat()))
}

/// Whether a person would take the text for a number, even if it cannot be read as one.
pub(super) fn looks_like_quantity(text: &str) -> bool {
    let text = text.trim_start_matches(['<', '>', '=', '~', '≈', '≤', '≥', '\'', ' ']);
    let is_numeral =
        |it: char| matches!(it, '0'..='9' | '.' | ',' | '-') || GROUP_MARKS.contains(&it);
    // Such as `12 requests`, but not `502 Bad Gateway` or `5xx`.
    let word = text.trim_start_matches(is_numeral);
    let is_counted = text.starts_with(|first: char| first.is_ascii_digit())
        && text.strip_suffix(word).is_some_and(|it| it.ends_with(char::is_whitespace))
        && !word.contains(' ');
    is_counted
        || text.parse::<f64>().is_ok() && text.contains(|it: char| it.is_ascii_digit())
        || ['.', ','].iter().any(|decimal| Quantity::parse(text, *decimal).is_some())
}
