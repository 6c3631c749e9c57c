//! The syntax of `simple_query_string`, whose operators apply from left to right.
//!
//! Elasticsearch guesses what an unbalanced quote or parenthesis means, and the simulator refuses it.

use std::iter::Peekable;
use std::str::Chars;

use super::lucene::MAX_DEPTH;
use super::text::TextSearch;
use super::{Bool, Clause, Occur, Query};
use crate::elasticsearch::error::{Error, Result};

/// `None` if the text has no word.
pub fn parse(text: &str, mut search: TextSearch<'_>) -> Result<Option<Query>> {
    if text.trim() == "*" {
        return Ok(Some(Query::All));
    }
    // The scores of all fields are added.
    search.tie_breaker = 1.0;
    Parser { letters: text.chars().peekable(), search }.read_group(0)
}

fn refuse(what: &str) -> Error {
    Error::unsupported(format!("{what} in [simple_query_string]"))
}

struct Parser<'a> {
    letters: Peekable<Chars<'a>>,
    search: TextSearch<'a>,
}

impl Parser<'_> {
    fn read_group(&mut self, depth: usize) -> Result<Option<Query>> {
        let mut chain = Chain::default();
        let mut operator = None;
        let mut is_negated = false;
        loop {
            if depth + chain.nesting > MAX_DEPTH {
                return Err(refuse(&format!("more than [{MAX_DEPTH}] levels of operators")));
            }
            let operand = match self.letters.next() {
                None if depth == 0 => return Ok(chain.query),
                Some(')') if depth > 0 => return Ok(chain.query),
                None | Some(')') => return Err(refuse("an unbalanced parenthesis")),
                Some('-') => {
                    is_negated = !is_negated;
                    continue;
                }
                Some(sign @ ('+' | '|')) => {
                    let occur = if sign == '+' { Occur::Must } else { Occur::Should };
                    operator = operator.or(chain.query.is_some().then_some(occur));
                    None
                }
                Some('(') => self.read_group(depth + 1)?,
                Some('"') => self.read_phrase()?,
                Some(space) if space.is_ascii_whitespace() => None,
                Some(first) => self.read_word(first)?,
            };
            if let Some(operand) = operand {
                let operand = if is_negated { negate(operand) } else { operand };
                chain.append(operator.take().unwrap_or(self.search.operator), operand);
            }
            is_negated = false;
        }
    }

    fn read_phrase(&mut self) -> Result<Option<Query>> {
        let mut phrase = String::new();
        loop {
            match self.letters.next().ok_or_else(|| refuse("an unbalanced quote"))? {
                '"' if self.letters.peek() == Some(&'~') => return Err(refuse("[~]")),
                '"' if phrase.is_empty() => return Ok(None),
                '"' => return self.search.match_phrase(&phrase),
                '\\' => phrase.extend(self.letters.next()),
                letter => phrase.push(letter),
            }
        }
    }

    fn read_word(&mut self, first: char) -> Result<Option<Query>> {
        let is_inside =
            |letter: &char| !letter.is_ascii_whitespace() && !"\"|+()".contains(*letter);
        let mut word = String::new();
        let mut is_prefix = false;
        let mut next = Some(first);
        while let Some(letter) = next {
            is_prefix = letter == '*' && !word.is_empty();
            match letter {
                '~' => return Err(refuse("[~]")),
                '\\' => word.extend(self.letters.next()),
                _ => word.push(letter),
            }
            next = self.letters.next_if(is_inside);
        }
        match word.strip_suffix('*').filter(|_| is_prefix) {
            Some(prefix) => self.search.match_prefix(prefix),
            None => self.search.match_words(&word),
        }
    }
}

fn negate(query: Query) -> Query {
    let clauses = vec![
        Clause { occur: Occur::MustNot, query },
        Clause { occur: Occur::Should, query: Query::All },
    ];
    Query::of_clauses(clauses)
}

/// The operands so far. Each change of the operator makes them one operand of a new query.
#[derive(Default)]
struct Chain {
    query: Option<Query>,
    operator: Option<Occur>,
    nesting: usize,
}

impl Chain {
    fn append(&mut self, occur: Occur, operand: Query) {
        self.query = Some(match self.query.take() {
            None => operand,
            Some(Query::Bool(Bool { mut clauses, .. })) if self.operator == Some(occur) => {
                clauses.push(Clause { occur, query: operand });
                Query::of_clauses(clauses)
            }
            Some(earlier) => {
                self.operator = Some(occur);
                self.nesting += 1;
                Query::combine(occur, [earlier, operand])
            }
        });
    }
}
