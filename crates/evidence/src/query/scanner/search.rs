//! KQL and Lucene query strings. In both, a field name is the token before the symbol `:`.

use super::{Extent, TokenKind, Tokens};
use super::{find_string_end, find_unescaped, measure_closed, measure_space};

/// A word may contain spaces, and ends before a symbol, quote or operator. The parser decides
/// whether an operator is a value, as in `state:OR`.
pub fn kql(text: &str) -> Tokens<'_> {
    Tokens { rest: text, start: 0, measure: measure_kql }
}

/// The only symbols are `(`, `)` and `:`. A comparison such as `>=5` is a word.
pub fn lucene(text: &str) -> Tokens<'_> {
    Tokens { rest: text, start: 0, measure: measure_lucene }
}

/// Removes the quotes around a name or value, and the backslash of each escape.
pub fn unquote(written: &str) -> String {
    let quoted = written.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
    let mut chars = quoted.unwrap_or(written).chars();
    let read_char = || match chars.next()? {
        '\\' => chars.next(),
        char => Some(char),
    };
    std::iter::from_fn(read_char).collect()
}

fn measure_kql(text: &str, first: char) -> Extent {
    match first {
        '"' => measure_closed(TokenKind::Quoted, find_string_end(text, first)),
        '<' | '>' if text.get(1..2) == Some("=") => (TokenKind::Symbol, Some(2)),
        '(' | ')' | '{' | '}' | ':' | '<' | '>' => (TokenKind::Symbol, Some(1)),
        _ if first.is_whitespace() => measure_space(text),
        _ => {
            let mut rest = text;
            loop {
                let (word, after) = split_word(rest.trim_start(), "(){}:<>\"");
                let is_operator =
                    ["and", "or", "not"].iter().any(|it| word.eq_ignore_ascii_case(it))
                        && after
                            .chars()
                            .next()
                            .is_none_or(|it| it.is_whitespace() || "()".contains(it));
                match text.len() - rest.len() {
                    0 if is_operator => return (TokenKind::Operator, Some(word.len())),
                    end if is_operator || word.is_empty() => return (TokenKind::Word, Some(end)),
                    _ => rest = after,
                }
            }
        }
    }
}

fn measure_lucene(text: &str, first: char) -> Extent {
    match first {
        '"' => measure_closed(TokenKind::Quoted, find_string_end(text, first)),
        '[' | '{' => measure_closed(TokenKind::Range, text.find([']', '}']).map(|at| at + 1)),
        '(' | ')' | ':' => (TokenKind::Symbol, Some(1)),
        '+' | '-' | '!' => (TokenKind::Operator, Some(1)),
        '&' | '|' if matches!(text.get(..2), Some("&&" | "||")) => (TokenKind::Operator, Some(2)),
        '~' | '^' => (TokenKind::Modifier, text.find(|char| !"~^.0123456789".contains(char))),
        '/' => find_string_end(text, first)
            .map_or_else(|| measure_lucene_word(text), |end| (TokenKind::Regex, Some(end))),
        _ if first.is_whitespace() => measure_space(text),
        _ => measure_lucene_word(text),
    }
}

fn measure_lucene_word(text: &str) -> Extent {
    let (field, after) = split_word(text, "():\"[{/<>");
    if after.trim_start().starts_with(':') {
        return (TokenKind::Word, Some(field.len()));
    }
    let (word, _) = split_word(text, "()\"");
    let is_operator = matches!(word, "AND" | "OR" | "NOT");
    (if is_operator { TokenKind::Operator } else { TokenKind::Word }, Some(word.len()))
}

/// Splits before the first whitespace or delimiter that is not escaped.
fn split_word<'a>(text: &'a str, delimiters: &str) -> (&'a str, &'a str) {
    let end = find_unescaped(text, &|char| char.is_whitespace() || delimiters.contains(char));
    text.split_at(end.unwrap_or(text.len()))
}
