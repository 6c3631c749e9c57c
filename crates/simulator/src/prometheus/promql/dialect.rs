//! Holds `promql-parser`, which reads the PromQL of Prometheus 3, to that of 2.42.
//!
//! Its tree no longer shows whether a duration had a unit or a label had quotes, and it has already
//! compiled the patterns by Rust's rules. So the text is checked and rewritten before it is parsed.

use std::borrow::Cow;

use promql_parser::parser::Expr;
use promql_parser::util::{escape_string, unquote_string};

use super::pattern;
use super::time::parse_duration_ms;
use crate::prometheus::error::{Error, Result};

/// Leaves room for a selector that lists a thousand metrics.
const MAX_QUERY_BYTES: usize = 128 << 10;
/// The tree is built, evaluated and dropped by recursion, which must fit a thread's stack.
const MAX_DEPTH: usize = 256;
/// The compiled size that the patterns in a query's selectors share.
const MAX_PATTERN_BYTES: usize = 8 << 20;

/// The name that Prometheus 3, and so the parser, has for `holt_winters`.
pub(crate) const HOLT_WINTERS: &str = "double_exponential_smoothing";

const GROUPING_WORDS: [&str; 6] = ["by", "without", "on", "ignoring", "group_left", "group_right"];
const MATCH_OPERATORS: [&str; 4] = ["=", "!=", "=~", "!~"];
const PAIRED_SYMBOLS: [&str; 6] = ["==", "!=", "<=", ">=", "=~", "!~"];
/// Each of these puts a node above the expression beside it.
const OPERATORS: [&str; 17] = [
    "+", "-", "*", "/", "%", "^", "==", "!=", "<", "<=", ">", ">=", "[", "and", "or", "unless",
    "atan2",
];

pub fn parse(query: &str) -> Result<Expr> {
    if query.len() > MAX_QUERY_BYTES {
        let limit = MAX_QUERY_BYTES >> 10;
        return Err(Error::Unsupported(format!("a query of more than {limit} KiB")));
    }
    let mut tokens = split(query);
    if tokens.is_empty() {
        return Err(Error::in_syntax("no expression found in input"));
    }
    if estimate_depth(&tokens) > MAX_DEPTH {
        return Err(Error::Unsupported(format!("a query nested more than {MAX_DEPTH} deep")));
    }
    let tree = parse_tokens(&tokens)?;
    if tokens.iter().any(|token| token.text == "+") {
        // The parser checks the operand of a unary minus, but drops a unary plus unchecked.
        tokens.iter_mut().filter(|token| token.text == "+").for_each(|plus| plus.text = "-");
        parse_tokens(&tokens)?;
    }
    Ok(tree)
}

fn parse_tokens(tokens: &[Token<'_>]) -> Result<Expr> {
    promql_parser::parser::parse(&rewrite(tokens)?).map_err(Error::in_syntax)
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Word,
    /// A number or a duration.
    Numeral,
    Quoted,
    Symbol,
}

#[derive(Clone, Copy)]
struct Token<'query> {
    kind: Kind,
    text: &'query str,
    /// The spaces and comments before it.
    gap: &'query str,
    is_in_braces: bool,
}

impl Token<'_> {
    /// Keywords may have any case.
    fn is_any(&self, texts: &[&str]) -> bool {
        texts.iter().any(|text| self.text.eq_ignore_ascii_case(text))
    }
}

/// Splits any text, and leaves it to the parser to reject nonsense.
fn split(query: &str) -> Vec<Token<'_>> {
    let mut tokens = Vec::new();
    let (mut rest, mut is_in_braces, mut is_in_brackets) = (query, false, false);
    loop {
        let (gap, start) = rest.split_at(rest.len() - skip_gap(rest).len());
        let Some(first) = start.chars().next() else { return tokens };
        let measure_run = |symbols: &str| {
            let ends = |next: char| !next.is_ascii_alphanumeric() && !symbols.contains(next);
            start.find(ends).unwrap_or(start.len())
        };
        let (kind, len) = match first {
            '"' | '\'' | '`' => (Kind::Quoted, measure_quoted(start, first)),
            '0'..='9' | '.' => (Kind::Numeral, measure_run(".")),
            ':' if is_in_brackets => (Kind::Symbol, 1),
            'a'..='z' | 'A'..='Z' | '_' | ':' => (Kind::Word, measure_run("_:")),
            _ if PAIRED_SYMBOLS.iter().any(|pair| start.starts_with(pair)) => (Kind::Symbol, 2),
            _ => (Kind::Symbol, first.len_utf8()),
        };
        match first {
            '{' | '}' => is_in_braces = first == '{',
            '[' | ']' => is_in_brackets = first == '[',
            _ => {}
        }
        let (text, after) = start.split_at(len);
        tokens.push(Token { kind, text, gap, is_in_braces });
        rest = after;
    }
}

fn skip_gap(text: &str) -> &str {
    let mut rest = text.trim_ascii_start();
    while rest.starts_with('#') {
        rest = rest.trim_start_matches(|next| !matches!(next, '\n' | '\r')).trim_ascii_start();
    }
    rest
}

