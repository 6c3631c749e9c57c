//! The SQL functions that SQLite lacks.

use super::column::looks_numeric;
use super::quantity::looks_like_quantity;
use super::times;
use evidence::time::Micros;
use evidence::values::statistics::{median, percentile, standard_deviation};
use kafka::spearman;
use regex::bytes::{Regex, RegexBuilder};
use rusqlite::functions::{Aggregate, Context, FunctionFlags};
use rusqlite::types::{Value, ValueRef};
use rusqlite::{Connection, Error, Result};
use std::borrow::Cow;
use std::cell::Cell;
use std::collections::HashSet;
use std::sync::Arc;

/// Bounds the time of one match, which cannot be interrupted.
const MAX_REGEX_BYTES: usize = 64 * 1024;

thread_local! {
    /// Whether `regexp_extract` has returned text that looks like a number or a time. Each statement
    /// runs on a thread of its own.
    pub(super) static EXTRACTED_LOOKALIKE: Cell<bool> = const { Cell::new(false) };
}

type Scalar = fn(&mut Context<'_>) -> Result<Option<Value>>;

/// Each function with its number of arguments. All return `NULL` if an argument is `NULL`.
const SCALARS: [(&str, i32, Scalar); 13] = [
    ("ceil", 1, |call| apply(call, f64::ceil)),
    ("exp", 1, |call| apply(call, f64::exp)),
    ("floor", 1, |call| apply(call, f64::floor)),
    ("ln", 1, |call| apply(call, f64::ln)),
    ("log10", 1, |call| apply(call, f64::log10)),
    ("sqrt", 1, |call| apply(call, f64::sqrt)),
    ("power", 2, |call| Ok(read_pair(call)?.map(|(base, exponent)| base.powf(exponent).into()))),
    ("regexp", 2, is_match),
    ("regexp_extract", 2, extract),
    ("time_bucket", 2, round_time),
    // SQLite's own take quadratic time, and cannot be interrupted.
    ("ltrim", 2, |call| Ok(trim(call, Ends::Start))),
    ("rtrim", 2, |call| Ok(trim(call, Ends::End))),
    ("trim", 2, |call| Ok(trim(call, Ends::Both))),
];

/// Each aggregate function with its number of arguments.
const STATISTICS: [(&str, i32, Statistic); 4] = [
    ("median", 1, Statistic(|pairs| Ok(median(&mut list_firsts(pairs))))),
    ("percentile", 2, Statistic(find_percentile)),
    ("rank_correlation", 2, Statistic(|pairs| Ok(spearman(pairs)))),
    ("stddev", 1, Statistic(|pairs| Ok(standard_deviation(&list_firsts(pairs))))),
];

pub(super) fn register(connection: &Connection) -> Result<()> {
    let flags = FunctionFlags::SQLITE_UTF8 | FunctionFlags::SQLITE_DETERMINISTIC;
    for (name, arguments, function) in SCALARS {
        connection.create_scalar_function(name, arguments, flags, function)?;
    }
    for (name, arguments, statistic) in STATISTICS {
        connection.create_aggregate_function(name, arguments, flags, statistic)?;
    }
    Ok(())
}

/// The arguments of one row. The second is 0 for a function that has only one.
type Pair = (f64, f64);

/// An aggregate that needs all its rows. It skips those with a `NULL`.
struct Statistic(fn(&[Pair]) -> Result<Option<f64>>);

impl Aggregate<Vec<Pair>, Option<f64>> for Statistic {
    fn init(&self, _: &mut Context<'_>) -> Result<Vec<Pair>> {
        Ok(Vec::new())
    }

    fn step(&self, call: &mut Context<'_>, pairs: &mut Vec<Pair>) -> Result<()> {
        pairs.extend(read_pair(call)?);
        Ok(())
    }

    fn finalize(&self, _: &mut Context<'_>, pairs: Option<Vec<Pair>>) -> Result<Option<f64>> {
        (self.0)(&pairs.unwrap_or_default())
    }
}

fn find_percentile(pairs: &[Pair]) -> Result<Option<f64>> {
    let Some(&(_, percent)) = pairs.first() else { return Ok(None) };
    if !(0.0..=100.0).contains(&percent) {
        return Err(fail("percentile() takes a percentage from 0 to 100"));
    }
    if pairs.iter().any(|(_, own)| *own != percent) {
        return Err(fail("percentile() takes the same percentage for all rows"));
    }
    Ok(percentile(&mut list_firsts(pairs), percent))
}

fn list_firsts(pairs: &[Pair]) -> Vec<f64> {
    pairs.iter().map(|(first, _)| *first).collect()
}

fn apply(call: &Context<'_>, function: fn(f64) -> f64) -> Result<Option<Value>> {
    Ok(read_number(call, 0)?.map(function).map(Value::Real))
}

/// `text REGEXP pattern` calls this with the pattern first.
fn is_match(call: &mut Context<'_>) -> Result<Option<Value>> {
    let found = compile(call, 0)?.zip(read_text(call, 1));
    Ok(found.map(|(pattern, text)| pattern.is_match(text.as_bytes()).into()))
}

/// The first group, or else the whole match. A number is returned as a number.
fn extract(call: &mut Context<'_>) -> Result<Option<Value>> {
    let Some((pattern, text)) = compile(call, 1)?.zip(read_text(call, 0)) else { return Ok(None) };
    let group = usize::from(pattern.captures_len() > 1);
    let found = pattern.captures(text.as_bytes()).and_then(|groups| groups.get(group));
    let Some(found) = found else { return Ok(None) };
    let text = String::from_utf8_lossy(found.as_bytes());
    let number = text.parse().map(Value::Integer).or_else(|_| text.parse().map(Value::Real));
    if let Ok(number) = number
        && looks_numeric(&text)
    {
        return Ok(Some(number));
    }
    if !EXTRACTED_LOOKALIKE.get() && is_lookalike(&text) {
        EXTRACTED_LOOKALIKE.set(true);
    }
    Ok(Some(text.into_owned().into()))
}

/// Whether the text looks like a number or a time, although SQL would not order it as one.
fn is_lookalike(text: &str) -> bool {
    let is_ordered_correctly = times::is_time(text) || times::sort_as_text(&[text]);
    !is_ordered_correctly && (looks_like_quantity(text) || times::looks_like_time(text))
}

/// The start of the interval of that many seconds which contains a time.
fn round_time(call: &mut Context<'_>) -> Result<Option<Value>> {
    let Some((text, secs)) = read_text(call, 0).zip(read_number(call, 1)?) else { return Ok(None) };
    let width = Micros::from_secs_f64(secs).filter(|width| width.0 > 0);
    let Some((at, width)) = times::parse(&text).zip(width) else {
        return Err(fail("time_bucket() takes a time in UTC and a number of seconds"));
    };
    Ok(Some(Micros(at.0 - at.0.rem_euclid(width.0)).rfc3339().into()))
}

enum Ends {
    Start,
    End,
    Both,
}

/// Removes the letters of the second argument from the ends of the first.
fn trim(call: &Context<'_>, ends: Ends) -> Option<Value> {
    let text = read_text(call, 0)?;
    let letters: HashSet<char> = read_text(call, 1)?.chars().collect();
    let is_removed = |letter: char| letters.contains(&letter);
    let trimmed = match ends {
        Ends::Start => text.trim_start_matches(is_removed),
        Ends::End => text.trim_end_matches(is_removed),
        Ends::Both => text.trim_matches(is_removed),
    };
    Some(trimmed.to_owned().into())
}

/// SQLite keeps the compiled pattern between rows.
fn compile(call: &mut Context<'_>, index: u8) -> Result<Option<Arc<Regex>>> {
    let Some(pattern) = read_text(call, index.into()) else { return Ok(None) };
    let build = |_: ValueRef<'_>| {
        RegexBuilder::new(&pattern).unicode(false).size_limit(MAX_REGEX_BYTES).build()
    };
    call.get_or_create_aux(index.into(), build).map(Some)
}

fn read_pair(call: &Context<'_>) -> Result<Option<Pair>> {
    let second = if call.len() > 1 { read_number(call, 1)? } else { Some(0.0) };
    Ok(read_number(call, 0)?.zip(second))
}

fn read_number(call: &Context<'_>, index: usize) -> Result<Option<f64>> {
    match call.get_raw(index) {
        ValueRef::Null => Ok(None),
        ValueRef::Integer(value) => Ok(Some(value as f64)),
        ValueRef::Real(value) => Ok(Some(value)),
        value => (value.as_str().ok().and_then(|text| text.parse().ok()).map(Some))
            .ok_or_else(|| fail("a function that needs numbers was given text")),
    }
}

fn read_text<'a>(call: &'a Context<'_>, index: usize) -> Option<Cow<'a, str>> {
    match call.get_raw(index) {
        ValueRef::Null => None,
        ValueRef::Integer(value) => Some(value.to_string().into()),
        ValueRef::Real(value) => Some(value.to_string().into()),
        ValueRef::Text(bytes) | ValueRef::Blob(bytes) => Some(String::from_utf8_lossy(bytes)),
    }
}

fn fail(message: &str) -> Error {
    Error::UserFunctionError(message.into())
}
