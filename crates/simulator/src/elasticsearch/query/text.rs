//! Searches for text in one field or several. The `match` queries and both query string syntaxes use it.

use std::rc::Rc;

use serde_json::Value;

use super::fields::{match_pattern, match_term};
use super::{Bool, Context, Occur, Query, TermFilter};
use crate::elasticsearch::analyzer::analyze;
use crate::elasticsearch::dates::Dates;
use crate::elasticsearch::error::{Error, Result};
use crate::elasticsearch::glob::Glob;
use crate::elasticsearch::mapping::{Field, Kind};
use crate::elasticsearch::options::Options;

const OPERATORS: [(&str, Occur); 2] = [("or", Occur::Should), ("and", Occur::Must)];

#[derive(Clone)]
struct Target {
    field: Rc<Field>,
    boost: Option<f64>,
}

/// The fields to search, and the options that say how.
#[derive(Clone)]
pub struct TextSearch<'a> {
    pub context: Context<'a>,
    targets: Vec<Target>,
    /// How the words of a text are combined.
    pub operator: Occur,
    pub minimum_should_match: Option<Minimum>,
    pub tie_breaker: f64,
    /// Whether a value that does not suit a field matches nothing there, instead of being an error.
    is_lenient: bool,
    analyzes_wildcard: bool,
    pub dates: Dates,
}

impl<'a> TextSearch<'a> {
    /// `patterns` name the fields, as in `message^2` or `request.*`. Without any, all are searched.
    pub fn read(options: Options<'_>, patterns: &[String], context: Context<'a>) -> Result<Self> {
        let all_fields = ["*".to_owned()];
        let patterns = if patterns.is_empty() { &all_fields } else { patterns };
        let mut targets: Vec<Target> = Vec::new();
        for pattern in patterns {
            let (name, boost) = match pattern.split_once('^') {
                Some((name, boost)) => (name, Some(parse_boost(boost)?)),
                None => (pattern.as_str(), None),
            };
            for field in context.mapping.expand(name)? {
                match targets.iter_mut().find(|known| known.field.name == field.name) {
                    Some(known) => {
                        known.boost = Some(known.boost.unwrap_or(1.0) * boost.unwrap_or(1.0))
                    }
                    None => targets.push(Target { field, boost }),
                }
            }
        }
        let operator = options.choose("operator", &OPERATORS)?;
        let operator = operator.or(options.choose("default_operator", &OPERATORS)?);
        Ok(Self {
            context,
            targets,
            operator: operator.unwrap_or(Occur::Should),
            minimum_should_match: Minimum::read(options)?,
            tie_breaker: options.number("tie_breaker")?.unwrap_or(0.0),
            is_lenient: options.flag("lenient")?.unwrap_or(patterns.iter().any(|name| name == "*")),
            analyzes_wildcard: options.flag("analyze_wildcard")?.unwrap_or(false),
            dates: Dates::read(options, context.now_ms)?,
        })
    }

    /// The same search in the fields of another pattern.
    pub(crate) fn aim_at(&self, pattern: &str) -> Result<Self> {
        let fields = self.context.mapping.expand(pattern)?.into_iter();
        let targets = fields.map(|field| Target { field, boost: None }).collect();
        Ok(Self { targets, ..self.clone() })
    }

    /// Builds a query for each field, and takes the best. `None` if none of them gives a query.
    pub(crate) fn in_each_field(
        &self,
        build: impl Fn(&Rc<Field>) -> Result<Option<Query>>,
    ) -> Result<Option<Query>> {
        if self.targets.is_empty() {
            return Ok(Some(Query::Nothing));
        }
        let mut queries = Vec::new();
        for Target { field, boost } in &self.targets {
            self.context.budget.add_clause()?;
            match build(field) {
                Ok(query) => queries.extend(query.map(|query| query.boost(*boost))),
                Err(error) if self.is_lenient && error.is_from_shard() => {
                    queries.push(Query::Nothing)
                }
                Err(error) => return Err(error),
            }
        }
        Ok(Query::best_of(queries, self.tie_breaker))
    }

