//! Splits a query string into tokens. An error is a sentence about the text.

use std::ops::Bound;

use crate::elasticsearch::query::Interval;

/// These end a word, unless they are escaped. `+` and `-` are operators only before a word.
const DELIMITERS: &str = "!():^[]\"{}~/";

#[derive(Clone, Debug, PartialEq)]
pub enum Token {
    And,
    Or,
    /// `NOT`, `!` or `-`.
    Not,
    Plus,
    Open,
    Close,
    Colon,
    Star,
    /// The number after `^`.
    Boost(String),
    /// `~`, which asks for a fuzzy word or a loose phrase.
    Tilde,
    Word(String),
    /// An operator before a space, which is searched for as text.
    BareOperator(String),
    Quoted(String),
    /// The text before a final `*`.
    Prefix(String),
    /// It keeps its escapes, as does a regexp.
    Wildcard(String),
    Regexp(String),
    Range(Interval<String>),
}

pub fn split(text: &str) -> Result<Vec<Token>, String> {
    let mut scanner = Scanner { rest: text.trim_start() };
    let mut tokens = Vec::new();
    while let Some(first) = scanner.rest.chars().next() {
        tokens.push(scanner.read_token(first)?);
        scanner.rest = scanner.rest.trim_start();
    }
    Ok(tokens)
}

struct Scanner<'a> {
    rest: &'a str,
}

impl<'a> Scanner<'a> {
    fn read_token(&mut self, first: char) -> Result<Token, String> {
        if !DELIMITERS.contains(first) && !matches!(first, '+' | '-') {
            let word =
                self.take_until(|letter| letter.is_whitespace() || DELIMITERS.contains(letter));
            return classify_word(word);
        }
        self.skip(first);
        Ok(match first {
            '+' | '-' | '!' if self.rest.starts_with(char::is_whitespace) => {
                Token::BareOperator(first.to_string())
            }
            '+' => Token::Plus,
            '-' | '!' => Token::Not,
            '(' => Token::Open,
            ')' => Token::Close,
            ':' => Token::Colon,
            '~' => Token::Tilde,
            '^' => {
                Token::Boost(self.take_until(|next| !matches!(next, '0'..='9' | '.')).to_owned())
            }
            '"' => Token::Quoted(unescape(self.take_enclosed('"')?)?),
            '/' => Token::Regexp(self.take_enclosed('/')?.to_owned()),
            '[' | '{' => self.read_range(first == '[')?,
            _ => return Err(format!("Encountered \"{first}\" outside a range.")),
        })
    }

    fn read_range(&mut self, includes_lower: bool) -> Result<Token, String> {
        let (lower, separator, upper) =
            (self.read_bound()?, self.read_bound()?, self.read_bound()?);
        self.rest = self.rest.trim_start();
        let includes_upper = self.skip(']');
        if separator.as_deref() != Some("TO") || !(includes_upper || self.skip('}')) {
            return Err("Was expecting a range such as [1 TO 5].".to_owned());
        }
        let limit = |value: Option<String>, is_included: bool| match value {
            Some(value) if is_included => Bound::Included(value),
            Some(value) => Bound::Excluded(value),
            None => Bound::Unbounded,
        };
        Ok(Token::Range((limit(lower, includes_lower), limit(upper, includes_upper))))
    }

    /// `None` for `*`.
    fn read_bound(&mut self) -> Result<Option<String>, String> {
        self.rest = self.rest.trim_start();
        if self.skip('"') {
            return unescape(self.take_enclosed('"')?).map(Some);
        }
        match self.take_until(|letter| matches!(letter, ' ' | ']' | '}')) {
            "" => Err("Was expecting a range such as [1 TO 5].".to_owned()),
            "*" => Ok(None),
            bound => unescape(bound).map(Some),
        }
    }

    fn skip(&mut self, letter: char) -> bool {
        self.rest.strip_prefix(letter).map(|rest| self.rest = rest).is_some()
    }

    fn take_enclosed(&mut self, end: char) -> Result<&'a str, String> {
        let inside = self.take_until(|letter| letter == end);
        if self.skip(end) { Ok(inside) } else { Err(format!("The closing {end} is missing.")) }
    }

    fn take_until(&mut self, is_end: impl Fn(char) -> bool) -> &'a str {
        let end = find_unescaped(self.rest, is_end).unwrap_or(self.rest.len());
        let (taken, rest) = self.rest.split_at(end);
        self.rest = rest;
        taken
    }
}

fn classify_word(word: &str) -> Result<Token, String> {
    let first_wildcard = find_unescaped(word, |letter| matches!(letter, '*' | '?'));
    Ok(match (word, first_wildcard.map(|position| word.split_at(position))) {
        ("AND" | "&&", _) => Token::And,
        ("OR" | "||", _) => Token::Or,
        ("NOT", _) => Token::Not,
        ("*", _) => Token::Star,
        (_, None) => Token::Word(unescape(word)?),
        (_, Some((prefix, "*"))) => Token::Prefix(unescape(prefix)?),
        (_, Some(_)) => Token::Wildcard(word.to_owned()),
    })
}

fn find_unescaped(text: &str, is_wanted: impl Fn(char) -> bool) -> Option<usize> {
    let mut letters = text.char_indices();
    while let Some((position, letter)) = letters.next() {
        if is_wanted(letter) {
            return Some(position);
        } else if letter == '\\' {
            letters.next();
        }
    }
    None
}

fn unescape(text: &str) -> Result<String, String> {
    let mut letters = text.chars();
    let mut plain = String::new();
    while let Some(letter) = letters.next() {
        plain.push(match letter {
            '\\' => match letters.next().ok_or("A term cannot end with an escape character.")? {
                'u' => {
                    let digits: String = letters.by_ref().take(4).collect();
                    let code = u32::from_str_radix(&digits, 16).ok().filter(|_| digits.len() == 4);
                    code.and_then(char::from_u32).ok_or("A Unicode escape is not valid.")?
                }
                escaped => escaped,
            },
            _ => letter,
        });
    }
    Ok(plain)
}
