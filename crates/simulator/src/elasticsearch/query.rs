//! Queries, reduced to the few kinds that Lucene runs.

mod dsl;
mod evaluate;
mod fields;
mod filter;
mod lucene;
mod random;
mod regexp;
mod simple;
mod text;

use std::collections::BTreeSet;
use std::ops::{Bound, RangeBounds, RangeInclusive};
use std::rc::Rc;

use super::budget::Budget;
use super::glob::Glob;
use super::mapping::{Field, Mapping};
use crate::store::TIME_FIELD;
pub use filter::Filter;
pub use regexp::Regexp;

/// What the parts of a request are read against.
#[derive(Clone, Copy)]
pub struct Context<'a> {
    pub mapping: &'a Mapping,
    pub now_ms: i64,
    /// Whether several shards take part in an aggregation even if only one has hits.
    pub has_many_shards: bool,
    pub budget: &'a Budget,
}

type Interval<T> = (Bound<T>, Bound<T>);

pub enum Query {
    All,
    Nothing,
    /// One term, or several in a row. It is scored by BM25, whereas the next three score 1.
    Phrase {
        field: Rc<Field>,
        terms: Vec<String>,
    },
    Terms {
        field: Rc<Field>,
        filter: TermFilter,
    },
    /// Numbers or dates in any of the intervals.
    Numbers {
        field: Rc<Field>,
        intervals: Vec<Interval<f64>>,
    },
    Exists(Rc<Field>),
    Bool(Bool),
    /// Any of the queries. The score is the best one, plus a share of the others.
    Best {
        queries: Vec<Query>,
        tie_breaker: f64,
    },
    /// The matches of a query, with the score 1.
    Constant(Box<Query>),
    Boost {
        query: Box<Query>,
        factor: f64,
    },
    /// The matches of a query, with a random score that replaces theirs or multiplies it.
    Random {
        query: Box<Query>,
        seed: i32,
        replaces_score: bool,
    },
}

pub enum TermFilter {
    AnyOf(BTreeSet<String>),
    Between(Interval<String>),
    Glob(Glob),
    Regexp(Regexp),
}

impl TermFilter {
    pub fn accepts(&self, term: &str) -> bool {
        match self {
            Self::AnyOf(terms) => terms.contains(term),
            Self::Between((lower, upper)) => {
                let bounds =
                    (lower.as_ref().map(String::as_str), upper.as_ref().map(String::as_str));
                RangeBounds::<str>::contains(&bounds, term)
            }
            Self::Glob(glob) => glob.matches(term),
            Self::Regexp(regexp) => regexp.matches(term),
        }
    }
}

/// How a clause takes part in a [`Bool`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Occur {
    Must,
    /// Like `Must`, without adding to the score.
    Filter,
    Should,
    MustNot,
}

pub struct Clause {
    occur: Occur,
    query: Query,
}

/// Without a required clause, at least one optional clause must match.
pub struct Bool {
    clauses: Vec<Clause>,
    minimum_should_match: usize,
}

impl Query {
    fn combine(occur: Occur, queries: impl IntoIterator<Item = Self>) -> Self {
        let clauses = queries.into_iter().map(|query| Clause { occur, query }).collect();
        Self::Bool(Bool { clauses, minimum_should_match: 0 })
    }

    /// Clauses that only exclude lines leave all the others.
    fn of_clauses(mut clauses: Vec<Clause>) -> Self {
        if clauses.iter().all(|clause| clause.occur == Occur::MustNot) {
            clauses.push(Clause { occur: Occur::Filter, query: Self::All });
        }
        Self::Bool(Bool { clauses, minimum_should_match: 0 })
    }

    /// `None` if there are no queries.
    fn best_of(mut queries: Vec<Self>, tie_breaker: f64) -> Option<Self> {
        if queries.len() > 1 { Some(Self::Best { queries, tie_breaker }) } else { queries.pop() }
    }

    fn boost(self, factor: Option<f64>) -> Self {
        match factor {
            Some(factor) => Self::Boost { query: Box::new(self), factor },
            None => self,
        }
    }

    /// The times outside which no line can match, so that the indices of other days need not be read.
    pub(crate) fn find_window_ms(&self) -> RangeInclusive<f64> {
        let limit = |bound: &Bound<f64>, open: f64| match bound {
            Bound::Included(at_ms) | Bound::Excluded(at_ms) => *at_ms,
            Bound::Unbounded => open,
        };
        let always = f64::NEG_INFINITY..=f64::INFINITY;
        match self {
            Self::Nothing => f64::INFINITY..=f64::NEG_INFINITY,
            Self::Numbers { field, intervals } => match intervals.as_slice() {
                [(lower, upper)] if field.name == TIME_FIELD => {
                    limit(lower, f64::NEG_INFINITY)..=limit(upper, f64::INFINITY)
                }
                _ => always,
            },
            Self::Bool(Bool { clauses, .. }) => clauses
                .iter()
                .filter(|clause| matches!(clause.occur, Occur::Must | Occur::Filter))
                .map(|clause| clause.query.find_window_ms())
                .fold(always, |all, one| all.start().max(*one.start())..=all.end().min(*one.end())),
            Self::Constant(query) | Self::Boost { query, .. } | Self::Random { query, .. } => {
                query.find_window_ms()
            }
            _ => always,
        }
    }
}
