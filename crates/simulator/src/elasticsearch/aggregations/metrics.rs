//! The aggregations that make no buckets.

use std::collections::BTreeSet;

use serde_json::{Map, Value, json};

use super::values::Values;
use super::{Aggregation, Definition, wrap};
use crate::elasticsearch::budget::Budget;
use crate::elasticsearch::error::{Error, Result};
use crate::elasticsearch::hits::{Page, Paging};
use crate::elasticsearch::options::merge;
use crate::elasticsearch::shard::Hit;

const DEFAULT_PERCENTS: [f64; 7] = [1.0, 5.0, 25.0, 50.0, 75.0, 95.0, 99.0];
/// One for each whole percent, and as many again. Each is written in every bucket.
const MAX_PERCENTS: usize = 200;

pub fn read(definition: &Definition<'_>) -> Result<Box<dyn Aggregation>> {
    let kind = definition.kind;
    let read_numbers = |statistic| -> Result<Box<dyn Aggregation>> {
        let options = definition.read_options(&["field", "missing", "format"])?;
        Ok(Box::new(Summary { values: Values::read_numeric(definition, options)?, statistic }))
    };
    let aggregation = match kind {
        "min" => read_numbers(Some(Statistic::Min))?,
        "max" => read_numbers(Some(Statistic::Max))?,
        "avg" => read_numbers(Some(Statistic::Average))?,
        "sum" => read_numbers(Some(Statistic::Sum))?,
        "stats" => read_numbers(None)?,
        "value_count" | "cardinality" => {
            // The count is exact, which satisfies any threshold of precision.
            let options = definition.read_options(&["field", "missing", "precision_threshold"])?;
            Box::new(Count {
                values: Values::read(definition, options)?,
                is_distinct: kind == "cardinality",
            })
        }
        "percentiles" => Box::new(Percentiles::read(definition)?),
        "top_hits" => {
            let options = definition.read_options(&Page::OPTIONS)?;
            Box::new(TopHits(Page::read(options, &Paging::TOP_HITS, definition.context)?))
        }
        _ => return Err(Error::unsupported(format!("the aggregation [{kind}]"))),
    };
    if !definition.children.0.is_empty() {
        return Err(Error::parsing(format!("[{kind}] cannot accept sub-aggregations")));
    }
    Ok(aggregation)
}

#[derive(Clone, Copy)]
enum Statistic {
    Min,
    Max,
    Average,
    Sum,
}

impl Statistic {
    const ALL: [(&str, Self); 4] =
        [("min", Self::Min), ("max", Self::Max), ("avg", Self::Average), ("sum", Self::Sum)];

    fn compute(self, numbers: &[f64]) -> Option<f64> {
        match self {
            Self::Min => numbers.iter().copied().reduce(f64::min),
            Self::Max => numbers.iter().copied().reduce(f64::max),
            Self::Average => (!numbers.is_empty()).then(|| sum(numbers) / numbers.len() as f64),
            Self::Sum => Some(sum(numbers)),
        }
    }
}

/// Kahan's summation, as in Elasticsearch. It keeps rounding errors from adding up.
fn sum(numbers: &[f64]) -> f64 {
    let (mut total, mut excess) = (0.0, 0.0);
    for number in numbers {
        let corrected = number - excess;
        let next = total + corrected;
        excess = (next - total) - corrected;
        total = next;
    }
    total
}

struct Summary {
    values: Values,
    /// `None` for `stats`, which has all of them.
    statistic: Option<Statistic>,
}

impl Aggregation for Summary {
    fn compute(&self, hits: &[Hit<'_>], _: &Budget) -> Result<Value> {
        let numbers: Vec<f64> = hits.iter().filter_map(|hit| self.values.get_number(hit)).collect();
        let mut result = Map::new();
        let statistics = match self.statistic {
            Some(statistic) => &[("value", statistic)][..],
            None => {
                result.insert("count".to_owned(), numbers.len().into());
                &Statistic::ALL
            }
        };
        for (name, statistic) in statistics {
            self.values.write_number(&mut result, name, statistic.compute(&numbers));
        }
        if numbers.is_empty() {
            result.shift_remove("sum_as_string");
        }
        Ok(result.into())
    }
}

struct Count {
    values: Values,
    is_distinct: bool,
}

impl Aggregation for Count {
    fn compute(&self, hits: &[Hit<'_>], _: &Budget) -> Result<Value> {
        let values = hits.iter().filter_map(|hit| self.values.get(hit));
        let count =
            if self.is_distinct { values.collect::<BTreeSet<_>>().len() } else { values.count() };
        Ok(json!({ "value": count }))
    }
}

struct Percentiles {
    values: Values,
    percents: Vec<f64>,
    is_keyed: bool,
}

impl Percentiles {
    fn read(definition: &Definition<'_>) -> Result<Self> {
        let options = definition.read_options(&["field", "missing", "percents", "keyed"])?;
        let read_percent =
            |text: &String| text.parse().ok().filter(|percent| (0.0..=100.0).contains(percent));
        let mut percents = match options.get("percents") {
            Some(_) => {
                (options.texts("percents")?.iter().map(read_percent).collect::<Option<Vec<_>>>())
                    .filter(|percents| (1..=MAX_PERCENTS).contains(&percents.len()))
                    .ok_or_else(|| options.refuse_value("percents"))?
            }
            None => DEFAULT_PERCENTS.to_vec(),
        };
        percents.sort_by(f64::total_cmp);
        let is_keyed = options.flag("keyed")?.unwrap_or(true);
        Ok(Self { values: Values::read_numeric(definition, options)?, percents, is_keyed })
    }
}

impl Aggregation for Percentiles {
    fn compute(&self, hits: &[Hit<'_>], _: &Budget) -> Result<Value> {
        let mut numbers: Vec<f64> =
            hits.iter().filter_map(|hit| self.values.get_number(hit)).collect();
        numbers.sort_by(f64::total_cmp);
        let (mut keyed, mut listed) = (Map::new(), Vec::new());
        for percent in &self.percents {
            let value = interpolate(&numbers, percent / 100.0);
            if self.is_keyed {
                self.values.write_number(&mut keyed, &format!("{percent:?}"), value);
            } else {
                let mut entry = Map::from_iter([("key".to_owned(), json!(percent))]);
                self.values.write_number(&mut entry, "value", value);
                listed.push(entry);
            }
        }
        Ok(if self.is_keyed { wrap("values", keyed) } else { wrap("values", listed) })
    }
}

/// The quantile of sorted numbers, between the two that are nearest to its rank.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "the rank lies between zero and the last position"
)]
fn interpolate(sorted: &[f64], quantile: f64) -> Option<f64> {
    let rank = quantile * sorted.len().checked_sub(1)? as f64;
    let (below, above) = (sorted.get(rank.floor() as usize)?, sorted.get(rank.ceil() as usize)?);
    Some(below + rank.fract() * (above - below))
}

struct TopHits(Page);

impl Aggregation for TopHits {
    fn compute(&self, hits: &[Hit<'_>], budget: &Budget) -> Result<Value> {
        let total = json!({ "total": { "value": hits.len(), "relation": "eq" } });
        Ok(wrap("hits", merge(total, self.0.write(hits, budget)?)))
    }
}
