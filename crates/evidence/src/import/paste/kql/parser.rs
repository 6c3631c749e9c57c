//! A recursive descent parser for KQL. `not` binds tighter than `and`, and `and` tighter than `or`.

use crate::import::paste::{Result, Untranslatable};
use crate::query::MAX_QUERY_CHARS;
use crate::query::scanner::{self, Token, TokenKind};
use std::str::Chars;

/// Bounds the recursion.
const MAX_DEPTH: usize = 32;

const KEYWORDS: [&str; 3] = ["and", "or", "not"];

/// Characters that an unquoted literal has to escape.
const DELIMITERS: [char; 8] = ['(', ')', '{', '}', ':', '<', '>', '"'];

/// Comparison operators with their Query DSL names.
const COMPARISONS: [(&str, &str); 4] = [("<=", "lte"), (">=", "gte"), ("<", "lt"), (">", "gt")];

/// Bounds the size of the tree, in which a value list repeats its field name for every value.
pub(super) const MAX_FIELD_BYTES: usize = 512;

pub(super) enum Expr {
    Or(Vec<Expr>),
    And(Vec<Expr>),
    Not(Box<Expr>),
    Match { field: Option<Literal>, value: Literal },
    Range { field: Literal, operator: &'static str, value: Literal },
    Nested { path: Literal, query: Box<Expr> },
}

/// A field name or value, with its escapes resolved.
#[derive(Clone)]
pub(super) struct Literal {
    /// The text before, between and after its wildcards.
    pub segments: Vec<String>,
    pub is_quoted: bool,
}

impl Literal {
    pub fn text(&self) -> String {
        self.segments.join("*")
    }

    pub(crate) fn has_wildcard(&self) -> bool {
        self.segments.len() > 1
    }

    pub(crate) fn is_only_wildcard(&self) -> bool {
        self.has_wildcard() && self.segments.iter().all(String::is_empty)
    }
}

pub(super) fn parse(text: &str) -> Result<Expr> {
    if text.chars().count() > MAX_QUERY_CHARS {
        return Err(format!("it is longer than {MAX_QUERY_CHARS} characters").into());
    }
    let tokens: Vec<_> = scanner::kql(text).filter(|it| it.kind != TokenKind::Space).collect();
    let mut parser = Parser { text, tokens: &tokens, depth: 0 };
    let expr = parser.parse_or(None)?;
    if parser.tokens.is_empty() { Ok(expr) } else { Err(parser.expected("\"and\" or \"or\"")) }
}

/// The `field` argument of its methods is set inside a value list: `field:(a or b)`.
struct Parser<'a> {
    text: &'a str,
    /// The remaining tokens, without spaces.
    tokens: &'a [Token<'a>],
    depth: usize,
}

