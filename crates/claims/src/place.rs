//! Tells measurements from names, dates and status codes by the words around them, and how much
//! rounding a measurement allows for.
//!
//! For example, in `On 3 May, brokers 1 and 2 returned 503 after about 700 ms`, only 700 ms is a
//! measurement. Because of `about`, it stands for anything within 50 ms.

use super::tokens::{Quantity, starts_with_digit};
use super::unit::{Dimension, Unit};
use evidence::time::is_month_name;

/// How far the context of a number reaches within its sentence, in bytes.
const CONTEXT_BYTES: usize = 120;

/// Four digits in this range may be a year.
const YEARS: std::ops::Range<f64> = 1990.0..2100.0;
/// How many words before a year its month may stand. A separator counts as an empty word.
const MAX_MONTH_DISTANCE: usize = 6;
/// People group the digits of a longer amount, so one without separators may be an ID.
const MAX_UNGROUPED_DIGITS: usize = 6;
/// Caps the tolerance of an approximate number at a tenth of its value. `about 100` then allows
/// ±10, instead of the ±50 that its zeros would imply.
const MAX_APPROXIMATION_PARTS: f64 = 10.0;
/// People quote a smaller count exactly, so its trailing zeros are not rounding.
const MIN_ROUNDED_COUNT: f64 = 1_000.0;
/// Without a word such as `about`, this many digits are significant even if they are zeros.
const MIN_SIGNIFICANT_DIGITS: i32 = 2;

/// A bare number after one of these is a name.
const NUMBERED_NOUNS: [&str; 44] = [
    "account",
    "attempt",
    "broker",
    "build",
    "code",
    "commit",
    "controller",
    "copyright",
    "epoch",
    "errno",
    "generation",
    "host",
    "http",
    "id",
    "instance",
    "issue",
    "job",
    "leader",
    "line",
    "node",
    "order",
    "partition",
    "pass",
    "pid",
    "pod",
    "port",
    "pr",
    "rack",
    "release",
    "replica",
    "revision",
    "section",
    "sev",
    "severity",
    "shard",
    "signal",
    "status",
    "step",
    "tenant",
    "thread",
    "ticket",
    "user",
    "version",
    "worker",
];
const STATUS_CODES: [u16; 31] = [
    200, 201, 202, 204, 206, 301, 302, 303, 304, 307, 308, 400, 401, 402, 403, 404, 405, 408, 409,
    410, 412, 413, 415, 422, 429, 499, 500, 501, 502, 503, 504,
];
/// These follow a status code, although they are plurals.
const STATUS_NOUNS: [&str; 6] = ["codes", "errors", "replies", "responses", "status", "statuses"];
/// After these, the trailing zeros of a number are not significant.
const APPROXIMATIONS: [&str; 12] = [
    "about",
    "above",
    "almost",
    "approximately",
    "around",
    "below",
    "nearly",
    "over",
    "roughly",
    "some",
    "than",
    "under",
];
/// After these, a number is an amount.
const AMOUNT_WORDS: [&str; 12] =
    ["all", "at", "by", "exactly", "from", "least", "most", "of", "only", "peak", "reached", "to"];

/// Removes numbers that identify something, including the later ones in `brokers 1, 2 and 3`.
pub(crate) fn remove_names(sentence: &str, quantities: &mut Vec<Quantity>) {
    let mut previous: Option<NamingNumber> = None;
    quantities.retain(|quantity| {
        let place = Place::of(sentence, quantity);
        let continued = previous.take().filter(|name| name.is_continued_by(sentence, quantity));
        let is_name = place.is_bare() && (continued.is_some() || place.is_name());
        if is_name {
            let is_in_list = match continued {
                Some(name) => name.is_in_list,
                None => place.word_before().ends_with('s'),
            };
            previous = Some(NamingNumber { end: quantity.end, is_in_list });
        }
        !is_name && !place.is_syntax()
    });
}

/// A number that identifies something.
struct NamingNumber {
    end: usize,
    /// Whether its noun is a plural, so that more names may follow.
    is_in_list: bool,
}

impl NamingNumber {
    fn is_continued_by(&self, sentence: &str, next: &Quantity) -> bool {
        let gap = sentence.get(self.end..next.start).unwrap_or_default().trim();
        matches!(gap, "-" | "–") || (self.is_in_list && matches!(gap, "," | "and" | "or" | "to"))
    }
}

