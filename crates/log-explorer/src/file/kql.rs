//! Applies KQL to an entry, by evaluating its translation to Query DSL.
//!
//! A file has no mapping. The message and values with spaces are searched for words, and other
//! values are compared whole. Case matters only in a field that is named with `.keyword`.
//!
//! For example, `message:time*` finds `Request timed out`, but not `runtime error`. `service:cart`
//! finds `Cart`, but not `cart-db`.

use crate::filter::append_hint;
use evidence::import::paste::translate_kql;
use evidence::query::hints::find_kql_hint;
use evidence::telemetry::FieldRole;
use evidence::time::{Micros, parse_timestamp};
use serde_json::Value;
use service_types::explore::LogLine;
use std::borrow::Cow;
use std::cmp::Ordering;

pub(super) const TIME_FIELD: &str = "@timestamp";
const KEYWORD_SUFFIX: &str = ".keyword";

/// A compiled query.
pub(super) enum Matcher {
    All(Vec<Self>),
    Any(Vec<Self>),
    Not(Box<Self>),
    Exists(Field),
    Text(Field, Wildcard),
    /// Compares as numbers if the bound is one, and as text otherwise.
    Compare {
        field: Field,
        operator: Operator,
        bound: String,
    },
    /// Compares the entry's time. An entry without one never matches.
    Time {
        operator: Operator,
        bound: Micros,
    },
}

/// Whether a value passes, given how it compares with the bound.
type Operator = fn(Ordering) -> bool;

impl Matcher {
    /// Empty text matches everything. Relative times count from `now`.
    pub fn parse(text: &str, now: Micros) -> Result<Self, String> {
        if text.trim().is_empty() {
            return Ok(Self::All(Vec::new()));
        }
        Self::compile(&translate_kql(text, TIME_FIELD)?, now)
            .map_err(|cause| append_hint(cause, find_kql_hint(text)))
    }

    /// Understands only the clauses that [`translate_kql`] writes.
    fn compile(clause: &Value, now: Micros) -> Result<Self, String> {
        let (kind, body) = read_sole_entry(clause)?;
        let text = |pointer| body.pointer(pointer).and_then(Value::as_str).unwrap_or_default();
        Ok(match kind {
            "match_all" => Self::All(Vec::new()),
            "bool" => Self::compile_bool(body, now)?,
            "exists" if text("/field") == TIME_FIELD => {
                Self::Time { operator: |_| true, bound: now }
            }
            "exists" => {
                // An object exists if any field within it does.
                let fields = [text("/field"), &format!("{}.*", text("/field"))].map(Field::new);
                Self::Any(fields.map(Self::Exists).into())
            }
            "query_string" => {
                Self::match_text(text("/fields/0"), split_at_wildcards(text("/query")))
            }
            "multi_match" => {
                Self::match_words(text("/fields/0"), text("/query"), text("/type") == "phrase")
            }
            "match" | "match_phrase" => {
                let (field, value) = read_sole_entry(body)?;
                Self::match_words(field, value.as_str().unwrap_or_default(), kind != "match")
            }
            "range" => {
                let (field, bounds) = read_sole_entry(body)?;
                Self::match_range(field, bounds, now)?
            }
            _ => return Err(format!("a {kind} query needs a search source")),
        })
    }

    fn compile_bool(body: &Value, now: Micros) -> Result<Self, String> {
        let compile_all = |key| {
            let clauses = body.get(key).and_then(Value::as_array).into_iter().flatten();
            clauses.map(|clause| Self::compile(clause, now)).collect::<Result<Vec<_>, _>>()
        };
        let mut all = compile_all("must")?;
        for negated in compile_all("must_not")? {
            all.push(Self::Not(Box::new(negated)));
        }
        let any = compile_all("should")?;
        if !any.is_empty() {
            all.push(Self::Any(any));
        }
        Ok(Self::All(all))
    }

    fn match_text(field: &str, mut segments: Vec<String>) -> Self {
        let field = Field::new(field);
        if !field.is_keyword {
            segments.iter_mut().for_each(|segment| *segment = segment.to_lowercase());
        }
        Self::Text(field, Wildcard { segments })
    }

