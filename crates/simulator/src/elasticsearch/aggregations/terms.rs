//! The `terms` aggregation.
//!
//! As in Elasticsearch, each shard reports only its leading terms. The counts of a field with many
//! values may therefore be too low, and the response says by how much.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::order::{Bucket, Order};
use super::values::Values;
use super::{Aggregation, Aggregations, Definition, wrap};
use crate::elasticsearch::budget::Budget;
use crate::elasticsearch::error::{Error, Result};
use crate::elasticsearch::mapping::Kind;
use crate::elasticsearch::options::{Options, merge};
use crate::elasticsearch::query::{Regexp, TermFilter};
use crate::elasticsearch::shard::{Hit, Key};

const OPTIONS: [&str; 9] = [
    "field",
    "missing",
    "format",
    "size",
    "shard_size",
    "min_doc_count",
    "order",
    "include",
    "exclude",
];

struct Terms {
    values: Values,
    size: usize,
    shard_size: usize,
    has_many_shards: bool,
    min_doc_count: usize,
    order: Order,
    include: Option<TermFilter>,
    exclude: Option<TermFilter>,
    children: Aggregations,
}

pub fn read(definition: Definition<'_>) -> Result<Box<dyn Aggregation>> {
    let options = definition.read_options(&OPTIONS)?;
    let values = Values::read(&definition, options)?;
    let size = options.count("size")?.unwrap_or(10);
    if size == 0 {
        return Err(Error::illegal_argument("[size] must be greater than 0 in [terms]"));
    }
    let min_doc_count = options.count("min_doc_count")?.unwrap_or(1);
    if min_doc_count == 0 {
        return Err(options.refuse_value("min_doc_count"));
    }
    let order = Order::read(options, &definition.children)?.unwrap_or_else(Order::by_count);
    // Elasticsearch's default asks each shard for half as many again, and ten more.
    let default_shard_size =
        if order.is_by_key() { size } else { size.saturating_add(size / 2 + 10) };
    Ok(Box::new(Terms {
        size,
        shard_size: options.count("shard_size")?.unwrap_or(default_shard_size).max(size),
        has_many_shards: definition.context.has_many_shards,
        min_doc_count,
        order,
        include: read_filter(options, "include", &values)?,
        exclude: read_filter(options, "exclude", &values)?,
        values,
        children: definition.children,
    }))
}

fn read_filter(options: Options<'_>, key: &str, values: &Values) -> Result<Option<TermFilter>> {
    let Some(filter) = options.get(key) else { return Ok(None) };
    match filter {
        _ if values.kind().is_some_and(Kind::is_numeric) => {
            Err(Error::unsupported(format!("[{key}] for a numeric field in [terms]")))
        }
        Value::String(pattern) => Ok(Some(TermFilter::Regexp(Regexp::parse(pattern, false)?))),
        Value::Array(_) => Ok(Some(TermFilter::AnyOf(options.texts(key)?.into_iter().collect()))),
        _ => Err(options.refuse_value(key)),
    }
}

impl Terms {
    fn group<'a>(&'a self, hits: &[Hit<'a>]) -> Vec<Bucket<'a>> {
        let mut groups: BTreeMap<Key<'_>, Vec<Hit<'_>>> = BTreeMap::new();
        for hit in hits {
            if let Some(key) = self.values.get(hit) {
                groups.entry(key).or_default().push(*hit);
            }
        }
        let buckets = groups.into_iter().map(|(key, hits)| Bucket { key, hits });
        buckets.filter(|bucket| self.admits(bucket.key)).collect()
    }

    fn admits(&self, key: Key<'_>) -> bool {
        let Key::Text(term) = key else { return true };
        self.include.as_ref().is_none_or(|filter| filter.accepts(term))
            && self.exclude.as_ref().is_none_or(|filter| !filter.accepts(term))
    }

    /// Keeps the first `size` buckets, and returns how many lines the others had.
    fn cut(&self, buckets: &mut Vec<Bucket<'_>>, size: usize, budget: &Budget) -> Result<usize> {
        *buckets = self.order.sort(std::mem::take(buckets), &self.children, budget)?;
        Ok(buckets.drain(size.min(buckets.len())..).map(|bucket| bucket.hits.len()).sum())
    }

    /// How many lines a term may have in a shard that did not report it. `None` if nobody can tell.
    fn bound_error(&self, reported: &[Bucket<'_>]) -> Option<usize> {
        if reported.len() < self.shard_size || self.order.is_by_key() {
            return Some(0);
        }
        reported.last().filter(|_| self.order.is_by_count()).map(|last| last.hits.len())
    }

    fn write_key(&self, key: Key<'_>) -> Value {
        match key.to_number().and_then(|number| self.values.write_date(number)) {
            Some(date) => json!({ "key": key.to_json(), "key_as_string": date }),
            None => json!({ "key": key.to_json() }),
        }
    }
}

impl Aggregation for Terms {
    fn compute(&self, hits: &[Hit<'_>], budget: &Budget) -> Result<Value> {
        let mut merged: BTreeMap<Key<'_>, Vec<Hit<'_>>> = BTreeMap::new();
        let (mut other_lines, mut errors) = (0, Vec::new());
        for of_shard in hits.chunk_by(Hit::shares_shard) {
            let mut reported = self.group(of_shard);
            other_lines += self.cut(&mut reported, self.shard_size, budget)?;
            errors.push(self.bound_error(&reported));
            for Bucket { key, hits } in reported {
                merged.entry(key).or_default().extend(hits);
            }
        }
        let buckets = merged.into_iter().map(|(key, hits)| Bucket { key, hits });
        let mut buckets =
            buckets.filter(|bucket| bucket.hits.len() >= self.min_doc_count).collect();
        other_lines += self.cut(&mut buckets, self.size, budget)?;
        let error = match errors.iter().copied().sum::<Option<usize>>() {
            None => json!(-1),
            Some(_) if errors.len() == 1 && !self.has_many_shards => json!(0),
            Some(error) => json!(error),
        };
        let written = (buckets.iter()).map(|bucket| {
            self.children.write_bucket(self.write_key(bucket.key), &bucket.hits, budget)
        });
        let head =
            json!({ "doc_count_error_upper_bound": error, "sum_other_doc_count": other_lines });
        Ok(merge(head, wrap("buckets", written.collect::<Result<Vec<_>>>()?)))
    }
}
