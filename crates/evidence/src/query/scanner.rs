//! Splits each query language into tokens.
//!
//! A scanner accepts any text and takes linear time. Its tokens are not empty and cover the text.

#[cfg(feature = "readers")]
pub mod esql;
pub mod promql;
mod search;

#[cfg(feature = "readers")]
pub use esql::esql;
pub use promql::promql;
pub use search::{kql, lucene, unquote};

use std::ops::Range;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenKind {
    Space,
    Comment,
    /// An unquoted name or value.
    Word,
    /// A string, with its quotes.
    Quoted,
    /// An ES|QL name, with its backticks.
    Identifier,
    /// A boolean operator of KQL or Lucene, such as `and`, `||` or `-`.
    Operator,
    /// Punctuation.
    Symbol,
    /// A Lucene range, such as `[1 TO 5}`.
    Range,
    /// A Lucene regular expression, with its slashes.
    Regex,
    /// A Lucene boost or proximity, such as `^2` or `~3`.
    Modifier,
    /// A string, range or comment whose end is missing or uncertain.
    Invalid,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Token<'a> {
    pub kind: TokenKind,
    /// As written.
    pub text: &'a str,
    /// The offset in bytes.
    pub start: usize,
}

impl Token<'_> {
    pub fn span(&self) -> Range<usize> {
        self.start..self.start + self.text.len()
    }
}

/// The kind of a token and its length in bytes. Without a length, it takes the rest of the text.
type Extent = (TokenKind, Option<usize>);

#[derive(Clone, Debug)]
pub struct Tokens<'a> {
    rest: &'a str,
    start: usize,
    /// Measures the first token, given the text and its first character.
    measure: fn(&str, char) -> Extent,
}

impl<'a> Iterator for Tokens<'a> {
    type Item = Token<'a>;

    fn next(&mut self) -> Option<Token<'a>> {
        let (kind, length) = (self.measure)(self.rest, self.rest.chars().next()?);
        let (text, rest) = self.rest.split_at(length.unwrap_or(self.rest.len()));
        let token = Token { kind, text, start: self.start };
        (self.rest, self.start) = (rest, token.span().end);
        Some(token)
    }
}

fn measure_space(text: &str) -> Extent {
    (TokenKind::Space, text.find(|char: char| !char.is_whitespace()))
}

/// A token that has to be closed.
fn measure_closed(kind: TokenKind, length: Option<usize>) -> Extent {
    (if length.is_some() { kind } else { TokenKind::Invalid }, length)
}

/// The length of the string that starts `text` with the ASCII character `quote`.
fn find_string_end(text: &str, quote: char) -> Option<usize> {
    Some(find_unescaped(text.get(1..)?, &|char| char == quote)? + 2)
}

/// Like [`find_string_end`], for a string without escapes.
fn find_raw_string_end(text: &str, quote: char) -> Option<usize> {
    Some(text.get(1..)?.find(quote)? + 2)
}

/// Like [`str::find`], but skips each backslash and the character after it.
fn find_unescaped(text: &str, is_wanted: &dyn Fn(char) -> bool) -> Option<usize> {
    let mut chars = text.char_indices();
    loop {
        match chars.next()? {
            (_, '\\') => drop(chars.next()),
            (at, char) if is_wanted(char) => return Some(at),
            _ => {}
        }
    }
}
