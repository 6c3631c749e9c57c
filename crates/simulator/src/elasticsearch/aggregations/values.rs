//! The field that an aggregation reads.

use std::rc::Rc;

use serde_json::{Map, Value};

use super::Definition;
use crate::elasticsearch::dates::{Dates, Rounding};
use crate::elasticsearch::error::{Error, Result};
use crate::elasticsearch::mapping::{Field, Kind};
use crate::elasticsearch::options::Options;
use crate::elasticsearch::shard::{Hit, Key};
use crate::store::Scalar;

pub struct Values {
    /// `None` if it is not mapped.
    field: Option<Rc<Field>>,
    /// What a line without a value counts as.
    missing: Option<Scalar>,
    pub dates: Dates,
}

impl Values {
    /// Reads `field`, `missing`, `format` and `time_zone`.
    pub fn read(definition: &Definition<'_>, options: Options<'_>) -> Result<Self> {
        let field = definition.context.mapping.find(&options.require_text("field")?)?;
        field.as_deref().map(Field::require_values).transpose()?;
        let kind = field.as_ref().map(|field| field.kind);
        if options.get("format").is_some() && kind.is_some_and(|kind| kind != Kind::Date) {
            return Err(Error::unsupported("[format] for a field that is not a date"));
        }
        let dates = Dates::read(options, definition.context.now_ms)?;
        let missing = match (options.get("missing"), kind) {
            (None, _) => None,
            (Some(date), Some(Kind::Date)) => {
                Some(Scalar::Time(dates.parse_json(date, Rounding::Down)?))
            }
            (Some(_), Some(Kind::Long)) => {
                options.parse("missing", "a whole number")?.map(Scalar::Long)
            }
            (Some(_), Some(Kind::Double)) => options.number("missing")?.map(Scalar::Double),
            (Some(value), None) if value.is_number() => {
                options.number("missing")?.map(Scalar::Double)
            }
            (Some(_), _) => options.text("missing")?.map(Scalar::from),
        };
        Ok(Self { field, missing, dates })
    }

    pub(crate) fn read_numeric(definition: &Definition<'_>, options: Options<'_>) -> Result<Self> {
        let values = Self::read(definition, options)?;
        match values.field.as_deref().filter(|field| !field.kind.is_numeric()) {
            Some(Field { name, kind, .. }) => Err(Error::illegal_argument(format!(
                "Field [{name}] of type [{}] is not supported for aggregation [{}]",
                kind.name(),
                definition.kind
            ))
            .on_shard()),
            None => Ok(values),
        }
    }

    pub fn kind(&self) -> Option<Kind> {
        self.field.as_ref().map(|field| field.kind)
    }

    pub fn get<'a>(&'a self, hit: &Hit<'a>) -> Option<Key<'a>> {
        let value = self.field.as_ref().and_then(|field| hit.read(field));
        value.or_else(|| self.missing.as_ref().map(Key::from))
    }

    pub(crate) fn get_number(&self, hit: &Hit<'_>) -> Option<f64> {
        self.get(hit)?.to_number()
    }

    /// Adds a number to a result. A date is also written as text.
    pub(crate) fn write_number(
        &self,
        result: &mut Map<String, Value>,
        key: &str,
        number: Option<f64>,
    ) {
        result.insert(key.to_owned(), number.into());
        if let Some(date) = number.and_then(|number| self.write_date(number)) {
            result.insert(format!("{key}_as_string"), date.into());
        }
    }

    /// The number as a date, if the field holds dates.
    #[expect(clippy::cast_possible_truncation, reason = "a date has no fraction of a millisecond")]
    pub(crate) fn write_date(&self, number: f64) -> Option<String> {
        (self.kind() == Some(Kind::Date)).then(|| self.dates.write(number as i64))
    }
}