impl Parser<'_> {
    fn parse_or(&mut self, field: Option<&Literal>) -> Result<Expr> {
        self.parse_chain("or", Expr::Or, |parser| {
            parser.parse_chain("and", Expr::And, |parser| parser.parse_not(field))
        })
    }

    fn parse_chain(
        &mut self,
        keyword: &str,
        join: fn(Vec<Expr>) -> Expr,
        operand: impl Fn(&mut Self) -> Result<Expr>,
    ) -> Result<Expr> {
        let mut operands = vec![operand(self)?];
        while self.take_keyword(keyword) {
            operands.push(operand(self)?);
        }
        Ok(<[Expr; 1]>::try_from(operands).map_or_else(join, |[only]| only))
    }

    fn parse_not(&mut self, field: Option<&Literal>) -> Result<Expr> {
        let mut is_negated = false;
        while self.take_keyword("not") {
            is_negated = !is_negated;
        }
        let operand = self.parse_operand(field)?;
        Ok(if is_negated { Expr::Not(Box::new(operand)) } else { operand })
    }

    fn parse_operand(&mut self, field: Option<&Literal>) -> Result<Expr> {
        if self.take("(") {
            return self.parse_group(field, ")");
        }
        let literal = self.parse_literal()?;
        if field.is_some() {
            Ok(Expr::Match { field: field.cloned(), value: literal })
        } else if self.take(":") {
            self.parse_field_query(literal)
        } else if let Some((_, operator)) =
            COMPARISONS.into_iter().find(|(symbol, _)| self.take(symbol))
        {
            Ok(Expr::Range { field: literal, operator, value: self.parse_literal()? })
        } else {
            Ok(Expr::Match { field: None, value: literal })
        }
    }

    fn parse_field_query(&mut self, field: Literal) -> Result<Expr> {
        if field.text().len() > MAX_FIELD_BYTES {
            Err(format!("a field name is longer than {MAX_FIELD_BYTES} bytes").into())
        } else if self.take("{") {
            Ok(Expr::Nested { path: field, query: Box::new(self.parse_group(None, "}")?) })
        } else {
            self.parse_operand(Some(&field))
        }
    }

    fn parse_group(&mut self, field: Option<&Literal>, closer: &str) -> Result<Expr> {
        if self.depth == MAX_DEPTH {
            return Err(format!("it is nested deeper than {MAX_DEPTH} levels").into());
        }
        self.depth += 1;
        let expr = self.parse_or(field)?;
        self.depth -= 1;
        if self.take(closer) { Ok(expr) } else { Err(self.expected(&format!("\"{closer}\""))) }
    }

    fn parse_literal(&mut self) -> Result<Literal> {
        let [token, rest @ ..] = self.tokens else { return Err(self.expected("a value")) };
        let is_before_word = rest.first().is_some_and(|next| next.kind == TokenKind::Word);
        let literal = match token.kind {
            TokenKind::Quoted => read_quoted(token.text),
            TokenKind::Word => self.read_unquoted(token)?,
            // A keyword on its own is a value, as in `state:OR`.
            TokenKind::Operator if !is_before_word => self.read_unquoted(token)?,
            TokenKind::Invalid => return Err("a quote is not closed".into()),
            _ => return Err(self.expected("a value")),
        };
        self.tokens = rest;
        Ok(literal)
    }

    fn read_unquoted(&self, token: &Token<'_>) -> Result<Literal> {
        let (mut segments, mut segment) = (Vec::new(), String::new());
        let mut chars = token.text.chars();
        while let Some(char) = chars.next() {
            match char {
                '*' => segments.push(std::mem::take(&mut segment)),
                '\\' => segment.push(take_unquoted_escape(&mut chars).ok_or_else(|| {
                    let at = token.span().end - chars.as_str().len();
                    self.expected_at("a special character after the backslash", at)
                })?),
                _ => segment.push(char),
            }
        }
        segments.push(segment);
        Ok(Literal { segments, is_quoted: false })
    }

    fn take(&mut self, symbol: &str) -> bool {
        self.take_token(TokenKind::Symbol, symbol)
    }

    fn take_keyword(&mut self, keyword: &str) -> bool {
        self.take_token(TokenKind::Operator, keyword)
    }

    /// Consumes the token if it comes next.
    fn take_token(&mut self, kind: TokenKind, text: &str) -> bool {
        let next = self.tokens.split_first();
        next.filter(|(token, _)| token.kind == kind && token.text.eq_ignore_ascii_case(text))
            .inspect(|(_, rest)| self.tokens = rest)
            .is_some()
    }

    fn expected(&self, what: &str) -> Untranslatable {
        self.expected_at(what, self.tokens.first().map_or(self.text.len(), |token| token.start))
    }

    fn expected_at(&self, what: &str, at: usize) -> Untranslatable {
        match self.text.get(at..).unwrap_or_default().trim() {
            "" => format!("expected {what} at the end").into(),
            rest => format!("expected {what} before \"{rest:.20}\"").into(),
        }
    }
}

fn read_quoted(written: &str) -> Literal {
    let mut chars = written.get(1..written.len() - 1).unwrap_or_default().chars();
    let read_char = || match chars.next()? {
        '\\' => take_escape(&mut chars, &['"']).or(Some('\\')),
        char => Some(char),
    };
    Literal { segments: vec![std::iter::from_fn(read_char).collect()], is_quoted: true }
}

fn take_unquoted_escape(chars: &mut Chars<'_>) -> Option<char> {
    let rest = chars.as_str();
    let comes_next = |keyword: &&str| {
        rest.get(..keyword.len()).is_some_and(|word| word.eq_ignore_ascii_case(keyword))
    };
    let is_verbatim = rest.starts_with('*') || KEYWORDS.iter().any(comes_next);
    if is_verbatim { chars.next() } else { take_escape(chars, &DELIMITERS) }
}

/// Consumes the escape sequence after a backslash, if it is valid.
fn take_escape(chars: &mut Chars<'_>, special: &[char]) -> Option<char> {
    let rest = chars.as_str();
    let (escaped, length) = match rest.chars().next()? {
        't' => ('\t', 1),
        'r' => ('\r', 1),
        'n' => ('\n', 1),
        'u' => (char::from_u32(u32::from_str_radix(rest.get(1..5)?, 16).ok()?)?, 5),
        char if char == '\\' || special.contains(&char) => (char, 1),
        _ => return None,
    };
    *chars = rest.get(length..)?.chars();
    Some(escaped)
}