/// The length of the string at the start of `text`, with its quotes.
fn measure_quoted(text: &str, quote: char) -> usize {
    let mut characters = text.char_indices().skip(1);
    while let Some((position, character)) = characters.next() {
        if character == quote {
            return position + 1;
        }
        if character == '\\' && quote != '`' {
            characters.next();
        }
    }
    text.len()
}

/// An upper bound on the depth of the tree. A chain of operators is as deep as it is long.
fn estimate_depth(tokens: &[Token<'_>]) -> usize {
    #[derive(Default)]
    struct Level {
        operators: usize,
        deepest_inside: usize,
    }
    let close = |inner: Level, mut outer: Level| {
        outer.deepest_inside = outer.deepest_inside.max(1 + inner.operators + inner.deepest_inside);
        outer
    };
    let (mut level, mut outer_levels) = (Level::default(), Vec::new());
    for token in tokens.iter().filter(|token| !token.is_in_braces) {
        match token.text {
            "(" => outer_levels.push(std::mem::take(&mut level)),
            ")" => level = close(level, outer_levels.pop().unwrap_or_default()),
            _ if token.is_any(&OPERATORS) => level.operators += 1,
            _ => {}
        }
    }
    let top = outer_levels.into_iter().rev().fold(level, close);
    top.operators + top.deepest_inside
}

fn rewrite(tokens: &[Token<'_>]) -> Result<String> {
    let is_pattern_operator = |token: &Token<'_>| token.is_any(&["=~", "!~"]);
    let pattern_count = tokens.iter().filter(|token| is_pattern_operator(token)).count();
    let mut query = String::new();
    for (position, token) in tokens.iter().enumerate() {
        let (before, rest) = tokens.split_at(position);
        check(token, before)?;
        let is_call = rest.get(1).is_some_and(|next| next.text == "(");
        let text: Cow<'_, str> = match token.text {
            HOLT_WINTERS if is_call => return Err(refuse_function(HOLT_WINTERS)),
            "holt_winters" if is_call => HOLT_WINTERS.into(),
            text if token.kind == Kind::Quoted
                && before.last().is_some_and(is_pattern_operator) =>
            {
                let original = unquote_string(text).map_err(|_| {
                    Error::in_syntax(format!("invalid escape sequence or quoting in {text}"))
                })?;
                let translated = pattern::translate(&original)?;
                // The parser would compile it without this limit, and hide the cause of an error.
                pattern::compile(&translated, MAX_PATTERN_BYTES / pattern_count)?;
                format!("\"{}\"", escape_string(&translated)).into()
            }
            text => text.into(),
        };
        query.extend([token.gap, &text]);
    }
    Ok(query)
}

/// Refuses a token that only a later Prometheus allows after the tokens `before` it.
fn check(token: &Token<'_>, before: &[Token<'_>]) -> Result<()> {
    let text = token.text;
    let follows = |texts: &[&str]| before.last().is_some_and(|last| last.is_any(texts));
    let refuse = |construct: &str| Err(Error::in_dialect(format!("{construct}: {text}")));
    match token.kind {
        Kind::Quoted if token.is_in_braces && !follows(&MATCH_OPERATORS) => refuse("a quoted name"),
        Kind::Quoted if !token.is_in_braces && is_in_grouping(before) => refuse("a quoted name"),
        Kind::Word if token.is_in_braces && token.is_any(&["or"]) && !follows(&["{", ","]) => {
            refuse("alternatives in a selector")
        }
        Kind::Symbol if text == "+" && follows(&["offset"]) => refuse("this sign of an offset"),
        Kind::Word if expects_duration(before) && token.is_any(&["inf", "nan"]) => {
            refuse("a duration without a unit")
        }
        Kind::Numeral => {
            let has_unit =
                !text.starts_with("0x") && text.ends_with(['y', 'w', 'd', 'h', 'm', 's']);
            match (expects_duration(before), has_unit) {
                (true, false) => refuse("a duration without a unit"),
                (false, true) => refuse("a duration in place of a number"),
                (true, true) if parse_duration_ms(text).is_none() => {
                    Err(Error::in_syntax(format!("not a valid duration string: {text:?}")))
                }
                _ => Ok(()),
            }
        }
        _ => Ok(()),
    }
}

fn expects_duration(before: &[Token<'_>]) -> bool {
    match before {
        [.., keyword, sign] if sign.text == "-" => keyword.is_any(&["offset"]),
        [.., last] => last.is_any(&["[", ":", "offset"]),
        [] => false,
    }
}

/// Whether the tokens end inside a list of labels, such as that of `by`.
fn is_in_grouping(before: &[Token<'_>]) -> bool {
    let mut outside =
        before.iter().rev().skip_while(|token| token.kind == Kind::Word || token.text == ",");
    outside.next().is_some_and(|token| token.text == "(")
        && outside.next().is_some_and(|token| token.is_any(&GROUPING_WORDS))
}

pub(crate) fn refuse_function(name: &str) -> Error {
    Error::in_syntax(format!("unknown function with name {name:?}"))
}
