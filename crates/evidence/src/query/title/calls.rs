//! Takes the outermost parts of a PromQL query apart, so that a known query is recognized by its whole
//! form. A query that only contains a known one measures something else.

use crate::query::scanner::{self, TokenKind};

/// The tokens of a query without its spaces and comments.
pub(super) fn list_code(query: &str) -> Vec<&str> {
    let code = scanner::promql(query)
        .filter(|token| !matches!(token.kind, TokenKind::Space | TokenKind::Comment));
    code.map(|token| token.text).collect()
}

/// The operands of the outermost `or`, or else the whole expression.
pub(super) fn split_alternatives<'t, 'a>(tokens: &'t [&'a str]) -> Vec<&'t [&'a str]> {
    let mut depth = 0;
    let is_outermost_or = |token: &&str| {
        depth += measure_nesting(token);
        depth == 0 && *token == "or"
    };
    tokens.split(is_outermost_or).collect()
}

fn measure_nesting(token: &str) -> i32 {
    match token {
        "(" | "{" | "[" => 1,
        ")" | "}" | "]" => -1,
        _ => 0,
    }
}

/// The tokens within the bracket that opens `tokens`, and those after it. `None` unless that bracket
/// is `opening`.
fn split_brackets<'t, 'a>(tokens: &'t [&'a str], opening: &str) -> Option<[&'t [&'a str]; 2]> {
    tokens.first().filter(|first| **first == opening)?;
    let mut depth = 0;
    let end = tokens.iter().position(|token| {
        depth += measure_nesting(token);
        depth == 0
    })?;
    Some([tokens.get(1..end)?, tokens.get(end + 1..)?])
}

/// What follows the matchers that open `tokens`. That is all of them if there are no matchers.
pub(super) fn skip_matchers<'t, 'a>(tokens: &'t [&'a str]) -> &'t [&'a str] {
    split_brackets(tokens, "{").map_or(tokens, |[_, rest]| rest)
}

/// An expression that is one call of a function or an aggregation.
pub(super) struct Call<'t, 'a> {
    pub name: &'a str,
    /// The labels of its `by`, with their commas.
    pub groups: &'t [&'a str],
    pub arguments: &'t [&'a str],
}

impl<'t, 'a> Call<'t, 'a> {
    /// `None` if `tokens` are anything else, or go on after the call.
    pub fn read(tokens: &'t [&'a str]) -> Option<Self> {
        let (name, rest) = tokens.split_first()?;
        let [groups, rest] = match rest {
            ["by", rest @ ..] => split_brackets(rest, "(")?,
            _ => [Default::default(), rest],
        };
        let [arguments, rest] = split_brackets(rest, "(")?;
        rest.is_empty().then_some(Self { name, groups, arguments })
    }
}

/// An expression to whose series Inquest gave a constant label, to tell the parts of a query apart.
pub(super) struct Tagged<'t, 'a> {
    pub label: &'a str,
    pub vector: &'t [&'a str],
}

impl<'t, 'a> Tagged<'t, 'a> {
    pub fn read(tokens: &'t [&'a str]) -> Option<Self> {
        match Call::read(tokens).filter(|call| call.name == "label_replace")?.arguments {
            [vector @ .., ",", label, ",", _, ",", "\"\"", ",", "\"\""] => {
                Some(Self { label: label.trim_matches('"'), vector })
            }
            _ => None,
        }
    }
}
