//! PromQL and its dialects. Unlike the parser, this is part of the browser build.

use super::{Extent, TokenKind, Tokens};
use super::{find_raw_string_end, find_string_end, measure_closed, measure_space};

/// Names, numbers and durations are words. A comment excludes its line break.
pub fn promql(text: &str) -> Tokens<'_> {
    Tokens { rest: text, start: 0, measure }
}

fn measure(text: &str, first: char) -> Extent {
    let is_word = |char: char| char.is_alphanumeric() || "_:.".contains(char);
    match first {
        '"' | '\'' => measure_closed(TokenKind::Quoted, find_string_end(text, first)),
        '`' => measure_closed(TokenKind::Quoted, find_raw_string_end(text, first)),
        '#' => (TokenKind::Comment, text.find(['\n', '\r'])),
        '=' | '!' => (TokenKind::Symbol, text.find(|char| !"=!~".contains(char))),
        // MetricsQL escapes any character in a name.
        '\\' => (TokenKind::Symbol, text.char_indices().nth(2).map(|(at, _)| at)),
        _ if first.is_whitespace() => measure_space(text),
        _ if is_word(first) => (TokenKind::Word, text.find(|char| !is_word(char))),
        _ => (TokenKind::Symbol, Some(first.len_utf8())),
    }
}
