//! Distinguishes KQL from a Lucene query string.

use super::parser;
use crate::query::scanner::{self, Token, TokenKind};

/// Whether the text is valid KQL with syntax that Lucene would misread: a comparison such as
/// `status >= 500`, a quoted field name, or an operator in lower case.
pub fn is_distinctly_kql(text: &str) -> bool {
    if parser::parse(text).is_err() {
        return false;
    }
    let tokens: Vec<_> =
        scanner::kql(text).filter(|token| token.kind != TokenKind::Space).collect();
    let has_comparison = tokens
        .iter()
        .any(|token| token.kind == TokenKind::Symbol && token.text.starts_with(['<', '>']));
    let has_quoted_field = tokens.windows(2).any(
        |pair| matches!(pair, [name, colon] if name.kind == TokenKind::Quoted && colon.text == ":"),
    );
    // In `state:or`, the last token is a value.
    let has_lower_case_operator =
        tokens.iter().rev().skip(1).any(|token| {
            token.kind == TokenKind::Operator && token.text.contains(char::is_lowercase)
        });
    // KQL reads `[1 TO 5]` as a plain value. Beside it, `and` is a mistake in a Lucene query.
    let has_lucene_syntax = scanner::lucene(text).any(|token| is_only_lucene(&token));
    has_comparison || has_quoted_field || (has_lower_case_operator && !has_lucene_syntax)
}

fn is_only_lucene(token: &Token<'_>) -> bool {
    match token.kind {
        TokenKind::Range | TokenKind::Regex | TokenKind::Modifier => true,
        TokenKind::Operator => !token.text.starts_with(char::is_alphabetic),
        TokenKind::Word => token.text == "_exists_" || token.text.contains(['~', '^', '?']),
        _ => false,
    }
}

/// Names the first piece of a KQL search that has a meaning only in Lucene, and KQL's way to say it.
pub(in crate::import::paste) fn describe_lucene_syntax(text: &str) -> Option<String> {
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

/// Stricter than [`is_only_lucene`], because a path, a URL or a negative number is a proper KQL value.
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
    fn syntax_that_lucene_lacks_is_kql() {
        for text in [
            r#"message:"timed out" and level:"ERROR""#,
            "not level:info",
            "(a:1 or b:2) AND c:3",
            "took >= 840",
            r#"took < "-5""#,
            r#""http-status":"500""#,
            r#""url.path":*/orders/*"#,
        ] {
            assert!(is_distinctly_kql(text), "{text}");
        }
    }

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

    #[test]
    fn anything_else_stays_lucene() {
        for text in [
            r#"message:"read and write" AND NOT level:"INFO""#,
            "file not found",
            "state:or",
            "took:>=840 and level:ERROR",
            "took:[1 TO 5] and level:ERROR",
            "message:/time.*/ or level:ERROR",
            "_exists_:error and level:ERROR",
            "message:refused~ and -level:INFO",
            "*",
        ] {
            assert!(!is_distinctly_kql(text), "{text}");
        }
    }
}
