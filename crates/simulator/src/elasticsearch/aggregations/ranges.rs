//! The `range` and `date_range` aggregations.

use serde_json::{Map, Value};

use super::values::Values;
use super::{Aggregation, Aggregations, Definition, wrap};
use crate::elasticsearch::budget::Budget;
use crate::elasticsearch::dates::Rounding;
use crate::elasticsearch::error::{Error, Result};
use crate::elasticsearch::mapping::Kind;
use crate::elasticsearch::options::Options;
use crate::elasticsearch::shard::Hit;

/// It excludes its end. An open end is infinite.
struct Span {
    key: Option<String>,
    from: f64,
    to: f64,
}

struct Ranges {
    values: Values,
    spans: Vec<Span>,
    is_keyed: bool,
    children: Aggregations,
}

pub fn read(definition: Definition<'_>) -> Result<Box<dyn Aggregation>> {
    let options =
        definition.read_options(&["field", "missing", "format", "time_zone", "ranges", "keyed"])?;
    let values = Values::read_numeric(&definition, options)?;
    let is_date = values.kind() == Some(Kind::Date);
    if definition.kind == "date_range" && !is_date {
        return Err(Error::unsupported("a [date_range] of a field that is not a date"));
    }
    let mut spans = Vec::new();
    for span in options.list("ranges") {
        let span = Options::read("ranges", span, &["key", "from", "to"])?;
        let read_end = |key| match span.get(key).filter(|_| is_date) {
            Some(date) => Ok(Some(values.dates.parse_json(date, Rounding::Down)? as f64)),
            None => span.number(key),
        };
        spans.push(Span {
            key: span.text("key")?,
            from: read_end("from")?.unwrap_or(f64::NEG_INFINITY),
            to: read_end("to")?.unwrap_or(f64::INFINITY),
        });
    }
    if spans.is_empty() {
        return Err(Error::illegal_argument("No [ranges] specified for the aggregation").on_shard());
    }
    spans
        .sort_by(|left, right| left.from.total_cmp(&right.from).then(left.to.total_cmp(&right.to)));
    let is_keyed = options.flag("keyed")?.unwrap_or(false);
    Ok(Box::new(Ranges { values, spans, is_keyed, children: definition.children }))
}

impl Ranges {
    fn name(&self, span: &Span) -> String {
        let write_end = |end: f64| {
            if end.is_infinite() {
                return "*".to_owned();
            }
            self.values.write_date(end).unwrap_or_else(|| write_as_java(end))
        };
        span.key
            .clone()
            .unwrap_or_else(|| format!("{}-{}", write_end(span.from), write_end(span.to)))
    }

    fn write_head(&self, span: &Span) -> Value {
        let mut head = Map::new();
        if !self.is_keyed {
            head.insert("key".to_owned(), self.name(span).into());
        }
        for (key, end) in [("from", span.from), ("to", span.to)] {
            if end.is_finite() {
                self.values.write_number(&mut head, key, Some(end));
            }
        }
        head.into()
    }
}

impl Aggregation for Ranges {
    fn compute(&self, hits: &[Hit<'_>], budget: &Budget) -> Result<Value> {
        let mut buckets = Vec::new();
        for span in &self.spans {
            let is_inside = |hit: &&Hit<'_>| {
                self.values
                    .get_number(hit)
                    .is_some_and(|number| (span.from..span.to).contains(&number))
            };
            let inside: Vec<_> = hits.iter().filter(is_inside).copied().collect();
            buckets.push(self.children.write_bucket(self.write_head(span), &inside, budget)?);
        }
        if !self.is_keyed {
            return Ok(wrap("buckets", buckets));
        }
        let names = self.spans.iter().map(|span| self.name(span));
        Ok(wrap("buckets", names.zip(buckets).collect::<Map<_, _>>()))
    }
}

/// Java writes very large and very small numbers with an exponent, as in `1.0E7`.
fn write_as_java(number: f64) -> String {
    if number == 0.0 || (1e-3..1e7).contains(&number.abs()) {
        return format!("{number:?}");
    }
    let text = format!("{number:E}");
    if text.contains('.') { text } else { text.replace('E', ".0E") }
}
