//! ES|QL. The index allow-list relies on strings and comments ending where Elasticsearch ends them.

use super::{Extent, TokenKind, Tokens, find_raw_string_end, find_string_end, measure_closed};

const WHITESPACE: [char; 4] = [' ', '\t', '\r', '\n'];
const TRIPLE_QUOTE: &str = r#"""""#;

/// The only symbols are `|`, `(`, `)` and `,`. Other punctuation is part of a word, as in the index
/// name `remote:logs-*`.
pub fn esql(text: &str) -> Tokens<'_> {
    Tokens { rest: text, start: 0, measure }
}

fn measure(text: &str, first: char) -> Extent {
    match first {
        '"' if text.starts_with(TRIPLE_QUOTE) => {
            measure_closed(TokenKind::Quoted, find_triple_quoted_end(text))
        }
        '"' => measure_closed(TokenKind::Quoted, find_string_end(text, first)),
        '`' => measure_closed(TokenKind::Identifier, find_raw_string_end(text, first)),
        '|' | '(' | ')' | ',' => (TokenKind::Symbol, Some(1)),
        '/' if text.starts_with("//") => (TokenKind::Comment, text.find(['\r', '\n'])),
        '/' if text.starts_with("/*") => measure_block_comment(text),
        _ if WHITESPACE.contains(&first) => {
            (TokenKind::Space, text.find(|char| !WHITESPACE.contains(&char)))
        }
        _ => {
            let ends_word = |(at, char): &(usize, char)| {
                WHITESPACE.contains(char)
                    || "|(),\"`".contains(*char)
                    || matches!(text.get(*at..at + 2), Some("//" | "/*"))
            };
            (TokenKind::Word, text.char_indices().find(ends_word).map(|(at, _)| at))
        }
    }
}

fn find_triple_quoted_end(text: &str) -> Option<usize> {
    let (_, after) = text.strip_prefix(TRIPLE_QUOTE)?.split_once(TRIPLE_QUOTE)?;
    // The content may end with up to two quotes.
    let quotes = after.bytes().take(2).take_while(|byte| *byte == b'"').count();
    Some(text.len() - after.len() + quotes)
}

fn measure_block_comment(text: &str) -> Extent {
    let Some((body, after)) = text.strip_prefix("/*").and_then(|rest| rest.split_once("*/")) else {
        return (TokenKind::Invalid, None);
    };
    // Where a nested comment ends depends on the rest of the query.
    let is_nested = body.contains("/*") || body.ends_with('/');
    let kind = if is_nested { TokenKind::Invalid } else { TokenKind::Comment };
    (kind, Some(text.len() - after.len()))
}
