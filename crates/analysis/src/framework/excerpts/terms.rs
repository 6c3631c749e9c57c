//! The terms by which a line of evidence is recognized as what a claim is about.
//!
//! A claim's terms are its numbers, times, words, identifiers and quotations, and the line numbers
//! that it names. Each has a weight, which is higher if a line is less likely to hold it by chance.
//!
//! For example, `Callers wait 5,000 ms for connectionTimeout` has a number, the words `call`, `wait`,
//! `connection` and `timeout`, and an identifier. The line `connectionTimeoutMillis: 5000` holds the
//! number (1), two words (2) and the identifier (1), which weigh 4 together.

use claims::measurement::{self, Measurement};
use claims::tokens::{Clock, Quantity, Token, tokenize};
use claims::unit::Dimension;
use claims::words::{Numerals, split_camel_case, visit_words};
use evidence::query::code::is_hash;
use evidence::telemetry::is_identifier;
use evidence::time::Micros;
use ledger::text::one_line;
use std::collections::{HashMap, HashSet};
use std::ops::{BitOr, BitOrAssign, RangeInclusive};
use std::sync::LazyLock;

/// A [`TermSet`] has one bit for each.
pub(crate) const MAX_TERMS: usize = 128;
/// Leaves room for the words of a claim that is full of numbers or identifiers.
const MAX_TERMS_OF_A_KIND: usize = 20;
const MAX_CLAIM_CHARS: usize = 4_000;
/// Shorter words and quotations are in too many lines.
const MIN_WORD_BYTES: usize = 3;
/// A word of this length is seldom a common one.
const LONG_WORD_BYTES: usize = 7;
/// A term that proves nothing by itself, such as a single digit.
const WEAK: f64 = 0.5;
const ORDINARY: f64 = 1.0;
/// A term that a line seldom holds by chance, such as three digits or a quotation.
const STRONG: f64 = 2.0;
/// What a time without a unit is usually counted in, in seconds.
const TIME_SCALES: [f64; 3] = [1.0, 1e-3, 1e-9];

/// Words of any account of an incident, which say nothing about a line.
static COMMON_WORDS: LazyLock<HashSet<String>> = LazyLock::new(|| {
    let text = "about after again against all also any because been before began between both can \
        could did does during each every first had have into its just last later line lines more \
        most much new never next none now off once one only other our out over per same shows since \
        some still such than their them then there these they those through two under until very \
        what when where which while who will within without would yet min sec seconds minutes";
    let mut words = HashSet::new();
    visit_words(text, Numerals::Skip, &mut |word| _ = words.insert(word.to_owned()));
    words
});

/// Some of the terms of one claim.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct TermSet(u128);

impl TermSet {
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    pub fn positions(self) -> impl Iterator<Item = usize> {
        let length = (u128::BITS - self.0.leading_zeros()) as usize;
        (0..length).filter(move |position| self.0 >> position & 1 == 1)
    }

    fn insert(&mut self, position: usize) {
        self.0 |= 1 << position;
    }
}

impl BitOr for TermSet {
    type Output = Self;

    fn bitor(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}

impl BitOrAssign for TermSet {
    fn bitor_assign(&mut self, other: Self) {
        self.0 |= other.0;
    }
}

#[derive(Clone, Debug)]
enum Kind {
    Number(Box<Measurement>),
    Time(Clock),
    Word {
        is_long: bool,
    },
    /// An identifier, a hash or a quotation, which a line must hold as it is written.
    Phrase(String),
    LineNumbers(RangeInclusive<u32>),
}

#[derive(Clone, Debug)]
struct Term {
    kind: Kind,
    weight: f64,
}

/// The numbers and words of a claim.
#[derive(Clone, Debug, Default)]
pub struct ClaimTerms {
    terms: Vec<Term>,
    /// The position of each word's term, by its normal form.
    words: HashMap<String, usize>,
    /// The claim without markup, in lower case.
    lowercase: String,
}

impl ClaimTerms {
    /// `text` is Markdown.
    pub fn new(text: &str) -> Self {
        let plain = one_line(text, MAX_CLAIM_CHARS);
        let extracted = measurement::extract(text, &[]);
        let mut claim = Self { lowercase: plain.to_lowercase(), ..Self::default() };
        let mut numbers = extracted.measurements;
        let mut seen = HashSet::new();
        numbers.retain(|number| seen.insert(number.text.clone()));
        claim.add_all(numbers.into_iter().map(to_number_term));
        claim.add_all(extracted.times.into_iter().map(|time| Term {
            weight: if time.clock.has_seconds { ORDINARY } else { WEAK },
            kind: Kind::Time(time.clock),
        }));
        claim.add_all(list_phrases(text, &plain).into_iter());
        claim.add_all(list_line_numbers(&plain).into_iter());
        visit_words(&plain, Numerals::Keep, &mut |word| claim.add_word(word));
        claim
    }