    /// Without quotes, any of the words is enough.
    fn match_words(field: &str, text: &str, is_phrase: bool) -> Self {
        let match_one = |text: &str| Self::match_text(field, vec![text.to_owned()]);
        if is_phrase || field.ends_with(KEYWORD_SUFFIX) {
            return match_one(text);
        }
        Self::Any(text.split_whitespace().map(match_one).collect())
    }

    fn match_range(field: &str, bounds: &Value, now: Micros) -> Result<Self, String> {
        let mut all = Vec::new();
        for (name, bound) in bounds.as_object().into_iter().flatten() {
            let operator: Operator = match name.as_str() {
                "gt" => Ordering::is_gt,
                "gte" => Ordering::is_ge,
                "lt" => Ordering::is_lt,
                "lte" => Ordering::is_le,
                _ => continue,
            };
            let bound = bound.as_str().unwrap_or_default();
            all.push(if field == TIME_FIELD {
                let bound = parse_timestamp(bound, now).map_err(|error| error.to_string())?;
                Self::Time { operator, bound }
            } else {
                Self::Compare { field: Field::new(field), operator, bound: bound.to_owned() }
            });
        }
        Ok(Self::All(all))
    }

    pub fn matches(&self, line: &LogLine) -> bool {
        match self {
            Self::All(all) => all.iter().all(|one| one.matches(line)),
            Self::Any(any) => any.iter().any(|one| one.matches(line)),
            Self::Not(negated) => !negated.matches(line),
            Self::Exists(field) => field.has_value(line, &|_| true),
            Self::Text(field, wildcard) => {
                field.has_value(line, &|value| field.matches(value, wildcard))
            }
            Self::Compare { field, operator, bound } => {
                field.has_value(line, &|value| compare(value, bound).is_some_and(operator))
            }
            Self::Time { operator, bound } => line.at.is_some_and(|at| operator(at.cmp(bound))),
        }
    }
}

/// `None` if the bound is a number, and the value is not.
fn compare(value: &str, bound: &str) -> Option<Ordering> {
    match parse_number(bound) {
        Some(bound) => parse_number(value)?.partial_cmp(&bound),
        None => Some(value.cmp(bound)),
    }
}

/// A field as a query names it.
pub(super) struct Field {
    /// Empty for the message and all fields.
    name: String,
    /// Set if the name has wildcards.
    names: Option<Wildcard>,
    /// Whether it was named with `.keyword`, so that values are compared whole and with case.
    is_keyword: bool,
    /// Whether its values are searched for words even if they have no space.
    is_prose: bool,
}

impl Field {
    fn new(written: &str) -> Self {
        let name = if written == "*" { "" } else { strip_keyword(written) };
        let segments: Vec<_> = name.split('*').map(str::to_owned).collect();
        Self {
            name: name.to_owned(),
            names: if segments.len() > 1 { Some(Wildcard { segments }) } else { None },
            is_keyword: written.ends_with(KEYWORD_SUFFIX),
            is_prose: name.is_empty() || FieldRole::Message.rank(name).is_some(),
        }
    }

    fn has_value(&self, line: &LogLine, accepts: &dyn Fn(&str) -> bool) -> bool {
        let mut fields = line.fields.iter();
        match &self.names {
            Some(names) => fields.any(|(name, value)| names.matches_whole(name) && accepts(value)),
            None if self.name.is_empty() => {
                accepts(&line.message) || fields.any(|(_, value)| accepts(value))
            }
            None => list_values(line, &self.name).any(accepts),
        }
    }

    fn matches(&self, value: &str, wildcard: &Wildcard) -> bool {
        let is_lower_case =
            || value.is_ascii() && !value.bytes().any(|byte| byte.is_ascii_uppercase());
        let value = if self.is_keyword || is_lower_case() {
            Cow::Borrowed(value)
        } else {
            Cow::Owned(value.to_lowercase())
        };
        // Most values fail this test, which is much faster than the exact ones.
        if !wildcard.segments.iter().all(|segment| value.contains(segment.as_str())) {
            return false;
        }
        if !self.is_keyword && (self.is_prose || value.contains(char::is_whitespace)) {
            wildcard.matches_words(&value)
        } else {
            wildcard.matches_whole(&value)
        }
    }
}

