//! Builds the query for a value, a range or a pattern, as the type of its field demands.

use std::ops::Bound;
use std::rc::Rc;

use serde_json::Value;

use super::{Context, Interval, Occur, Query, TermFilter};
use crate::elasticsearch::dates::{Dates, Rounding};
use crate::elasticsearch::error::{Error, Result};
use crate::elasticsearch::glob::Glob;
use crate::elasticsearch::mapping::{Field, Kind};
use crate::elasticsearch::options::read_text;

/// Matches a value as it is, without analysis.
pub(crate) fn match_term(field: &Rc<Field>, value: &Value, dates: &Dates) -> Result<Query> {
    match field.kind {
        Kind::Text | Kind::Keyword | Kind::Ignored => {
            Ok(Query::Phrase { field: field.clone(), terms: vec![read_text("value", value)?] })
        }
        _ => match_any_term(field, std::slice::from_ref(value), dates),
    }
}

pub(crate) fn match_any_term(field: &Rc<Field>, values: &[Value], dates: &Dates) -> Result<Query> {
    if field.kind.is_numeric() {
        // A date such as `2026-09-10` stands for the whole day.
        let intervals = values.iter().map(|value| {
            read_interval(field, (Bound::Included(value), Bound::Included(value)), dates)
        });
        let intervals = intervals.collect::<Result<_>>()?;
        return Ok(Query::Numbers { field: field.clone(), intervals });
    }
    let texts = values.iter().map(|value| read_text("value", value));
    let select = |filter| Query::Terms { field: field.clone(), filter };
    if field.kind == Kind::Index {
        let patterns = texts.map(|text| Ok(select(TermFilter::Glob(Glob::of_names(&text?)))));
        let any = Query::combine(Occur::Should, patterns.collect::<Result<Vec<_>>>()?);
        return Ok(Query::Constant(Box::new(any)));
    }
    Ok(select(TermFilter::AnyOf(texts.collect::<Result<_>>()?)))
}

pub fn match_range(field: &Rc<Field>, bounds: Interval<&Value>, dates: &Dates) -> Result<Query> {
    if field.kind.is_numeric() {
        let intervals = vec![read_interval(field, bounds, dates)?];
        return Ok(Query::Numbers { field: field.clone(), intervals });
    }
    let read = |bound| convert_bound(bound, |value| read_text("range", value));
    match_pattern(field, "range", TermFilter::Between((read(bounds.0)?, read(bounds.1)?)))
}

/// Matches the terms that pass a filter. `kind` names the query in errors.
pub fn match_pattern(field: &Rc<Field>, kind: &str, filter: TermFilter) -> Result<Query> {
    match (field.kind, &filter) {
        (Kind::Text | Kind::Keyword | Kind::Ignored, _) | (Kind::Index, TermFilter::Glob(_)) => {
            Ok(Query::Terms { field: field.clone(), filter })
        }
        _ => Err(Error::query(format!(
            "Can only use {kind} queries on keyword and text fields - not on [{}] which is of type [{}]",
            field.name,
            field.kind.name()
        ))),
    }
}

/// Matches the lines with a value in a field, in any field of a pattern, or anywhere in an object.
pub(crate) fn match_existing(pattern: &str, context: Context<'_>) -> Result<Query> {
    let mut fields = context.mapping.expand(pattern)?;
    if fields.is_empty() {
        fields = context.mapping.expand(&format!("{pattern}.*"))?;
    }
    let any = Query::combine(Occur::Should, fields.into_iter().map(Query::Exists));
    Ok(Query::Constant(Box::new(any)))
}

fn read_interval(field: &Field, bounds: Interval<&Value>, dates: &Dates) -> Result<Interval<f64>> {
    let read = |bound, rounding| {
        convert_bound(bound, |value| match field.kind {
            Kind::Date => Ok(dates.parse_json(value, rounding)? as f64),
            _ => read_number(value),
        })
    };
    // A rounded date is wholly inside an inclusive range, and wholly outside an exclusive one.
    let (lower, upper) = bounds;
    let is_included = |bound| matches!(bound, Bound::Included(_));
    Ok((
        read(lower, if is_included(lower) { Rounding::Down } else { Rounding::Up })?,
        read(upper, if is_included(upper) { Rounding::Up } else { Rounding::Down })?,
    ))
}

fn read_number(value: &Value) -> Result<f64> {
    let text = read_text("value", value)?;
    text.trim().parse().ok().filter(|number: &f64| number.is_finite()).ok_or_else(|| {
        let reason = format!("For input string: \"{text}\"");
        Error::query(format!("failed to create query: {reason}"))
            .caused_by(Error::new("number_format_exception", reason))
    })
}

fn convert_bound<T>(
    bound: Bound<&Value>,
    convert: impl Fn(&Value) -> Result<T>,
) -> Result<Bound<T>> {
    Ok(match bound {
        Bound::Included(value) => Bound::Included(convert(value)?),
        Bound::Excluded(value) => Bound::Excluded(convert(value)?),
        Bound::Unbounded => Bound::Unbounded,
    })
}