    fn add_all(&mut self, terms: impl Iterator<Item = Term>) {
        self.terms.extend(terms.take(MAX_TERMS_OF_A_KIND));
    }

    fn add_word(&mut self, word: &str) {
        // A measurement has its own term. What is left of numerals are statuses, ports and versions.
        let is_measurement = word.parse::<f64>().is_ok_and(|value| {
            let mut numbers = self.terms.iter().filter_map(Term::as_number);
            word.starts_with('0') || numbers.any(|number| number.matches(value))
        });
        let is_wanted =
            word.len() >= MIN_WORD_BYTES && !is_measurement && !COMMON_WORDS.contains(word);
        if is_wanted && self.terms.len() < MAX_TERMS && !self.words.contains_key(word) {
            self.words.insert(word.to_owned(), self.terms.len());
            let kind = Kind::Word { is_long: word.len() >= LONG_WORD_BYTES };
            self.terms.push(Term { kind, weight: ORDINARY });
        }
    }

    /// Whether there is nothing to look for.
    pub fn is_empty(&self) -> bool {
        self.terms.is_empty()
    }

    /// Whether the text holds one of the claim's numbers.
    pub(crate) fn holds_number(&self, text: &str) -> bool {
        self.list(self.find_numbers(text)).any(|term| term.as_number().is_some())
    }

    /// How much of the claim the text holds. Only the results for one claim can be compared.
    pub fn score(&self, text: &str) -> f64 {
        self.weigh(self.find(text))
    }

    pub(crate) fn find(&self, text: &str) -> TermSet {
        let mut held = self.find_numbers(text);
        visit_words(text, Numerals::Keep, &mut |word| {
            if let Some(position) = self.words.get(word) {
                held.insert(*position);
            }
        });
        held | self.select(|kind| matches!(kind, Kind::Phrase(phrase) if text.contains(phrase)))
    }

    /// The numbers and times of day.
    fn find_numbers(&self, text: &str) -> TermSet {
        let mut held = TermSet::default();
        for token in tokenize(text) {
            held |= self.select(|kind| match (kind, &token) {
                (Kind::Number(wanted), Token::Quantity(found)) => is_same_amount(wanted, found),
                (Kind::Time(wanted), Token::Clock(found)) => {
                    wanted.contains(Micros::from_secs(found.secs))
                }
                _ => false,
            });
        }
        held
    }

    pub(crate) fn find_time(&self, at: Micros) -> TermSet {
        self.select(|kind| matches!(kind, Kind::Time(clock) if clock.contains(at)))
    }

    pub(crate) fn find_line_number(&self, number: u32) -> TermSet {
        self.select(|kind| matches!(kind, Kind::LineNumbers(range) if range.contains(&number)))
    }

    /// Whether the claim repeats the value of a field. A bare number is in some field of most logs,
    /// so it also needs a unit or the field's name, unless the field is a status or an ID.
    pub(crate) fn quotes_field(&self, name: &str, value: &str) -> bool {
        if value.parse::<f64>().is_err() {
            return self.has_words(value);
        }
        if is_identifier(name) {
            return self.has_words(value);
        }
        let mut numbers = self.list(self.find_numbers(value)).filter_map(Term::as_number);
        numbers.any(|number| {
            let has_unit = number.quantity.unit.dimension != Dimension::Plain;
            (has_unit && number.has_several_digits()) || !self.find(name).is_empty()
        })
    }

    /// A last word may go on, as `deploy` does in `deployed`.
    fn has_words(&self, text: &str) -> bool {
        let wanted = text.to_lowercase();
        let may_go_on = wanted.len() > MIN_WORD_BYTES && wanted.ends_with(char::is_alphabetic);
        let is_whole = |start: usize| {
            let before = self.lowercase.get(..start).unwrap_or_default();
            let after = self.lowercase.get(start + wanted.len()..).unwrap_or_default();
            !before.ends_with(char::is_alphanumeric)
                && (may_go_on || !after.starts_with(char::is_alphanumeric))
        };
        wanted.len() >= MIN_WORD_BYTES
            && self.lowercase.match_indices(&wanted).any(|(start, _)| is_whole(start))
    }

