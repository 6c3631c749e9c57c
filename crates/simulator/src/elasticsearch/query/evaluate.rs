//! Runs a query on all lines of a shard at once.

use std::ops::RangeBounds;

use super::{Bool, Occur, Query, random};
use crate::elasticsearch::budget::Budget;
use crate::elasticsearch::error::Result;
use crate::elasticsearch::mapping::Kind;
use crate::elasticsearch::postings::Scores;
use crate::elasticsearch::shard::{Hit, Key, Shard};
use crate::store::Document;

impl Query {
    pub(crate) fn find_hits<'a>(
        &self,
        shard: &'a Shard<'a>,
        budget: &Budget,
    ) -> Result<Vec<Hit<'a>>> {
        let scored = shard.lines().iter().zip(self.score(shard, budget)?).enumerate();
        Ok(scored
            .filter_map(|(position, (line, score))| {
                Some(Hit { shard, line, position, score: score? })
            })
            .collect())
    }

    pub fn score(&self, shard: &Shard<'_>, budget: &Budget) -> Result<Scores> {
        budget.check_deadline()?;
        let select = |accepts: &dyn Fn(&Document) -> bool| -> Scores {
            shard.lines().iter().map(|line| accepts(line).then_some(1.0)).collect()
        };
        let rescore = |query: &Self, change: &dyn Fn(usize, f64) -> f64| -> Result<Scores> {
            let scores = query.score(shard, budget)?.into_iter().enumerate();
            Ok(scores.map(|(position, score)| Some(change(position, score?))).collect())
        };
        Ok(match self {
            Self::All => select(&|_| true),
            Self::Nothing => select(&|_| false),
            Self::Phrase { field, terms } => shard.invert(field).score_phrase(terms),
            Self::Terms { field, filter } => {
                shard.invert(field).select(|term| filter.accepts(term))
            }
            Self::Numbers { field, intervals } => select(&|line| {
                let number = field.read(line).and_then(|value| Key::from(value).to_number());
                number.is_some_and(|number| intervals.iter().any(|span| span.contains(&number)))
            }),
            Self::Exists(field) => match field.kind {
                Kind::Index | Kind::Id | Kind::Ignored => shard.invert(field).select(|_| true),
                _ => select(&|line| field.read(line).is_some()),
            },
            Self::Bool(bool) => bool.score(shard, budget)?,
            Self::Best { queries, tie_breaker } => {
                score_best(queries, *tie_breaker, shard, budget)?
            }
            Self::Constant(query) => rescore(query, &|_, _| 1.0)?,
            Self::Boost { query, factor } => rescore(query, &|_, score| score * factor)?,
            Self::Random { query, seed, replaces_score } => rescore(query, &|position, score| {
                let drawn = random::draw(*seed, shard.index, position);
                if *replaces_score { drawn } else { drawn * score }
            })?,
        })
    }
}

impl Bool {
    fn score(&self, shard: &Shard<'_>, budget: &Budget) -> Result<Scores> {
        #[derive(Clone, Default)]
        struct Tally {
            score: f64,
            optional_matches: usize,
            is_rejected: bool,
        }
        let mut tallies = vec![Tally::default(); shard.lines().len()];
        for clause in &self.clauses {
            for (tally, score) in tallies.iter_mut().zip(clause.query.score(shard, budget)?) {
                match (clause.occur, score) {
                    (Occur::Must | Occur::Filter, None) | (Occur::MustNot, Some(_)) => {
                        tally.is_rejected = true;
                    }
                    (Occur::Must, Some(score)) => tally.score += score,
                    (Occur::Should, Some(score)) => {
                        tally.score += score;
                        tally.optional_matches += 1;
                    }
                    (Occur::Filter, Some(_)) | (Occur::Should | Occur::MustNot, None) => {}
                }
            }
        }
        let has_required =
            self.clauses.iter().any(|clause| matches!(clause.occur, Occur::Must | Occur::Filter));
        let minimum = self.minimum_should_match.max(usize::from(!has_required));
        let matches = |tally: &Tally| !tally.is_rejected && tally.optional_matches >= minimum;
        Ok(tallies.iter().map(|tally| matches(tally).then_some(tally.score)).collect())
    }
}

fn score_best(
    queries: &[Query],
    tie_breaker: f64,
    shard: &Shard<'_>,
    budget: &Budget,
) -> Result<Scores> {
    #[derive(Clone, Default)]
    struct Tally {
        best: f64,
        others: f64,
    }
    let mut tallies: Vec<Option<Tally>> = vec![None; shard.lines().len()];
    for query in queries {
        for (tally, score) in tallies.iter_mut().zip(query.score(shard, budget)?) {
            if let Some(score) = score {
                let tally = tally.get_or_insert_default();
                tally.others += tally.best.min(score);
                tally.best = tally.best.max(score);
            }
        }
    }
    let total = |tally: Tally| tally.best + tie_breaker * tally.others;
    Ok(tallies.into_iter().map(|tally| tally.map(total)).collect())
}