/// A number and the parts of its sentence around it.
pub struct Place<'a> {
    quantity: &'a Quantity,
    pub text: &'a str,
    before: &'a str,
    after: &'a str,
}

impl<'a> Place<'a> {
    pub fn of(sentence: &'a str, quantity: &'a Quantity) -> Self {
        let start = sentence.floor_char_boundary(quantity.start.saturating_sub(CONTEXT_BYTES));
        let end = sentence.floor_char_boundary(quantity.end + CONTEXT_BYTES);
        let [before, text, after] =
            [start..quantity.start, quantity.start..quantity.end, quantity.end..end]
                .map(|range| sentence.get(range).unwrap_or_default());
        Self { quantity, text, before, after }
    }

    /// Whether the number has no unit.
    pub fn is_bare(&self) -> bool {
        self.quantity.unit == Unit::PLAIN
    }

    /// The words before it, nearest first. Empty after punctuation.
    fn words_before(&self) -> impl Iterator<Item = &'a str> + use<'a> {
        self.before.trim_end_matches([' ', '=', '"']).rsplit(|letter: char| !letter.is_alphabetic())
    }

    fn word_before(&self) -> &'a str {
        self.words_before().next().unwrap_or_default()
    }

    fn word_after(&self) -> &'a str {
        let after = self.after.strip_prefix(' ').unwrap_or_default();
        after.split(|letter: char| !letter.is_alphabetic()).next().unwrap_or_default()
    }

    fn follows(&self, words: &[&str]) -> bool {
        let before = self.word_before();
        words.iter().any(|word| word.eq_ignore_ascii_case(before))
    }

    fn is_approximate(&self) -> bool {
        let before = self.before.trim_end();
        ["~", "≈", "approx.", "ca.", "close to", "upwards of"]
            .iter()
            .any(|mark| before.ends_with(mark))
            || self.after.starts_with('+')
            || self.follows(&APPROXIMATIONS)
    }

    /// Whether the number is part of a notation, as in `index.js:45`, `1:1`, `1/3rd`,
    /// `rate(x[5m])`, `le="0.5"`, or the number of a list item.
    fn is_syntax(&self) -> bool {
        let is_location = (self.before.strip_suffix(':'))
            .is_some_and(|before| before.ends_with(char::is_alphanumeric));
        let has_location = self.after.strip_prefix(':').is_some_and(starts_with_digit);
        let is_range = self.before.ends_with('[') && self.after.starts_with([']', ':']);
        let is_label = self.before.ends_with("=\"") || self.before.ends_with("=~\"");
        let denominator = self.after.strip_prefix('/').filter(|rest| starts_with_digit(rest));
        let ending =
            denominator.and_then(|rest| rest.trim_start_matches(char::is_numeric).get(..2));
        let is_fraction = matches!(ending, Some("rd" | "th"));
        is_fraction || is_location || has_location || is_range || is_label || self.is_enumerator()
    }

    /// Whether it numbers an item of a list: `12. Restart` at the start, or `(1) restart` anywhere.
    fn is_enumerator(&self) -> bool {
        let is_closed = self.after.starts_with(") ");
        let is_leading =
            self.before.trim().is_empty() && (is_closed || self.after.starts_with(". "));
        // A list within a sentence is short, whereas `errors (120) rose` has a count.
        let is_inline = is_closed
            && matches!(self.text.as_bytes(), [b'1'..=b'9'])
            && (self.before.ends_with('(') || !self.before.contains('('));
        self.is_bare() && (is_leading || is_inline)
    }

    /// Whether it identifies something, as in `broker 3`, `007` and a date. `per broker 45` is an
    /// amount.
    pub fn is_name(&self) -> bool {
        let noun = self.word_before().to_lowercase();
        // `brokers 1 and 2` are names, whereas `threads 12` is a count.
        let starts_list = ["-", "–", ", ", " and ", " to "]
            .iter()
            .any(|gap| self.after.strip_prefix(gap).is_some_and(starts_with_digit));
        let singular = if starts_list { noun.strip_suffix('s') } else { None };
        let is_numbered =
            NUMBERED_NOUNS.iter().any(|known| *known == noun || Some(*known) == singular);
        let is_distributed =
            || matches!(self.words_before().nth(1), Some("per" | "each" | "every"));
        let is_padded = matches!(self.text.as_bytes(), [b'0', b'0'..=b'9', ..]);
        (is_numbered && !is_distributed()) || is_padded || self.is_date()
    }

    fn is_date(&self) -> bool {
        let is_month = |word: &str| word.starts_with(char::is_uppercase) && is_month_name(word);
        let is_year = self.text.len() == 4
            && YEARS.contains(&self.quantity.magnitude)
            && (self.follows(&["in", "since"])
                || self.words_before().take(MAX_MONTH_DISTANCE).any(is_month));
        // As in `26/Dec/2026` and `26-Dec-26`.
        let joined = self.after.strip_prefix(['/', '-']).and_then(|after| after.get(..3));
        // As in `3 to 7 May` and `3-7 May`.
        let mut following =
            self.after.split([' ', '-', '–']).filter(|word| !matches!(*word, "" | "to" | "and"));
        let starts_range = following.next().is_some_and(|day| day.parse::<u8>().is_ok())
            && following
                .next()
                .is_some_and(|word| is_month(word.trim_end_matches(['.', ',', ')'])));
        is_year
            || joined.is_some_and(is_month)
            || starts_range
            || is_month(self.word_before())
            || is_month(self.word_after())
            || matches!(self.word_after(), "am" | "pm" | "AM" | "PM" | "UTC")
    }

    /// Distinguishes `returned 500` and `the 504s` from `500 of 619` and `500 orders`.
    pub fn is_status(&self) -> bool {
        let plural = self.text.strip_suffix('s');
        let code = plural.unwrap_or(self.text).parse();
        if !code.is_ok_and(|code: u16| STATUS_CODES.contains(&code)) {
            return false;
        }
        let noun = self.word_after();
        let is_amount = self.follows(&["counted", "had", "saw"]);
        if plural.is_some() || (STATUS_NOUNS.contains(&noun) && !is_amount) {
            return true;
        }
        let is_counted = matches!(noun, "of" | "out") || (noun.len() > 3 && noun.ends_with('s'));
        self.is_bare() && !is_counted && !self.is_approximate() && !self.follows(&AMOUNT_WORDS)
    }

    /// The status after the quoted request of an access log, or the process in `sshd[412]:`.
    pub fn is_log_syntax(&self) -> bool {
        (self.before.ends_with("\" ") && self.is_status())
            || (self.before.ends_with('[') && self.after.starts_with("]:"))
    }

    /// Whether the number may be a version or an ID, as in `Kafka 3.9`, `JDK 17`, `upgraded to 2.7`
    /// or `order 48213377`.
    pub(crate) fn may_be_name(&self) -> bool {
        let word = self.word_before();
        let has_point = self.text.contains('.');
        let is_product = word.starts_with(char::is_uppercase)
            && (has_point || !word.contains(char::is_lowercase))
            && !self.follows(&AMOUNT_WORDS)
            && !self.is_approximate();
        // The first letters are left out, so that both cases match.
        let is_upgrade = has_point
            && ["pgrad", "owngrad", "ersion", "olled back"]
                .iter()
                .any(|stem| self.before.contains(stem));
        let is_long = self.text.len() > MAX_UNGROUPED_DIGITS
            && self.text.bytes().all(|byte| byte.is_ascii_digit());
        self.is_bare() && (is_product || is_upgrade || is_long)
    }

    /// How far a value may be from the number and still round to it: half a step of its last
    /// significant digit. Trailing zeros may be rounding, so `2,300 ms` allows for 50 ms.
    pub(crate) fn find_tolerance(&self) -> f64 {
        let Quantity { magnitude, step, digits, trailing_zeros, unit, .. } = *self.quantity;
        let rounded_to = |zeros: i32| step * 10_f64.powi(zeros.max(0)) / 2.0;
        match unit.dimension {
            // A count of `0` means none at all.
            Dimension::Plain if digits == 0 && self.text.len() == 1 => 0.0,
            _ if self.is_approximate() => {
                rounded_to(trailing_zeros).min(magnitude / MAX_APPROXIMATION_PARTS).max(step / 2.0)
            }
            Dimension::Plain if magnitude < MIN_ROUNDED_COUNT => step / 2.0,
            Dimension::Percentage => step / 2.0,
            _ => rounded_to(trailing_zeros.min(digits - MIN_SIGNIFICANT_DIGITS)),
        }
    }
}
