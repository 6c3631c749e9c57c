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
