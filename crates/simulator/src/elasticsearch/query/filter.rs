//! Narrows lists of hits by a further query.

use std::cell::RefCell;
use std::collections::HashMap;

use super::Query;
use crate::elasticsearch::budget::Budget;
use crate::elasticsearch::error::Result;
use crate::elasticsearch::shard::Hit;

/// The query runs once on each shard, however many buckets it is applied to.
pub struct Filter {
    query: Query,
    /// Whether each line matches, by the name of its index.
    matches: RefCell<HashMap<String, Vec<bool>>>,
}

impl Filter {
    pub fn new(query: Query) -> Self {
        Self { query, matches: RefCell::default() }
    }

    pub fn apply<'a>(&self, hits: &[Hit<'a>], budget: &Budget) -> Result<Vec<Hit<'a>>> {
        let mut known = self.matches.borrow_mut();
        let mut kept = Vec::new();
        for of_shard in hits.chunk_by(Hit::shares_shard) {
            let Some(Hit { shard, .. }) = of_shard.first() else { continue };
            let matches = known.entry(shard.index.to_owned()).or_default();
            if matches.is_empty() {
                matches.extend(self.query.score(shard, budget)?.iter().map(Option::is_some));
            }
            kept.extend(of_shard.iter().filter(|hit| matches.get(hit.position) == Some(&true)));
        }
        Ok(kept)
    }
}