/// A text in which `*` stands for anything.
pub(super) struct Wildcard {
    /// The text before, between and after the wildcards: `a*b*` has `a`, `b` and an empty one.
    segments: Vec<String>,
}

impl Wildcard {
    fn matches_whole(&self, text: &str) -> bool {
        match self.segments.as_slice() {
            [first, middle @ .., last] => (text.strip_prefix(first.as_str()))
                .and_then(|rest| skip_segments(rest, middle))
                .is_some_and(|rest| rest.ends_with(last.as_str())),
            [only] => only == text,
            [] => false,
        }
    }

    /// Whether a match starts and ends at the edges of words.
    fn matches_words(&self, text: &str) -> bool {
        let is_edge = |offset: usize| is_word_edge(text, offset);
        let Some((first, others)) = self.segments.split_first() else { return false };
        // The offset after each occurrence of the first segment that starts a word.
        let mut first_ends = text
            .match_indices(first.as_str())
            .filter(|(start, _)| is_edge(*start))
            .map(|(start, _)| start + first.len());
        let Some((last, middle)) = others.split_last() else { return first_ends.any(is_edge) };
        // The earliest occurrence leaves the most text for the other segments, so no other is tried.
        let rest = first_ends.next().and_then(|end| skip_segments(text.get(end..)?, middle));
        let Some(rest) = rest else { return false };
        let skipped = text.len() - rest.len();
        rest.match_indices(last.as_str()).any(|(start, _)| is_edge(skipped + start + last.len()))
    }
}

/// Whether the offset is not between two characters of one word.
fn is_word_edge(text: &str, offset: usize) -> bool {
    /// The Chinese and Japanese scripts begin here. They have no spaces, so any offset is an edge.
    const FIRST_UNSPACED: char = '\u{2e80}';
    let is_word =
        |letter: char| (letter.is_alphanumeric() && letter < FIRST_UNSPACED) || letter == '_';
    let (before, after) = text.split_at_checked(offset).unwrap_or_default();
    !(before.ends_with(is_word) && after.starts_with(is_word))
}

/// The text after the segments, if it has them in order.
fn skip_segments<'a>(text: &'a str, segments: &[String]) -> Option<&'a str> {
    let mut rest = text;
    for segment in segments {
        (_, rest) = rest.split_once(segment.as_str())?;
    }
    Some(rest)
}

/// Splits a query string at each `*`, and removes its escapes.
fn split_at_wildcards(query: &str) -> Vec<String> {
    let mut segments = Vec::new();
    let mut segment = String::new();
    let mut chars = query.chars();
    while let Some(char) = chars.next() {
        match char {
            '*' => segments.push(std::mem::take(&mut segment)),
            '\\' => segment.extend(chars.next()),
            _ => segment.push(char),
        }
    }
    segments.push(segment);
    segments
}

/// The key and value of an object with one entry, as a clause is.
fn read_sole_entry(object: &Value) -> Result<(&str, &Value), &'static str> {
    let entry = object.as_object().and_then(|entries| entries.iter().next());
    entry.map(|(key, value)| (key.as_str(), value)).ok_or("a clause is empty")
}

fn strip_keyword(field: &str) -> &str {
    field.strip_suffix(KEYWORD_SUFFIX).unwrap_or(field)
}

/// The values of a field. The message and the level can be found under any of their usual names.
pub(super) fn list_values<'a>(line: &'a LogLine, field: &'a str) -> impl Iterator<Item = &'a str> {
    let field = strip_keyword(field);
    let own = line.fields.iter().filter(move |(name, _)| name == field).map(|(_, value)| value);
    let fallback =
        if own.clone().next().is_none() { find_standard_value(line, field) } else { None };
    own.chain(fallback).map(String::as_str)
}

/// The entry's message or level, if it has one and `field` is a usual name for it.
fn find_standard_value<'a>(line: &'a LogLine, field: &str) -> Option<&'a String> {
    if !line.message.is_empty() && FieldRole::Message.rank(field).is_some() {
        Some(&line.message)
    } else if !line.level.is_empty() && FieldRole::Level.rank(field).is_some() {
        Some(&line.level)
    } else {
        None
    }
}

pub(super) fn parse_number(text: &str) -> Option<f64> {
    text.parse().ok().filter(|number: &f64| number.is_finite())
}
