//! Reads the structure of a PromQL expression. The full parser is not part of the browser build,
//! and so not available to this crate. Anything unusual is refused, and gets a general title.

use evidence::scanner::{self, TokenKind};
use std::iter::Peekable;
use std::vec::IntoIter;

/// No longer query has a short description. The limit also bounds the depth of the recursion.
const MAX_TOKENS: usize = 200;

/// From the loosest binding to the tightest.
const OPERATORS: [&[&str]; 5] = [
    &["or"],
    &["and", "unless"],
    &["==", "!=", ">", ">=", "<", "<="],
    &["+", "-"],
    &["*", "/", "%", "^"],
];
/// Words that are followed by a list of labels.
const LABEL_LISTS: [&str; 6] = ["by", "without", "on", "ignoring", "group_left", "group_right"];
const OTHER_KEYWORDS: [&str; 8] = ["or", "and", "unless", "bool", "offset", "atan2", "inf", "nan"];

#[derive(Debug, PartialEq)]
pub(super) enum Expression<'a> {
    /// A number or a string, as written.
    Literal(&'a str),
    Selector {
        metric: &'a str,
        matchers: Vec<Matcher<'a>>,
    },
    /// A function or an aggregation.
    Call {
        name: &'a str,
        arguments: Vec<Self>,
        groups: Vec<&'a str>,
    },
    Binary {
        operator: &'a str,
        left: Box<Self>,
        right: Box<Self>,
    },
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Matcher<'a> {
    pub label: &'a str,
    pub operator: &'a str,
    /// Without its quotes.
    pub value: &'a str,
}

/// `None` if the query is long or invalid, or uses `bool`, `offset`, `@` or a sign.
pub(super) fn parse(text: &str) -> Option<Expression<'_>> {
    let tokens = tokenize(text);
    if tokens.len() > MAX_TOKENS {
        return None;
    }
    let mut parser = Parser { tokens: tokens.into_iter().peekable() };
    let expression = parser.read_expression(0)?;
    if parser.tokens.next().is_some() { None } else { Some(expression) }
}

/// The metrics that any query names, each once and in order.
pub(super) fn list_metrics(text: &str) -> Vec<&str> {
    let mut parser = Parser { tokens: tokenize(text).into_iter().peekable() };
    let mut metrics = Vec::new();
    while let Some(token) = parser.tokens.next() {
        let next = parser.tokens.peek().copied().unwrap_or_default();
        let is_function = ["(", "by", "without"].contains(&next);
        if token == "{" {
            parser.take_until("}");
        } else if token == "[" {
            parser.take_until("]");
        } else if LABEL_LISTS.contains(&token) {
            parser.read_labels();
        } else if is_name(token) && !is_function && !metrics.contains(&token) {
            metrics.push(token);
        }
    }
    metrics
}

fn is_name(token: &str) -> bool {
    token.starts_with(|first: char| first.is_alphabetic() || first == '_')
        && !OTHER_KEYWORDS.iter().any(|keyword| token.eq_ignore_ascii_case(keyword))
}

/// Drops spaces and comments, and joins `>=` and `<=`, which the scanner splits.
fn tokenize(text: &str) -> Vec<&str> {
    let mut tokens = Vec::new();
    for token in scanner::promql(text) {
        match (tokens.last_mut(), token.text) {
            _ if matches!(token.kind, TokenKind::Space | TokenKind::Comment) => {}
            (Some(last @ &mut ">"), "=") => *last = ">=",
            (Some(last @ &mut "<"), "=") => *last = "<=",
            _ => tokens.push(token.text),
        }
    }
    tokens
}

struct Parser<'a> {
    tokens: Peekable<IntoIter<&'a str>>,
}

impl<'a> Parser<'a> {
    /// Reads the operators of this level of [`OPERATORS`], and those that bind tighter.
    fn read_expression(&mut self, level: usize) -> Option<Expression<'a>> {
        let Some(operators) = OPERATORS.get(level) else { return self.read_operand() };
        let mut left = self.read_expression(level + 1)?;
        while let Some(operator) = self.tokens.next_if(|token| operators.contains(token)) {
            while self.tokens.next_if(|token| LABEL_LISTS.contains(token)).is_some() {
                self.read_labels();
            }
            let right = Box::new(self.read_expression(level + 1)?);
            left = Expression::Binary { operator, left: Box::new(left), right };
        }
        Some(left)
    }

    fn read_operand(&mut self) -> Option<Expression<'a>> {
        let token = self.tokens.next()?;
        let next = self.tokens.peek().copied().unwrap_or_default();
        let operand = if token == "(" {
            let inner = self.read_expression(0)?;
            self.tokens.next_if_eq(&")")?;
            inner
        } else if token.starts_with(|first: char| first.is_ascii_digit() || "\"'.".contains(first))
        {
            Expression::Literal(token)
        } else if !is_name(token) {
            return None;
        } else if ["(", "by", "without"].contains(&next) {
            self.read_call(token)?
        } else {
            Expression::Selector { metric: token, matchers: self.read_matchers()? }
        };
        if self.tokens.next_if_eq(&"[").is_some() {
            self.take_until("]");
        }
        Some(operand)
    }

    fn read_call(&mut self, name: &'a str) -> Option<Expression<'a>> {
        let mut groups = self.read_groups();
        self.tokens.next_if_eq(&"(")?;
        let mut arguments = vec![self.read_expression(0)?];
        while self.tokens.next_if_eq(&",").is_some() {
            arguments.push(self.read_expression(0)?);
        }
        self.tokens.next_if_eq(&")")?;
        groups.extend(self.read_groups());
        Some(Expression::Call { name, arguments, groups })
    }

    /// The labels after `by`. Those that `without` leaves are unknown.
    fn read_groups(&mut self) -> Vec<&'a str> {
        if self.tokens.next_if_eq(&"without").is_some() {
            self.read_labels();
        }
        if self.tokens.next_if_eq(&"by").is_some() { self.read_labels() } else { Vec::new() }
    }

    fn read_labels(&mut self) -> Vec<&'a str> {
        if self.tokens.next_if_eq(&"(").is_none() {
            return Vec::new();
        }
        let mut labels = self.take_until(")");
        labels.retain(|label| *label != ",");
        labels
    }

    fn read_matchers(&mut self) -> Option<Vec<Matcher<'a>>> {
        if self.tokens.next_if_eq(&"{").is_none() {
            return Some(Vec::new());
        }
        let tokens = self.take_until("}");
        let read = |written: &[&'a str]| {
            let &[label, operator, value] = written else { return None };
            Some(Matcher { label, operator, value: value.trim_matches(['"', '\'', '`']) })
        };
        tokens
            .split(|token| *token == ",")
            .filter(|written| !written.is_empty())
            .map(read)
            .collect()
    }

    fn take_until(&mut self, end: &str) -> Vec<&'a str> {
        self.tokens.by_ref().take_while(|token| *token != end).collect()
    }
}
