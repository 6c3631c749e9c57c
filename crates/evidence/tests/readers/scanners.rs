//! The scanners of the query languages.

use evidence::query::scanner::{TokenKind, Tokens, esql, kql, lucene, promql};
use proptest::prelude::*;

/// Any Unicode, with much of the languages' syntax.
const QUERY: &str = r#"(?s)(.|[ \n\u{a0}é"'`\\/*#|&(){}\[\]:<>=~^!-]|"""|/\*|\*/|and|OR|a){0,40}"#;

proptest! {
    #[test]
    fn tokens_cover_any_text(text in QUERY) {
        for tokens in [esql(&text), kql(&text), lucene(&text), promql(&text)] {
            let mut end = 0;
            for token in tokens {
                prop_assert!(!token.text.is_empty());
                prop_assert_eq!(token.start, end);
                prop_assert_eq!(text.get(token.span()), Some(token.text));
                end = token.span().end;
            }
            prop_assert_eq!(end, text.len());
        }
    }
}

fn list_code(tokens: Tokens<'_>) -> Vec<&str> {
    let code = tokens.filter(|it| !matches!(it.kind, TokenKind::Space | TokenKind::Comment));
    code.map(|token| token.text).collect()
}

#[test]
fn esql_strings_and_comments_hide_pipes() {
    let text = concat!(r#"a-*/*|*/"\"|" `|\` """\""""|b//|"#, "\r|");
    assert_eq!(list_code(esql(text)), ["a-*", r#""\"|""#, r"`|\`", r#""""\"""""#, "|", "b", "|"]);
}

#[test]
fn unclosed_and_nested_esql_is_invalid() {
    for text in [r#""a\""#, r#""""a"""#, "`a", "/*/", "/* /* */", "/* /*/"] {
        assert_eq!(
            esql(text).map(|token| token.kind).collect::<Vec<_>>(),
            [TokenKind::Invalid],
            "{text}"
        );
    }
}
