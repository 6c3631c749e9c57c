//! The order of the buckets of `terms` and the histograms.

use std::cmp::Ordering;

use serde_json::Value;

use super::Aggregations;
use crate::elasticsearch::budget::Budget;
use crate::elasticsearch::error::{Error, Result};
use crate::elasticsearch::options::{Options, read_only_entry};
use crate::elasticsearch::shard::{Hit, Key};
use crate::elasticsearch::sort::{DIRECTIONS, Direction};

pub struct Bucket<'a> {
    pub key: Key<'a>,
    pub hits: Vec<Hit<'a>>,
}

#[derive(PartialEq)]
enum Measure {
    Key,
    Count,
    /// A number in the result of a child aggregation.
    Child {
        name: String,
        pointer: String,
        /// What a bucket without values counts as.
        if_empty: Option<f64>,
    },
}

#[derive(PartialEq)]
struct Criterion {
    measure: Measure,
    direction: Direction,
}

/// Ties are in the order of their keys.
pub struct Order(Vec<Criterion>);

impl Order {
    pub fn by_key() -> Self {
        Self(vec![Criterion { measure: Measure::Key, direction: Direction::Ascending }])
    }

    pub(crate) fn by_count() -> Self {
        Self(vec![Criterion { measure: Measure::Count, direction: Direction::Descending }])
    }

    /// `None` if the options name no order.
    pub fn read(options: Options<'_>, children: &Aggregations) -> Result<Option<Self>> {
        let mut criteria = Vec::new();
        for criterion in options.list("order") {
            let (path, _) = read_only_entry("order", criterion)?;
            let direction =
                Options::read("order", criterion, &[path])?.choose(path, &DIRECTIONS)?;
            criteria.push(Criterion {
                measure: read_measure(path, children)
                    .ok_or_else(|| Error::unsupported(format!("ordering buckets by [{path}]")))?,
                direction: direction.ok_or_else(|| options.refuse_value("order"))?,
            });
        }
        Ok((!criteria.is_empty()).then_some(Self(criteria)))
    }

    pub(crate) fn is_by_key(&self) -> bool {
        self.0.first().is_some_and(|first| first.measure == Measure::Key)
    }

    pub(crate) fn is_by_count(&self) -> bool {
        self.0.first() == Self::by_count().0.first()
    }

    pub fn sort<'a>(
        &self,
        buckets: Vec<Bucket<'a>>,
        children: &Aggregations,
        budget: &Budget,
    ) -> Result<Vec<Bucket<'a>>> {
        let mut measured = Vec::new();
        for bucket in buckets {
            budget.check_deadline()?;
            let measures = self.0.iter().map(|by| by.measure.take(&bucket, children, budget));
            measured.push((measures.collect::<Result<Vec<_>>>()?, bucket));
        }
        measured.sort_by(|(left_measures, left), (right_measures, right)| {
            self.compare(left_measures, right_measures).then(left.key.cmp(&right.key))
        });
        Ok(measured.into_iter().map(|(_, bucket)| bucket).collect())
    }

    /// A bucket without a value comes last in either direction.
    fn compare(&self, left: &[Option<Key<'_>>], right: &[Option<Key<'_>>]) -> Ordering {
        let mut orderings =
            self.0.iter().zip(left.iter().zip(right)).map(|(by, pair)| match pair {
                (Some(left), Some(right)) => by.direction.apply(left.cmp(right)),
                (left, right) => left.is_none().cmp(&right.is_none()),
            });
        orderings.find(|ordering| ordering.is_ne()).unwrap_or(Ordering::Equal)
    }
}

/// Reads a path such as `_count`, `slowest` or `latency.99`.
fn read_measure(path: &str, children: &Aggregations) -> Option<Measure> {
    let (name, property) = match path {
        "_key" => return Some(Measure::Key),
        "_count" => return Some(Measure::Count),
        _ => path.split_once(['.', '[']).unwrap_or((path, "")),
    };
    let (kind, property) = (children.find(name)?.kind.as_str(), property.trim_end_matches(']'));
    let pointer = match (kind, property) {
        ("min" | "max" | "avg" | "sum" | "value_count" | "cardinality", "" | "value") => {
            "/value".to_owned()
        }
        ("filter" | "missing", "" | "doc_count") => "/doc_count".to_owned(),
        ("stats", property @ ("count" | "min" | "max" | "avg" | "sum")) => format!("/{property}"),
        ("percentiles", percent) => format!("/values/{:?}", percent.parse::<f64>().ok()?),
        _ => return None,
    };
    let if_empty = match (kind, property) {
        ("min", _) | (_, "min") => Some(f64::INFINITY),
        ("max", _) | (_, "max") => Some(f64::NEG_INFINITY),
        _ => None,
    };
    Some(Measure::Child { name: name.to_owned(), pointer, if_empty })
}

impl Measure {
    fn take<'a>(
        &self,
        bucket: &Bucket<'a>,
        children: &Aggregations,
        budget: &Budget,
    ) -> Result<Option<Key<'a>>> {
        match self {
            Self::Key => Ok(Some(bucket.key)),
            Self::Count => Ok(Some(Key::Double(bucket.hits.len() as f64))),
            Self::Child { name, pointer, if_empty } => {
                let child = children
                    .find(name)
                    .map(|child| child.aggregation.compute(&bucket.hits, budget));
                let result = child.transpose()?.unwrap_or(Value::Null);
                let number = result.pointer(pointer).ok_or_else(|| {
                    Error::unsupported(format!(
                        "ordering buckets by a value that [{name}] does not list"
                    ))
                })?;
                Ok(number.as_f64().or(*if_empty).map(Key::Double))
            }
        }
    }
}
