//! The syntax of `query_string`.
//!
//! Its operators have no precedence. As in Lucene, each only marks the clauses beside it as required,
//! optional or excluded, so `a OR b AND c` requires `b` and `c`.

mod tokens;

use std::ops::Bound;

use serde_json::Value;

use super::fields::{match_existing, match_pattern, match_range};
use super::text::{TextSearch, normalize, parse_boost};
use super::{Bool, Clause, Interval, Occur, Query, Regexp, TermFilter};
use crate::elasticsearch::error::{Error, Result};
use crate::elasticsearch::glob::Glob;
use tokens::Token;

/// Keeps the recursion far from the end of the stack.
pub const MAX_DEPTH: usize = 50;
/// It stands where a field does, and its values are the names of fields.
const EXISTS: &str = "_exists_";

/// `None` if the text has no word. `field` is the name or pattern of the fields that `search` has,
/// unless the request lists them in `fields`.
pub fn parse(text: &str, search: &TextSearch<'_>, field: Option<&str>) -> Result<Option<Query>> {
    let tokens = tokens::split(text).map_err(|why| refuse(text, &why))?;
    if tokens.is_empty() {
        return Ok(None);
    }
    let mut parser = Parser { text, rest: &tokens };
    let query = parser.read_clauses(FieldContext { search, field, depth: 0 })?;
    if parser.rest.is_empty() { Ok(query) } else { Err(refuse(text, "A \")\" has no \"(\".")) }
}

fn refuse(text: &str, why: &str) -> Error {
    Error::query(format!("Failed to parse query [{text}]"))
        .caused_by(Error::new("parse_exception", format!("Cannot parse '{text}': {why}")))
}

/// Where the values of a clause are searched.
#[derive(Clone, Copy)]
struct FieldContext<'a> {
    search: &'a TextSearch<'a>,
    /// The name or pattern of the fields, unless the request lists them in `fields`.
    field: Option<&'a str>,
    depth: usize,
}

struct Parser<'a> {
    text: &'a str,
    rest: &'a [Token],
}

impl<'a> Parser<'a> {
    /// Reads up to a closing parenthesis or the end.
    fn read_clauses(&mut self, context: FieldContext<'_>) -> Result<Option<Query>> {
        if context.depth > MAX_DEPTH {
            return Err(Error::unsupported(format!("more than [{MAX_DEPTH}] nested parentheses")));
        }
        let mut clauses = Vec::new();
        let mut is_first = true;
        while is_first || !matches!(self.rest, [] | [Token::Close, ..]) {
            if let Some(words) = self.take_adjacent_words() {
                match context.match_words(&words)? {
                    Some(Query::Bool(Bool { clauses: each, .. })) => clauses.extend(each),
                    other => {
                        clauses.extend(
                            other.map(|query| Clause { occur: context.search.operator, query }),
                        );
                    }
                }
            } else {
                let conjunction =
                    if is_first { None } else { self.take_any(&[Token::And, Token::Or]) };
                let modifier = self.take_any(&[Token::Plus, Token::Not]);
                let occur = mark_clauses(
                    clauses.last_mut(),
                    conjunction,
                    modifier,
                    context.search.operator,
                );
                clauses.extend(self.read_clause(context)?.map(|query| Clause { occur, query }));
            }
            is_first = false;
        }
        Ok(match clauses.as_slice() {
            [] => None,
            [only] if only.occur != Occur::MustNot => clauses.pop().map(|only| only.query),
            _ => Some(Query::of_clauses(clauses)),
        })
    }

    /// Words without an operator between them are analyzed as one text, so a keyword must equal them all.
    fn take_adjacent_words(&mut self) -> Option<String> {
        let mut words = Vec::new();
        let mut rest = self.rest;
        while let [Token::Word(word), after @ ..] = rest {
            let binds_word = matches!(
                after.first(),
                Some(
                    Token::Colon
                        | Token::Star
                        | Token::Tilde
                        | Token::Boost(_)
                        | Token::And
                        | Token::Or
                )
            );
            if binds_word {
                break;
            }
            words.push(word.as_str());
            rest = after;
        }
        (words.len() > 1).then(|| {
            self.rest = rest;
            words.join(" ")
        })
    }