    /// `None` if the text has no word.
    pub fn match_words(&self, text: &str) -> Result<Option<Query>> {
        self.match_analyzed(text, |field, terms| {
            let words = terms.into_iter().map(|term| match_word(field, term)).collect();
            self.join_words(words)
        })
    }

    /// `None` if the text has no word.
    pub fn match_phrase(&self, text: &str) -> Result<Option<Query>> {
        self.match_analyzed(text, |field, terms| {
            (!terms.is_empty()).then(|| Query::Phrase { field: field.clone(), terms })
        })
    }

    pub fn match_prefix(&self, prefix: &str) -> Result<Option<Query>> {
        self.in_each_field(|field| {
            let start_with = |prefix: &str| {
                match_pattern(field, "prefix", TermFilter::Glob(Glob::prefix(prefix)))
            };
            if field.kind != Kind::Text || !self.analyzes_wildcard {
                return start_with(&normalize(field, prefix)).map(Some);
            }
            let mut terms = self.split(prefix)?;
            let Some(last) = terms.pop() else { return Ok(None) };
            let words = terms.into_iter().map(|term| match_word(field, term));
            Ok(self.join_words(words.chain([start_with(&last)?]).collect()))
        })
    }

    /// Only a text field splits the text into terms. The others compare it whole.
    fn match_analyzed(
        &self,
        text: &str,
        build: impl Fn(&Rc<Field>, Vec<String>) -> Option<Query>,
    ) -> Result<Option<Query>> {
        self.in_each_field(|field| match field.kind {
            Kind::Text => Ok(build(field, self.split(text)?)),
            _ => match_term(field, &Value::from(text), &self.dates).map(Some),
        })
    }

    fn split(&self, text: &str) -> Result<Vec<String>> {
        analyze(text)
            .map(|term| self.context.budget.add_clause().map(|()| term.into_owned()))
            .collect()
    }

    fn join_words(&self, mut words: Vec<Query>) -> Option<Query> {
        if words.len() < 2 {
            return words.pop();
        }
        Some(Minimum::apply(self.minimum_should_match, Query::combine(self.operator, words)))
    }
}

fn match_word(field: &Rc<Field>, term: String) -> Query {
    Query::Phrase { field: field.clone(), terms: vec![term] }
}

/// A pattern or a bound is not split into words, but a text field puts it in lower case.
pub fn normalize(field: &Field, text: &str) -> String {
    if field.kind == Kind::Text { text.to_lowercase() } else { text.to_owned() }
}

pub(crate) fn parse_boost(text: &str) -> Result<f64> {
    let boost = text.parse().ok().filter(|boost: &f64| boost.is_finite() && *boost >= 0.0);
    boost.ok_or_else(|| Error::parsing(format!("[{text}] is not a boost")))
}

/// A `minimum_should_match` such as `2`, `-1` or `75%`.
#[derive(Clone, Copy)]
pub struct Minimum {
    amount: u16,
    is_percentage: bool,
    /// Whether it counts the clauses that may be missing.
    is_negative: bool,
}

impl Minimum {
    pub fn read(options: Options<'_>) -> Result<Option<Self>> {
        const KEY: &str = "minimum_should_match";
        let Some(text) = options.text(KEY)? else { return Ok(None) };
        let digits = text.strip_prefix('-').unwrap_or(&text);
        let amount = digits.strip_suffix('%').unwrap_or(digits).parse();
        Ok(Some(Self {
            amount: amount.map_err(|_| options.refuse_value(KEY))?,
            is_percentage: text.ends_with('%'),
            is_negative: text.starts_with('-'),
        }))
    }

    /// Has no effect on a query that is not boolean.
    pub fn apply(minimum: Option<Self>, mut query: Query) -> Query {
        if let (Some(minimum), Query::Bool(Bool { clauses, minimum_should_match })) =
            (minimum, &mut query)
        {
            let optional = clauses.iter().filter(|clause| clause.occur == Occur::Should).count();
            let amount = usize::from(minimum.amount);
            let count = if minimum.is_percentage { optional * amount / 100 } else { amount };
            *minimum_should_match =
                if minimum.is_negative { optional.saturating_sub(count) } else { count };
        }
        query
    }
}
