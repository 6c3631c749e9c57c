//! The aggregations whose buckets are conditions: `filter`, `filters` and `missing`.

use std::collections::HashSet;

use serde_json::{Map, Value, json};

use super::values::Values;
use super::{Aggregation, Aggregations, Definition, wrap};
use crate::elasticsearch::budget::Budget;
use crate::elasticsearch::error::Result;
use crate::elasticsearch::query::{Filter, Query};
use crate::elasticsearch::shard::Hit;

struct One {
    filter: Filter,
    children: Aggregations,
}

pub(crate) fn read_one(definition: Definition<'_>) -> Result<Box<dyn Aggregation>> {
    let filter = Filter::new(Query::parse(definition.body, definition.context)?);
    Ok(Box::new(One { filter, children: definition.children }))
}

impl Aggregation for One {
    fn compute(&self, hits: &[Hit<'_>], budget: &Budget) -> Result<Value> {
        self.children.write_bucket(json!({}), &self.filter.apply(hits, budget)?, budget)
    }
}

struct Many {
    /// The names are empty if the request has a list of filters, and the response is then a list too.
    filters: Vec<(String, Filter)>,
    is_keyed: bool,
    /// The name of the bucket for the hits that pass no filter, if it is wanted.
    other_name: Option<String>,
    children: Aggregations,
}

pub(crate) fn read_many(definition: Definition<'_>) -> Result<Box<dyn Aggregation>> {
    let options = definition.read_options(&["filters", "other_bucket", "other_bucket_key"])?;
    let named = options.require("filters")?.as_object();
    let mut clauses: Vec<(&str, &Value)> = match named {
        Some(named) => named.iter().map(|(name, clause)| (name.as_str(), clause)).collect(),
        None => options.list("filters").iter().map(|clause| ("", clause)).collect(),
    };
    clauses.sort_by_key(|(name, _)| *name);
    let filters = clauses.into_iter().map(|(name, clause)| {
        Ok((name.to_owned(), Filter::new(Query::parse(clause, definition.context)?)))
    });
    let other_name = options.text("other_bucket_key")?;
    let has_other = options.flag("other_bucket")?.unwrap_or(other_name.is_some());
    Ok(Box::new(Many {
        filters: filters.collect::<Result<_>>()?,
        is_keyed: named.is_some(),
        other_name: has_other.then(|| other_name.unwrap_or_else(|| "_other_".to_owned())),
        children: definition.children,
    }))
}

impl Aggregation for Many {
    fn compute(&self, hits: &[Hit<'_>], budget: &Budget) -> Result<Value> {
        let identify = |hit: &Hit<'_>| std::ptr::from_ref(hit.line);
        let mut buckets = Vec::new();
        let mut passed = HashSet::new();
        for (name, filter) in &self.filters {
            let kept = filter.apply(hits, budget)?;
            if self.other_name.is_some() {
                passed.extend(kept.iter().map(identify));
            }
            buckets.push((name.clone(), self.children.write_bucket(json!({}), &kept, budget)?));
        }
        if let Some(name) = &self.other_name {
            let others: Vec<_> =
                hits.iter().filter(|hit| !passed.contains(&identify(hit))).copied().collect();
            buckets.push((name.clone(), self.children.write_bucket(json!({}), &others, budget)?));
        }
        Ok(if self.is_keyed {
            wrap("buckets", buckets.into_iter().collect::<Map<_, _>>())
        } else {
            wrap("buckets", buckets.into_iter().map(|(_, bucket)| bucket).collect::<Vec<_>>())
        })
    }
}

struct Missing {
    values: Values,
    children: Aggregations,
}

pub(crate) fn read_missing(definition: Definition<'_>) -> Result<Box<dyn Aggregation>> {
    let values = Values::read(&definition, definition.read_options(&["field"])?)?;
    Ok(Box::new(Missing { values, children: definition.children }))
}

impl Aggregation for Missing {
    fn compute(&self, hits: &[Hit<'_>], budget: &Budget) -> Result<Value> {
        let lacking: Vec<_> =
            hits.iter().filter(|hit| self.values.get(hit).is_none()).copied().collect();
        self.children.write_bucket(json!({}), &lacking, budget)
    }
}
