//! Finds Lucene's syntax in a KQL search.

use crate::query::scanner::{self, Token, TokenKind};

/// Names the first piece of a KQL search that has a meaning only in Lucene, and KQL's way to say it.
pub(super) fn describe_lucene_syntax(text: &str) -> Option<String> {
    let tokens: Vec<_> = scanner::lucene(text).collect();
    tokens.iter().enumerate().find_map(|(index, token)| {
        let (before, after) = (tokens.get(..index)?, tokens.get(index + 1..)?);
        let advice = advise_on_lucene(token, before.last(), after)?;
        let advice = advise_on_numbers(token, before).unwrap_or_else(|| advice.to_owned());
        Some(format!("{:.60} is Lucene syntax, but this search is KQL. {advice}", token.text))
    })
}

/// Spells out a field's range between two numbers. Other bounds may need quotes in KQL.
fn advise_on_numbers(range: &Token<'_>, before: &[Token<'_>]) -> Option<String> {
    let mut before = before.iter().rev().filter(|token| token.kind != TokenKind::Space);
    let (colon, field) = (before.next()?.text, before.next()?.text);
    let bounds = range.text.strip_prefix(['[', '{'])?.strip_suffix([']', '}'])?;
    let (lower, upper) = bounds.trim().split_once(" TO ")?;
    let above = if range.text.starts_with('[') { ">=" } else { ">" };
    let below = if range.text.ends_with(']') { "<=" } else { "<" };
    let is_numeric = [lower, upper].iter().all(|bound| bound.parse::<f64>().is_ok());
    (colon == ":" && is_numeric)
        .then(|| format!("Write it as {field} {above} {lower} and {field} {below} {upper}."))
}

/// Says nothing about a path, a URL or a negative number, which is a proper KQL value.
fn advise_on_lucene(
    token: &Token<'_>,
    previous: Option<&Token<'_>>,
    after: &[Token<'_>],
) -> Option<&'static str> {
    let is_colon = |token: Option<&Token<'_>>| token.is_some_and(|token| token.text == ":");
    let ends_value =
        after.first().is_none_or(|next| next.kind == TokenKind::Space || next.text == ")");
    let text = token.text;
    match token.kind {
        TokenKind::Range if text.contains(" TO ") => {
            Some("Write a range as field >= 1 and field <= 5.")
        }
        TokenKind::Word
            if text.starts_with(['<', '>']) && is_colon(previous) && !text.ends_with('>') =>
        {
            Some("Write a comparison without the colon, as field >= 1.")
        }
        TokenKind::Word if text == "_exists_" && is_colon(after.first()) => {
            Some("Write field:* to find the lines that have a field.")
        }
        TokenKind::Operator if matches!(text, "&&" | "||") => {
            Some("Join conditions with \"and\" or \"or\".")
        }
        TokenKind::Operator
            if matches!(text, "+" | "-" | "!") && !is_colon(previous) && is_colon(after.get(1)) =>
        {
            Some("Require a condition with \"and\", or exclude it with \"not\".")
        }
        TokenKind::Regex
            if ends_value && (text.contains(".*") || text.contains(['[', '|', '+'])) =>
        {
            Some("KQL has no regular expressions, so use the wildcard *.")
        }
        TokenKind::Modifier | TokenKind::Word if ends_value && has_modifier(token, previous) => {
            Some("KQL has no fuzzy search, proximity or boost, so remove the ~ or ^.")
        }
        _ => None,
    }
}

/// Whether the token ends a term as in `refused~`, `error^2` or `"timed out"~3`.
fn has_modifier(token: &Token<'_>, previous: Option<&Token<'_>>) -> bool {
    let follows_term =
        previous.is_some_and(|term| term.kind == TokenKind::Quoted || term.text == ")");
    let stem = token.text.trim_end_matches(|char: char| char.is_ascii_digit() || char == '.');
    stem.strip_suffix(['~', '^'])
        .is_some_and(|term| follows_term || term.ends_with(char::is_alphanumeric))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_of_numbers_is_spelled_out() {
        for (text, advice) in [
            ("http.status:[500 TO 504]", "as http.status >= 500 and http.status <= 504."),
            ("a:1 and took: {0.5 TO 2}", "as took > 0.5 and took < 2."),
            ("took:[1 TO *]", "as field >= 1 and field <= 5."),
        ] {
            let hint = describe_lucene_syntax(text).unwrap();
            assert!(hint.ends_with(advice), "{hint}");
        }
    }
}
