//! Reads and computes the tree of a search's aggregations.

mod filters;
mod histogram;
mod metrics;
mod order;
mod ranges;
mod terms;
mod values;

use serde_json::{Map, Value, json};

use super::budget::Budget;
use super::error::{Error, Result};
use super::options::{Options, merge, read_object};
use super::query::Context;
use super::shard::Hit;

const CHILD_KEYS: [&str; 2] = ["aggs", "aggregations"];

trait Aggregation {
    /// The result for the hits of one bucket, or of the whole search.
    fn compute(&self, hits: &[Hit<'_>], budget: &Budget) -> Result<Value>;
}

/// The part of a request that defines one aggregation.
struct Definition<'a> {
    kind: &'a str,
    body: &'a Value,
    children: Aggregations,
    context: Context<'a>,
}

impl<'a> Definition<'a> {
    fn read_options(&self, known: &[&str]) -> Result<Options<'a>> {
        Options::read(self.kind, self.body, known)
    }

    fn build(self) -> Result<Box<dyn Aggregation>> {
        match self.kind {
            "terms" => terms::read(self),
            "date_histogram" => histogram::read_dates(self),
            "histogram" => histogram::read_numbers(self),
            "range" | "date_range" => ranges::read(self),
            "filter" => filters::read_one(self),
            "filters" => filters::read_many(self),
            "missing" => filters::read_missing(self),
            _ => metrics::read(&self),
        }
    }
}

struct Named {
    name: String,
    kind: String,
    meta: Option<Value>,
    aggregation: Box<dyn Aggregation>,
}

impl Named {
    fn read(name: &str, definition: &Value, context: Context<'_>) -> Result<Self> {
        context.budget.add_clause()?;
        let is_kind = |key: &&String| *key != "meta" && !CHILD_KEYS.contains(&key.as_str());
        let kind = read_object(name, definition)?.keys().find(is_kind);
        let kind = kind.ok_or_else(|| {
            Error::parsing(format!("Missing definition for aggregation [{name}]"))
        })?;
        let options =
            Options::read(name, definition, &[&CHILD_KEYS[..], &[kind, "meta"]].concat())?;
        // Only the shards with hits have a bucket whose key comes from the hits.
        let is_keyed_by_hits = matches!(kind.as_str(), "terms" | "histogram" | "date_histogram");
        let has_many_shards = context.has_many_shards && !is_keyed_by_hits;
        let children = Aggregations::read(options, Context { has_many_shards, ..context })?;
        Ok(Self {
            name: name.to_owned(),
            kind: kind.clone(),
            meta: options.get("meta").cloned(),
            aggregation: Definition { kind, body: options.require(kind)?, children, context }
                .build()?,
        })
    }
}

/// Aggregations of the same hits.
pub struct Aggregations(Vec<Named>);

impl Aggregations {
    /// Reads the `aggs` of a search or of another aggregation.
    pub fn read(parent: Options<'_>, context: Context<'_>) -> Result<Self> {
        let mut all = Vec::new();
        for definitions in CHILD_KEYS.iter().filter_map(|key| parent.get(key)) {
            for (name, definition) in read_object("aggs", definitions)? {
                all.push(Named::read(name, definition, context)?);
            }
        }
        Ok(Self(all))
    }

    pub fn compute(&self, hits: &[Hit<'_>], budget: &Budget) -> Result<Map<String, Value>> {
        let mut results = Map::new();
        for Named { name, meta, aggregation, .. } in &self.0 {
            budget.check_deadline()?;
            let head = meta.as_ref().map_or(json!({}), |meta| json!({ "meta": meta }));
            results.insert(name.clone(), merge(head, aggregation.compute(hits, budget)?));
        }
        Ok(results)
    }

    fn find(&self, name: &str) -> Option<&Named> {
        self.0.iter().find(|named| named.name == name)
    }

    /// Completes a bucket, whose `head` has its key, with the count and aggregations of its hits.
    fn write_bucket(&self, head: Value, hits: &[Hit<'_>], budget: &Budget) -> Result<Value> {
        budget.add_bucket()?;
        let counted = merge(head, json!({ "doc_count": hits.len() }));
        Ok(merge(counted, self.compute(hits, budget)?.into()))
    }
}

/// Unlike `json!`, this does not copy the value.
fn wrap(key: &str, value: impl Into<Value>) -> Value {
    [(key, value.into())].into_iter().collect()
}
