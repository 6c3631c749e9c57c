//! The order of hits: `sort` and `search_after`.

use std::cmp::Ordering;
use std::rc::Rc;

use serde_json::{Value, json};

use super::dates::{Dates, Rounding};
use super::error::{Error, Result};
use super::mapping::{Field, Kind};
use super::options::{Options, read_only_entry};
use super::query::Context;
use super::shard::{Hit, Key};

pub(crate) const DIRECTIONS: [(&str, Direction); 2] =
    [("asc", Direction::Ascending), ("desc", Direction::Descending)];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    Ascending,
    Descending,
}

impl Direction {
    pub fn apply(self, ascending: Ordering) -> Ordering {
        if self == Self::Ascending { ascending } else { ascending.reverse() }
    }
}

enum Source {
    Score,
    Position,
    Field(Rc<Field>),
    /// A field that no line has.
    Unmapped,
}

pub struct Criterion {
    source: Source,
    kind: Kind,
    direction: Direction,
    puts_missing_first: bool,
    dates: Dates,
    writes_date: bool,
}

impl Criterion {
    pub fn by_score(context: Context<'_>) -> Result<Self> {
        Self::parse(&json!("_score"), context)
    }

    /// Reads `"level"`, `{"level": "desc"}` or `{"level": {"order": "desc"}}`.
    pub fn parse(criterion: &Value, context: Context<'_>) -> Result<Self> {
        let (name, body) = match criterion {
            Value::String(name) => (name.as_str(), &Value::Null),
            _ => read_only_entry("sort", criterion)?,
        };
        let body = if body.is_object() { body } else { &json!({ "order": body }) };
        let options =
            Options::read("sort", body, &["order", "missing", "unmapped_type", "format"])?;
        let (source, kind) = match name {
            "_score" => (Source::Score, Kind::Double),
            "_doc" => (Source::Position, Kind::Long),
            _ => match context.mapping.find(name)? {
                Some(field) => {
                    field.require_values()?;
                    (Source::Field(field.clone()), field.kind)
                }
                None => (Source::Unmapped, read_unmapped_type(name, options)?),
            },
        };
        let writes_date = options.get("format").is_some();
        if writes_date && kind != Kind::Date {
            return Err(options.refuse_value("format"));
        }
        let default = if name == "_score" { Direction::Descending } else { Direction::Ascending };
        let puts_missing_first =
            options.choose("missing", &[("_first", true), ("_last", false)])?;
        Ok(Self {
            source,
            kind,
            direction: options.choose("order", &DIRECTIONS)?.unwrap_or(default),
            puts_missing_first: puts_missing_first.unwrap_or(false),
            dates: Dates::read(options, context.now_ms)?,
            writes_date,
        })
    }

    pub(crate) fn is_score(&self) -> bool {
        matches!(self.source, Source::Score)
    }

    /// Whether it is the order that a search has without `sort`.
    pub fn is_default(&self) -> bool {
        self.is_score() && self.direction == Direction::Descending
    }

    /// A missing number counts as the extreme that puts it in its place. Missing text is `None`.
    pub fn read<'a>(&self, hit: &Hit<'a>) -> Option<Key<'a>> {
        let value = match &self.source {
            Source::Score => Some(Key::Double(round_score(hit.score))),
            Source::Position => i64::try_from(hit.position).ok().map(Key::Long),
            Source::Field(field) => hit.read(field),
            Source::Unmapped => None,
        };
        let is_lowest = self.puts_missing_first == (self.direction == Direction::Ascending);
        value.or(match self.kind {
            Kind::Long | Kind::Date => Some(Key::Long(if is_lowest { i64::MIN } else { i64::MAX })),
            Kind::Double => {
                Some(Key::Double(if is_lowest { f64::NEG_INFINITY } else { f64::INFINITY }))
            }
            _ => None,
        })
    }

    /// Reads a value of `search_after`.
    pub(crate) fn parse_key<'a>(&self, value: &'a Value) -> Result<Option<Key<'a>>> {
        let text = value.as_str();
        let key = match self.kind {
            Kind::Date => {
                let at_ms =
                    value.as_i64().map_or_else(|| self.dates.parse_json(value, Rounding::Down), Ok);
                Some(Key::Long(at_ms?))
            }
            Kind::Long => value.as_i64().or_else(|| text?.parse().ok()).map(Key::Long),
            Kind::Double if self.is_score() => value.as_f64().map(round_score).map(Key::Double),
            Kind::Double => value.as_f64().or_else(|| text?.parse().ok()).map(Key::Double),
            _ if value.is_null() => return Ok(None),
            _ => text.map(Key::Text),
        };
        key.map(Some).ok_or_else(|| {
            Error::illegal_argument(format!("Failed to parse search_after value [{value}]."))
                .on_shard()
        })
    }

    pub fn write_key(&self, key: Option<Key<'_>>) -> Value {
        match key {
            Some(Key::Long(at_ms)) if self.writes_date => self.dates.write(at_ms).into(),
            Some(Key::Double(score)) if self.is_score() => write_score(score),
            _ => key.map_or(Value::Null, Key::to_json),
        }
    }

    fn compare(&self, left: Option<Key<'_>>, right: Option<Key<'_>>) -> Ordering {
        match (left, right) {
            (Some(left), Some(right)) => self.direction.apply(left.cmp(&right)),
            _ if self.puts_missing_first => left.is_some().cmp(&right.is_some()),
            _ => left.is_none().cmp(&right.is_none()),
        }
    }
}

/// Compares two hits by their keys, of which each has one for every criterion.
pub fn compare(
    criteria: &[Criterion],
    left: &[Option<Key<'_>>],
    right: &[Option<Key<'_>>],
) -> Ordering {
    let mut orderings = (criteria.iter().zip(left).zip(right))
        .map(|((criterion, left), right)| criterion.compare(*left, *right));
    orderings.find(|ordering| ordering.is_ne()).unwrap_or(Ordering::Equal)
}

fn read_unmapped_type(name: &str, options: Options<'_>) -> Result<Kind> {
    let kinds =
        [Kind::Keyword, Kind::Long, Kind::Double, Kind::Date].map(|kind| (kind.name(), kind));
    let kind = options.choose("unmapped_type", &kinds)?;
    kind.ok_or_else(|| Error::query(format!("No mapping found for [{name}] in order to sort on")))
}

/// Lucene's scores have single precision, so those that differ by less are a tie.
#[expect(clippy::cast_possible_truncation, reason = "the loss of precision is the purpose")]
fn round_score(score: f64) -> f64 {
    f64::from(score as f32)
}

/// Writes only the digits that single precision needs.
#[expect(clippy::cast_possible_truncation, reason = "the loss of precision is the purpose")]
pub fn write_score(score: f64) -> Value {
    (score as f32).to_string().parse::<f64>().ok().into()
}