    fn take_any(&mut self, wanted: &[Token]) -> Option<&'a Token> {
        let (next, rest) = self.rest.split_first().filter(|(next, _)| wanted.contains(next))?;
        self.rest = rest;
        Some(next)
    }

    fn read_clause(&mut self, context: FieldContext<'_>) -> Result<Option<Query>> {
        let (field, rest) = match self.rest {
            [Token::Word(field), Token::Colon, rest @ ..] => (field.as_str(), rest),
            [Token::Star, Token::Colon, rest @ ..] => ("*", rest),
            _ => return self.read_value(context),
        };
        self.rest = rest;
        let search =
            if field == EXISTS { context.search } else { &context.search.aim_at(field)? };
        self.read_value(FieldContext { search, field: Some(field), ..context })
    }

    fn read_value(&mut self, context: FieldContext<'_>) -> Result<Option<Query>> {
        let expect_value =
            || refuse(self.text, "Was expecting a word, a phrase, a range or \"(\".");
        let (token, rest) = self.rest.split_first().ok_or_else(expect_value)?;
        self.rest = rest;
        let query = match token {
            Token::Open => {
                let group =
                    self.read_clauses(FieldContext { depth: context.depth + 1, ..context })?;
                self.take_any(&[Token::Close])
                    .ok_or_else(|| refuse(self.text, "A \"(\" is not closed."))?;
                group
            }
            Token::Word(text) | Token::BareOperator(text) => context.match_words(text)?,
            Token::Quoted(text) if context.field == Some(EXISTS) => context.match_words(text)?,
            _ if context.field == Some(EXISTS) => {
                return Err(Error::unsupported("a pattern after [_exists_]"));
            }
            Token::Quoted(text) => context.search.match_phrase(text)?,
            Token::Star => context.match_anything()?,
            Token::Prefix(prefix) => context.search.match_prefix(prefix)?,
            Token::Wildcard(pattern) => context.match_wildcard(pattern)?,
            Token::Regexp(pattern) => context.match_regexp(pattern)?,
            Token::Range((lower, upper)) => context.match_range((
                lower.as_ref().map(String::as_str),
                upper.as_ref().map(String::as_str),
            ))?,
            _ => return Err(expect_value()),
        };
        match self.rest {
            [Token::Tilde, ..] | [Token::Boost(_), Token::Tilde, ..] => {
                Err(Error::unsupported("fuzzy and proximity searches with [~]"))
            }
            [Token::Boost(factor), rest @ ..] => {
                self.rest = rest;
                let factor = parse_boost(factor)
                    .map_err(|_| refuse(self.text, "A number must follow \"^\"."))?;
                Ok(query.map(|query| query.boost(Some(factor))))
            }
            _ => Ok(query),
        }
    }
}

/// Applies a conjunction to the clause before it, and returns how the clause after it occurs.
fn mark_clauses(
    previous: Option<&mut Clause>,
    conjunction: Option<&Token>,
    modifier: Option<&Token>,
    default: Occur,
) -> Occur {
    if let Some(previous) = previous.filter(|previous| previous.occur != Occur::MustNot) {
        match conjunction {
            Some(Token::And) => previous.occur = Occur::Must,
            Some(Token::Or) if default == Occur::Must => previous.occur = Occur::Should,
            _ => {}
        }
    }
    match (modifier, conjunction) {
        (Some(Token::Not), _) => Occur::MustNot,
        (Some(Token::Plus), _) if default == Occur::Should => Occur::Must,
        (_, Some(Token::And)) => Occur::Must,
        (_, Some(Token::Or)) => Occur::Should,
        _ => default,
    }
}

impl FieldContext<'_> {
    fn match_words(self, text: &str) -> Result<Option<Query>> {
        if self.field == Some(EXISTS) {
            return match_existing(text, self.search.context).map(Some);
        }
        match parse_comparison(text).filter(|_| self.field.is_some()) {
            Some(bounds) => self.match_range(bounds),
            None => self.search.match_words(text),
        }
    }

    fn match_anything(self) -> Result<Option<Query>> {
        match self.field {
            Some("*") => Ok(Some(Query::All)),
            Some(field) => match_existing(field, self.search.context).map(Some),
            None => self.search.in_each_field(|field| Ok(Some(Query::Exists(field.clone())))),
        }
    }

    fn match_wildcard(self, pattern: &str) -> Result<Option<Query>> {
        self.search.in_each_field(|field| {
            let glob = Glob::of_terms(&normalize(field, pattern));
            match_pattern(field, "wildcard", TermFilter::Glob(glob)).map(Some)
        })
    }

    /// Unlike a wildcard, a regexp keeps its case in a text field.
    fn match_regexp(self, pattern: &str) -> Result<Option<Query>> {
        let regexp = Regexp::parse(pattern, false)?;
        self.search.in_each_field(|field| {
            match_pattern(field, "regexp", TermFilter::Regexp(regexp.clone())).map(Some)
        })
    }

    fn match_range(self, (lower, upper): Interval<&str>) -> Result<Option<Query>> {
        self.search.in_each_field(|field| {
            let [lower, upper] =
                [lower, upper].map(|bound| bound.map(|text| Value::from(normalize(field, text))));
            match_range(field, (lower.as_ref(), upper.as_ref()), &self.search.dates).map(Some)
        })
    }
}

/// Reads a word such as `>=10`.
fn parse_comparison(word: &str) -> Option<Interval<&str>> {
    let (operator, rest) = word.split_at_checked(1).filter(|(_, rest)| !rest.is_empty())?;
    let bound = match rest.strip_prefix('=').filter(|value| !value.is_empty()) {
        Some(value) => Bound::Included(value),
        None => Bound::Excluded(rest),
    };
    match operator {
        ">" => Some((bound, Bound::Unbounded)),
        "<" => Some((Bound::Unbounded, bound)),
        _ => None,
    }
}
