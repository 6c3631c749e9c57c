//! The `date_histogram` and `histogram` aggregations.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::order::{Bucket, Order};
use super::values::Values;
use super::{Aggregation, Aggregations, Definition, wrap};
use crate::elasticsearch::budget::Budget;
use crate::elasticsearch::dates::{Rounding, Unit, parse_duration_ms};
use crate::elasticsearch::error::{Error, Result};
use crate::elasticsearch::mapping::Kind;
use crate::elasticsearch::options::Options;
use crate::elasticsearch::shard::{Hit, Key};

const SHARED_OPTIONS: [&str; 7] =
    ["field", "missing", "offset", "min_doc_count", "extended_bounds", "order", "keyed"];
const DATE_OPTIONS: [&str; 4] = ["fixed_interval", "calendar_interval", "format", "time_zone"];

/// Where buckets start.
enum Grid {
    /// `shift_ms` is how much later than in UTC each bucket starts.
    Dates {
        unit: Unit,
        shift_ms: i64,
    },
    Numbers {
        interval: f64,
        offset: f64,
    },
}

impl Grid {
    /// The start of the bucket that lies `steps` after the one with `value`.
    fn find_start(&self, value: Key<'_>, steps: u8) -> Option<Key<'static>> {
        match (self, value) {
            (Self::Dates { unit, shift_ms }, Key::Long(at_ms)) => {
                let start_ms = unit.floor(at_ms.checked_sub(*shift_ms)?)?;
                Some(Key::Long(unit.add(start_ms, steps.into())? + shift_ms))
            }
            (Self::Dates { .. }, _) => None,
            (Self::Numbers { interval, offset }, _) => {
                // Aims at the middle of a later bucket, where rounding errors cannot matter.
                let ahead = if steps == 0 { 0.0 } else { f64::from(steps) + 0.5 };
                let number = ((value.to_number()? - offset) / interval + ahead).floor();
                Some(Key::Double(number * interval + offset))
            }
        }
    }
}

struct Histogram {
    values: Values,
    grid: Grid,
    min_doc_count: usize,
    /// Values whose buckets are listed even if they lie outside the data.
    bounds: Vec<Key<'static>>,
    order: Order,
    children: Aggregations,
}

pub(crate) fn read_dates(definition: Definition<'_>) -> Result<Box<dyn Aggregation>> {
    let options = definition.read_options(&[SHARED_OPTIONS.as_slice(), &DATE_OPTIONS].concat())?;
    let values = Values::read_numeric(&definition, options)?;
    if values.kind().is_some_and(|kind| kind != Kind::Date) {
        return Err(Error::unsupported("a [date_histogram] of a field that is not a date"));
    }
    let unit = match (options.text("fixed_interval")?, options.text("calendar_interval")?) {
        (Some(fixed), None) => {
            (parse_duration_ms(&fixed).filter(|length| *length > 0).map(Unit::Millis))
                .ok_or_else(|| options.refuse_value("fixed_interval"))?
        }
        (None, Some(calendar)) => {
            Unit::of_calendar(&calendar).ok_or_else(|| options.refuse_value("calendar_interval"))?
        }
        _ => {
            let reason = "[date_histogram] requires either [fixed_interval] or [calendar_interval]";
            return Err(Error::illegal_argument(reason));
        }
    };
    let offset_ms = options.text("offset")?.map_or(Some(0), |offset| parse_duration_ms(&offset));
    let offset_ms = offset_ms.ok_or_else(|| options.refuse_value("offset"))?;
    let grid = Grid::Dates { unit, shift_ms: offset_ms - values.dates.zone_ms };
    let bounds = read_bounds(options, |bounds, key| {
        let bound = bounds.require(key)?;
        let at_ms =
            bound.as_i64().map_or_else(|| values.dates.parse_json(bound, Rounding::Down), Ok)?;
        // Elasticsearch rounds a bound before it applies the offset.
        Ok(Some(Key::Long(at_ms.saturating_add(offset_ms))))
    })?;
    build(definition, options, values, grid, bounds)
}

pub(crate) fn read_numbers(definition: Definition<'_>) -> Result<Box<dyn Aggregation>> {
    let options = definition.read_options(&[SHARED_OPTIONS.as_slice(), &["interval"]].concat())?;
    let values = Values::read_numeric(&definition, options)?;
    let interval = options.number("interval")?.filter(|interval| *interval > 0.0);
    let interval =
        interval.ok_or_else(|| Error::illegal_argument("[interval] must be >0 in [histogram]"))?;
    let grid = Grid::Numbers { interval, offset: options.number("offset")?.unwrap_or(0.0) };
    let bounds = read_bounds(options, |bounds, key| Ok(bounds.number(key)?.map(Key::Double)))?;
    build(definition, options, values, grid, bounds)
}

fn read_bounds(
    options: Options<'_>,
    read: impl Fn(Options<'_>, &str) -> Result<Option<Key<'static>>>,
) -> Result<Vec<Key<'static>>> {
    let Some(bounds) = options.get("extended_bounds") else { return Ok(Vec::new()) };
    let bounds = Options::read("extended_bounds", bounds, &["min", "max"])?;
    match (read(bounds, "min")?, read(bounds, "max")?) {
        (Some(min), Some(max)) if min <= max => Ok(vec![min, max]),
        _ => Err(options.refuse_value("extended_bounds")),
    }
}

fn build(
    definition: Definition<'_>,
    options: Options<'_>,
    values: Values,
    grid: Grid,
    bounds: Vec<Key<'static>>,
) -> Result<Box<dyn Aggregation>> {
    options.accept_only("keyed", &["false"])?;
    Ok(Box::new(Histogram {
        values,
        grid,
        min_doc_count: options.count("min_doc_count")?.unwrap_or(0),
        bounds,
        order: Order::read(options, &definition.children)?.unwrap_or_else(Order::by_key),
        children: definition.children,
    }))
}

impl Histogram {
    fn find_start(&self, value: Key<'_>, steps: u8) -> Result<Key<'static>> {
        let start = self.grid.find_start(value, steps);
        start.ok_or_else(|| Error::unsupported("a bucket outside the calendar"))
    }

    fn add_empty_buckets(
        &self,
        groups: &mut BTreeMap<Key<'_>, Vec<Hit<'_>>>,
        budget: &Budget,
    ) -> Result<()> {
        for bound in &self.bounds {
            groups.entry(self.find_start(*bound, 0)?).or_default();
        }
        let (Some(&first), Some(&last)) = (groups.keys().next(), groups.keys().next_back()) else {
            return Ok(());
        };
        let (mut start, mut count) = (first, 0);
        while start < last {
            count += 1;
            budget.expect_buckets(count)?;
            groups.entry(start).or_default();
            start = self.find_start(start, 1)?;
        }
        Ok(())
    }

    fn write_key(&self, key: Key<'_>) -> Value {
        let date = match key {
            Key::Long(at_ms) => Some(self.values.dates.write(at_ms)),
            _ => key.to_number().and_then(|number| self.values.write_date(number)),
        };
        match date {
            Some(date) => json!({ "key_as_string": date, "key": key.to_json() }),
            None => json!({ "key": key.to_json() }),
        }
    }
}

impl Aggregation for Histogram {
    fn compute(&self, hits: &[Hit<'_>], budget: &Budget) -> Result<Value> {
        let mut groups: BTreeMap<Key<'_>, Vec<Hit<'_>>> = BTreeMap::new();
        for hit in hits {
            if let Some(value) = self.values.get(hit) {
                groups.entry(self.find_start(value, 0)?).or_default().push(*hit);
            }
        }
        if self.min_doc_count == 0 {
            self.add_empty_buckets(&mut groups, budget)?;
        }
        let buckets = groups.into_iter().map(|(key, hits)| Bucket { key, hits });
        let buckets = buckets.filter(|bucket| bucket.hits.len() >= self.min_doc_count).collect();
        let written =
            (self.order.sort(buckets, &self.children, budget)?.into_iter()).map(|bucket| {
                self.children.write_bucket(self.write_key(bucket.key), &bucket.hits, budget)
            });
        Ok(wrap("buckets", written.collect::<Result<Vec<_>>>()?))
    }
}
