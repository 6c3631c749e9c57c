//! A recursive descent parser for KQL. `not` binds tighter than `and`, and `and` tighter than `or`.

use crate::paste::{Result, Untranslatable};
use crate::query::MAX_QUERY_CHARS;

/// Bounds the recursion.
const MAX_DEPTH: usize = 32;

const KEYWORDS: [&str; 3] = ["and", "or", "not"];

/// Characters that end an unquoted literal.
const DELIMITERS: [char; 8] = ['(', ')', '{', '}', ':', '<', '>', '"'];

/// Comparison operators with their Query DSL names, longest first.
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

    pub fn has_wildcard(&self) -> bool {
        self.segments.len() > 1
    }

    pub fn is_only_wildcard(&self) -> bool {
        self.has_wildcard() && self.segments.iter().all(String::is_empty)
    }
}

pub(super) fn parse(text: &str) -> Result<Expr> {
    if text.chars().count() > MAX_QUERY_CHARS {
        return Err(format!("it is longer than {MAX_QUERY_CHARS} characters").into());
    }
    let mut parser = Parser { rest: text, depth: 0 };
    let expr = parser.parse_or(None)?;
    if parser.rest.trim().is_empty() { Ok(expr) } else { Err(parser.expected("\"and\" or \"or\"")) }
}

/// The `field` argument of its methods is set inside a value list: `field:(a or b)`.
struct Parser<'a> {
    rest: &'a str,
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
        if self.take("\"") {
            return self.parse_quoted();
        }
        // A keyword on its own is a value, as in `state:OR`.
        let starts_with_operator =
            strip_any_keyword(self.rest).is_some_and(|after| !ends_literal(after));
        if starts_with_operator || ends_literal(self.rest) {
            return Err(self.expected("a value"));
        }
        let (mut segments, mut segment) = (Vec::new(), String::new());
        while !ends_literal(self.rest)
            && let Some(char) = self.next_char()
        {
            match char {
                '*' => segments.push(std::mem::take(&mut segment)),
                '\\' => segment.push(self.parse_unquoted_escape()?),
                _ => segment.push(char),
            }
        }
        segments.push(segment);
        Ok(Literal { segments, is_quoted: false })
    }

    fn parse_quoted(&mut self) -> Result<Literal> {
        let mut text = String::new();
        loop {
            match self.next_char().ok_or("a quote is not closed")? {
                '"' => return Ok(Literal { segments: vec![text], is_quoted: true }),
                '\\' => text.push(self.take_escape(&['"']).unwrap_or('\\')),
                char => text.push(char),
            }
        }
    }

    fn parse_unquoted_escape(&mut self) -> Result<char> {
        let comes_next = |keyword: &&str| {
            self.rest.get(..keyword.len()).is_some_and(|word| word.eq_ignore_ascii_case(keyword))
        };
        let is_verbatim = self.rest.starts_with('*') || KEYWORDS.iter().any(comes_next);
        let escaped = if is_verbatim { self.next_char() } else { self.take_escape(&DELIMITERS) };
        escaped.ok_or_else(|| self.expected("a special character after the backslash"))
    }

    /// Consumes the escape sequence after a backslash, if it is valid.
    fn take_escape(&mut self, special: &[char]) -> Option<char> {
        let (escaped, length) = match self.rest.chars().next()? {
            't' => ('\t', 1),
            'r' => ('\r', 1),
            'n' => ('\n', 1),
            'u' => (char::from_u32(u32::from_str_radix(self.rest.get(1..5)?, 16).ok()?)?, 5),
            char if char == '\\' || special.contains(&char) => (char, 1),
            _ => return None,
        };
        self.rest = self.rest.get(length..)?;
        Some(escaped)
    }

    fn next_char(&mut self) -> Option<char> {
        let mut chars = self.rest.chars();
        let char = chars.next();
        self.rest = chars.as_str();
        char
    }

    /// Skips white space, then consumes `symbol` if it comes next.
    fn take(&mut self, symbol: &str) -> bool {
        self.rest = self.rest.trim_start();
        self.rest.strip_prefix(symbol).inspect(|rest| self.rest = rest).is_some()
    }

    fn take_keyword(&mut self, keyword: &str) -> bool {
        strip_keyword(self.rest.trim_start(), keyword).inspect(|rest| self.rest = rest).is_some()
    }

    fn expected(&self, what: &str) -> Untranslatable {
        match self.rest.trim() {
            "" => format!("expected {what} at the end").into(),
            rest => format!("expected {what} before \"{rest:.20}\"").into(),
        }
    }
}

/// An unquoted literal may contain spaces. It ends at a delimiter, or at a space followed by a keyword.
fn ends_literal(rest: &str) -> bool {
    let next = rest.trim_start();
    next.is_empty()
        || next.starts_with(DELIMITERS)
        || (next.len() < rest.len() && strip_any_keyword(next).is_some())
}

fn strip_any_keyword(text: &str) -> Option<&str> {
    KEYWORDS.iter().find_map(|keyword| strip_keyword(text, keyword))
}

fn strip_keyword<'a>(text: &'a str, keyword: &str) -> Option<&'a str> {
    let (word, rest) = text.split_at_checked(keyword.len())?;
    let is_whole_word =
        rest.chars().next().is_none_or(|next| next.is_whitespace() || matches!(next, '(' | ')'));
    (is_whole_word && word.eq_ignore_ascii_case(keyword)).then_some(rest)
}
