//! The conditions of a search, written as `NAME=VALUE` words.
//!
//! For example, `service=web min=500ms http.route=/cart` finds the traces in which one span of the
//! service `web` took at least 500 ms and has that route. [`Search`] reads and writes this text, and
//! tests the traces of a file against it.

mod report;

pub use report::SearchReport;

use super::{Span, Trace, shorten_name, shorten_value};
use crate::query::code::quote;
use crate::telemetry::normalize_service;
use crate::values::units;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

/// VictoriaTraces finds the attributes of a resource under this prefix, but returns them without it.
pub const RESOURCE_PREFIX: &str = "resource_attr:";

/// About 30 years. Up to here, a duration survives being written in milliseconds and read again.
const MAX_DURATION_MICROS: i64 = 1_000_000_000_000_000;

/// A shorter word is more likely a mistake than a trace ID. An ID of 64 bits has 16 hexadecimal
/// digits, and Jaeger leaves out a leading zero.
const MIN_BARE_ID_DIGITS: usize = 15;

/// A trace matches if one of its spans meets every condition.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Search {
    /// The ID of the one trace to find.
    pub trace: Option<u128>,
    pub service: Option<String>,
    pub operation: Option<String>,
    pub min_micros: Option<i64>,
    pub max_micros: Option<i64>,
    /// Whether the span must have failed. If false, both failed and successful spans match.
    pub is_failed: bool,
    /// Each name with the value that it must have.
    pub attributes: Vec<(String, String)>,
}

/// Reads a trace or span ID in hexadecimal, with or without leading zeros, or in Base64.
pub fn parse_id(text: &str) -> Option<u128> {
    // The library's parser branches on each digit, which a processor cannot predict in random IDs.
    let is_hexadecimal = || text.bytes().filter(u8::is_ascii_hexdigit).count() == text.len();
    if (1..=2 * size_of::<u128>()).contains(&text.len()) && is_hexadecimal() {
        // In ASCII, only letters have the bit 0x40, and their low bits count from 1.
        let digits = text.bytes().map(|byte| (byte & 0xf) + 9 * (byte >> 6));
        return Some(digits.fold(0, |id, digit| (id << 4) | u128::from(digit)));
    }
    if !text.ends_with('=') {
        return u128::from_str_radix(text, 16).ok();
    }
    let bytes =
        BASE64_STANDARD.decode(text).ok().filter(|bytes| bytes.len() <= size_of::<u128>())?;
    Some(bytes.into_iter().fold(0, |id, byte| (id << 8) | u128::from(byte)))
}

/// Whether a tracer's name for a service stands for one of these normalized names. A mesh appends the
/// namespace, as in `cart.shop`, and a program may call itself `CartService`.
pub fn is_service_among(traced: &str, names: &BTreeSet<String>) -> bool {
    let name = normalize_service(traced);
    let short = name.split('.').next().unwrap_or_default();
    let stem = short.trim_end_matches("service").trim_end_matches(['-', '_']);
    [name.as_str(), short, stem].into_iter().any(|form| names.contains(form))
}

impl Search {
    pub fn matches(&self, trace: &Trace<'_>) -> bool {
        self.trace.is_none_or(|id| id == trace.id)
            && trace.spans.iter().any(|span| self.matches_span(span))
    }

    pub fn count_matching_spans(&self, trace: &Trace<'_>) -> usize {
        trace.spans.iter().filter(|span| self.matches_span(span)).count()
    }

    /// Long text is shortened on reading, so the conditions are shortened alike.
    fn matches_span(&self, span: &Span<'_>) -> bool {
        let duration = span.duration_micros();
        self.service.as_ref().is_none_or(|service| shorten_name(service) == span.service)
            && self.operation.as_ref().is_none_or(|operation| shorten_name(operation) == span.name)
            && self.min_micros.is_none_or(|min| duration.is_some_and(|micros| micros >= min))
            && self.max_micros.is_none_or(|max| duration.is_some_and(|micros| micros <= max))
            && (span.is_failed || !self.is_failed)
            && self.attributes.iter().all(|(key, value)| has_attribute(span, key, value))
    }

