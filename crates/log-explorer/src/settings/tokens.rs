//! Splits a message into words, quoted texts and marks.
//!
//! For example, `Flag "a b" updated: 5 s->9 s.` has the tokens `Flag`, `a b`, `updated`, `:`, `5 s`,
//! `->` and `9 s`.

use super::words::{FILLERS, UNITS, is_in, is_noun, is_verb};

/// Every kind of arrow is read as this one.
pub(super) const ARROW: &str = "->";
const ARROWS: [&str; 5] = ["-->", "==>", "->", "=>", "→"];
const QUOTES: [(char, char); 6] =
    [('"', '"'), ('\'', '\''), ('`', '`'), ('[', ']'), ('<', '>'), ('{', '}')];
const MARKS: [char; 5] = [',', ';', '(', ')', '='];

#[derive(Clone, Debug)]
pub(super) struct Token {
    /// As written, without quotes.
    pub text: String,
    /// In lower case. Empty for a quoted text, so that it never counts as a word of the sentence.
    pub word: String,
    pub is_mark: bool,
}

impl Token {
    fn new(text: &str, is_mark: bool) -> Self {
        Self { text: text.to_owned(), word: text.to_lowercase(), is_mark }
    }

    /// Whether it is a word that says nothing about the grammar of the line, and so may be a name.
    pub(crate) fn is_content(&self) -> bool {
        let word = self.word.as_str();
        !self.is_mark
            && self.text.starts_with(|first: char| first.is_alphabetic() || "/-_".contains(first))
            && self.text.contains(char::is_alphabetic)
            && !(is_noun(word) || is_verb(word) || is_in(FILLERS, word))
    }

    /// Whether it is written like a key: quoted, or as in `a.b`, `a_b`, `a-b` or `aB`.
    pub fn is_key(&self) -> bool {
        let is_camel_case = self.text.chars().skip(1).any(char::is_uppercase)
            && self.text.contains(char::is_lowercase);
        let is_marked =
            self.word.is_empty() || self.text.contains(['.', '_', '-']) || is_camel_case;
        self.is_content() && is_marked && !self.text.contains(['@', '=', ' '])
    }

    /// Whether it may identify a record, as `7`, `#7` and `ORD-7` do.
    pub fn is_id(&self) -> bool {
        !self.is_mark && self.text.contains(|letter: char| letter.is_ascii_digit())
    }
}

pub(super) fn split_tokens(message: &str) -> Vec<Token> {
    let mut tokens: Vec<Token> = Vec::new();
    let mut rest = message.trim();
    while !rest.is_empty() {
        let (token, after) = read_token(rest);
        match tokens.last_mut() {
            Some(number) if is_in(UNITS, &token.word) && number.word.parse::<f64>().is_ok() => {
                *number = Token::new(&format!("{} {}", number.text, token.text), false);
            }
            _ => tokens.push(token),
        }
        rest = after.trim_start();
    }
    tokens
}

/// The first token of a text that is not empty, and what follows it.
fn read_token(text: &str) -> (Token, &str) {
    if let Some(rest) = ARROWS.iter().find_map(|arrow| text.strip_prefix(arrow)) {
        return (Token::new(ARROW, true), rest);
    }
    for (open, close) in QUOTES {
        if let Some((inner, rest)) = text.strip_prefix(open).and_then(|rest| rest.split_once(close))
        {
            return (Token { text: inner.to_owned(), word: String::new(), is_mark: false }, rest);
        }
    }
    let mut starts = text.char_indices().map(|(start, _)| start);
    let end = starts.find(|start| text.get(*start..).is_some_and(ends_word)).unwrap_or(text.len());
    // What ends a word before it has begun is a mark, of one byte.
    let (written, rest) = text.split_at_checked(end.max(1)).unwrap_or((text, ""));
    (Token::new(written, end == 0), rest)
}

/// A colon or a full stop is part of a word such as `host:80` or `a.b`, unless nothing follows it.
fn ends_word(rest: &str) -> bool {
    let is_final = |after: &str| after.chars().next().is_none_or(|next| " \t\"'[".contains(next));
    rest.starts_with(char::is_whitespace)
        || rest.starts_with(MARKS)
        || ARROWS.iter().any(|arrow| rest.starts_with(arrow))
        || rest.strip_prefix([':', '.']).is_some_and(is_final)
}