    pub(crate) fn weigh(&self, held: TermSet) -> f64 {
        self.list(held).map(|term| term.weight).sum()
    }

    pub(crate) fn weight_at(&self, position: usize) -> f64 {
        self.terms.get(position).map_or(0.0, |term| term.weight)
    }

    pub(crate) fn is_long_word(&self, position: usize) -> bool {
        let term = self.terms.get(position);
        term.is_some_and(|term| matches!(term.kind, Kind::Word { is_long: true }))
    }

    pub(crate) fn has_text(&self, held: TermSet) -> bool {
        self.list(held).any(|term| matches!(term.kind, Kind::Word { .. } | Kind::Phrase(_)))
    }

    /// Without numerals and citations.
    pub(crate) fn count_words(&self) -> usize {
        self.words.keys().filter(|word| word.chars().all(char::is_alphabetic)).count()
    }

    fn list(&self, held: TermSet) -> impl Iterator<Item = &Term> {
        held.positions().filter_map(|position| self.terms.get(position))
    }

    fn select(&self, is_held: impl Fn(&Kind) -> bool) -> TermSet {
        let mut held = TermSet::default();
        for (position, term) in self.terms.iter().enumerate() {
            if is_held(&term.kind) {
                held.insert(position);
            }
        }
        held
    }
}

impl Term {
    fn as_number(&self) -> Option<&Measurement> {
        if let Kind::Number(number) = &self.kind { Some(number) } else { None }
    }
}

fn to_number_term(number: Measurement) -> Term {
    let weight = match number.count_significant_digits() {
        3.. => STRONG,
        _ if number.has_several_digits() => ORDINARY,
        _ => WEAK,
    };
    Term { kind: Kind::Number(Box::new(number)), weight }
}

/// A number without a unit is tried in the units that programs usually leave out.
fn is_same_amount(wanted: &Measurement, found: &Quantity) -> bool {
    let unit = wanted.quantity.unit;
    let matches = |factor: f64| wanted.matches(found.magnitude * factor);
    match (unit.dimension, found.unit.dimension) {
        (Dimension::Time, Dimension::Plain) => {
            TIME_SCALES.iter().any(|scale| matches(scale / unit.scale))
        }
        (Dimension::Size | Dimension::Percentage, Dimension::Plain) => {
            matches(1.0) || matches(1.0 / unit.scale)
        }
        (Dimension::Plain, _) | (_, Dimension::Plain) => matches(1.0),
        _ => found.unit.factor_to(unit).is_some_and(matches),
    }
}

fn list_phrases(markdown: &str, plain: &str) -> Vec<Term> {
    let code = markdown.split('`').skip(1).step_by(2);
    let quotations = plain.split(['"', '“', '”']).skip(1).step_by(2);
    let quoted = code.chain(quotations).map(|phrase| (phrase.trim(), STRONG));
    let is_separator = |letter: char| !letter.is_alphanumeric() && letter != '_';
    // `release()` stands for any call of `release`.
    let calls = plain.match_indices("()").filter_map(|(end, _)| {
        let name = plain.get(..end)?.rsplit(is_separator).next()?;
        Some((plain.get(end - name.len()..=end)?, ORDINARY))
    });
    let identifiers = plain.split(is_separator).filter_map(|word| {
        let has_digit = word.contains(|letter: char| letter.is_ascii_digit());
        if is_hash(word) && has_digit && word.contains(char::is_alphabetic) {
            return Some((word, STRONG));
        }
        let has_parts = word.contains('_') || split_camel_case(word).nth(1).is_some();
        has_parts.then_some((word, ORDINARY))
    });
    let mut seen = HashSet::new();
    (quoted.chain(calls).chain(identifiers))
        .filter(|(phrase, _)| phrase.len() > MIN_WORD_BYTES && seen.insert(*phrase))
        .map(|(phrase, weight)| Term { kind: Kind::Phrase(phrase.to_owned()), weight })
        .collect()
}

/// Reads `line 48` and `lines 45-47`.
fn list_line_numbers(plain: &str) -> Vec<Term> {
    let words: Vec<&str> = plain.split([' ', '(', ')', ',', '.', ';']).collect();
    let read = |pair: &[&str]| {
        let ["line" | "lines" | "Line" | "Lines", numbers] = pair else { return None };
        let (first, last) = numbers.split_once(['-', '–']).unwrap_or((numbers, numbers));
        let range = first.parse().ok()?..=last.parse().ok()?;
        Some(Term { kind: Kind::LineNumbers(range), weight: ORDINARY })
    };
    words.windows(2).filter_map(read).collect()
}