    /// Adds a condition. An unknown name is that of an attribute.
    ///
    /// # Errors
    /// If the value does not suit the name, or the name already has a condition.
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), String> {
        if name.is_empty() || value.is_empty() {
            return Err(format!("\"{name}={value}\" lacks a name or a value"));
        }
        let was_set = match name {
            "trace" => {
                let id = parse_id(&value.replace('-', ""));
                let id = id.ok_or_else(|| format!("\"{value}\" is not a trace ID"))?;
                self.trace.replace(id).is_some()
            }
            "service" => self.service.replace(value.to_owned()).is_some(),
            "operation" => self.operation.replace(value.to_owned()).is_some(),
            "min" => self.min_micros.replace(parse_micros(value)?).is_some(),
            "max" => self.max_micros.replace(parse_micros(value)?).is_some(),
            "error" if value == "true" => std::mem::replace(&mut self.is_failed, true),
            "error" => return Err("error can only be true".to_owned()),
            _ => {
                let was_set = self.attributes.iter().any(|(key, _)| key == name);
                self.attributes.push((name.to_owned(), value.to_owned()));
                was_set
            }
        };
        if was_set { Err(format!("{name} is given twice")) } else { Ok(()) }
    }
}

/// The span's kind counts as the attribute `span.kind`, as it does in Jaeger.
fn has_attribute(span: &Span<'_>, key: &str, value: &str) -> bool {
    let key = shorten_name(key.strip_prefix(RESOURCE_PREFIX).unwrap_or(key));
    let value = shorten_value(&key, value);
    span.list_attributes().any(|pair| pair == (&*key, &*value))
        || (key == "span.kind" && value == span.kind.as_str())
}

/// A word without `=` is a trace ID, and `*` is no condition.
impl FromStr for Search {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let mut search = Self::default();
        for word in shlex::split(text).ok_or("a quotation mark is not closed")? {
            match word.split_once('=') {
                Some((name, value)) => search.set(name, value)?,
                None if word == "*" => {}
                None if word.len() >= MIN_BARE_ID_DIGITS => search.set("trace", &word)?,
                None => return Err(format!("\"{word}\" is neither NAME=VALUE nor a trace ID")),
            }
        }
        if let (Some(min), Some(max)) = (search.min_micros, search.max_micros)
            && min > max
        {
            return Err("min is greater than max".to_owned());
        }
        Ok(search)
    }
}

/// Writes the text that [`FromStr`] reads.
impl fmt::Display for Search {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut words = Vec::new();
        let mut add = |name: &str, value: &str| {
            words.push(format!("{}={}", quote(name), quote(value)));
        };
        if let Some(id) = self.trace {
            add("trace", &format!("{id:032x}"));
        }
        if let Some(service) = &self.service {
            add("service", service);
        }
        if let Some(operation) = &self.operation {
            add("operation", operation);
        }
        if let Some(micros) = self.min_micros {
            add("min", &format_micros(micros));
        }
        if let Some(micros) = self.max_micros {
            add("max", &format_micros(micros));
        }
        if self.is_failed {
            add("error", "true");
        }
        for (name, value) in &self.attributes {
            add(name, value);
        }
        formatter.write_str(&if words.is_empty() { "*".to_owned() } else { words.join(" ") })
    }
}

fn format_micros(micros: i64) -> String {
    format!("{}ms", micros as f64 / 1e3)
}

fn parse_micros(text: &str) -> Result<i64, String> {
    let micros = units::parse_micros(text).filter(|micros| *micros < MAX_DURATION_MICROS);
    micros.ok_or_else(|| format!("\"{text}\" is not a duration such as 500ms or 2s"))
}
