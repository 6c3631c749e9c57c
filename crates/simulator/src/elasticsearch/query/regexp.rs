//! Lucene's regular expressions, translated for the `regex` crate. They match whole terms.

use std::str::Chars;

use regex::bytes::{Regex, RegexBuilder};

use crate::elasticsearch::error::{Error, Result};

/// The default of `index.max_regex_length`.
const MAX_LENGTH: usize = 1_000;
/// Ample for any pattern that a person types, and small enough for one in every clause.
const MAX_COMPILED_BYTES: usize = 100_000;

#[derive(Clone)]
pub struct Regexp(Regex);

impl Regexp {
    pub fn parse(pattern: &str, ignores_case: bool) -> Result<Self> {
        let refuse =
            |what: &str| Error::unsupported(format!("{what} in the regexp [{pattern:.100}]"));
        if pattern.len() > MAX_LENGTH {
            return Err(refuse(&format!("more than [{MAX_LENGTH}] characters")));
        }
        let translated = translate(pattern).map_err(|what| refuse(&what))?;
        // The lines are ASCII, so a byte is a character.
        RegexBuilder::new(&format!("^(?:{translated})$"))
            .unicode(false)
            .dot_matches_new_line(true)
            .case_insensitive(ignores_case)
            .size_limit(MAX_COMPILED_BYTES)
            .build()
            .map(Self)
            .map_err(|_| refuse("the syntax or the size"))
    }

    pub fn matches(&self, term: &str) -> bool {
        self.0.is_match(term.as_bytes())
    }
}

/// The error names the part that has no translation.
fn translate(pattern: &str) -> Result<String, String> {
    let mut letters = pattern.chars();
    let mut translated = String::new();
    let mut depth = 0_usize;
    // What the previous piece ended with, unless that was a literal.
    let mut previous = Some('(');
    while let Some(letter) = letters.next() {
        let piece = match (previous, letter) {
            // Lucene reads the former as literals, and `a+?` as `(a+)?`.
            (Some('(' | '|'), '?' | '*' | '+' | '{' | '|') | (Some('+' | '}'), '?') => {
                return Err(format!("[{letter}] in this place"));
            }
            (Some('|'), ')') | (_, '~' | '&' | '<' | '#') => {
                return Err(format!("the operator [{letter}]"));
            }
            (_, '(') => {
                depth += 1;
                letter.to_string()
            }
            (_, ')') => {
                depth = depth.checked_sub(1).ok_or("an unopened [)]")?;
                letter.to_string()
            }
            (_, '.' | '?' | '*' | '+' | '|') => letter.to_string(),
            (_, '{') => format!("{{{}}}", take_until(&mut letters, '}')?),
            (_, '@') => "(?:.*)".to_owned(),
            (_, '"') => format!("(?:{})", regex::escape(take_until(&mut letters, '"')?)),
            (_, '[') => translate_class(&mut letters)?,
            (_, '\\') => translate_escape(&mut letters)?,
            _ => escape(letter),
        };
        previous = match letter {
            '{' => Some('}'),
            '(' | '|' | '+' => Some(letter),
            _ => None,
        };
        translated.push_str(&piece);
    }
    if previous == Some('|') { Err("a final [|]".to_owned()) } else { Ok(translated) }
}

fn take_until<'a>(letters: &mut Chars<'a>, end: char) -> Result<&'a str, String> {
    let (taken, rest) = letters.as_str().split_once(end).ok_or(format!("a missing [{end}]"))?;
    *letters = rest.chars();
    Ok(taken)
}

fn translate_class(letters: &mut Chars<'_>) -> Result<String, String> {
    let mut class = "[".to_owned();
    loop {
        match letters.next().ok_or("an unclosed class")? {
            ']' => return Ok(class + "]"),
            '^' if class == "[" => class.push('^'),
            '-' if letters.as_str().starts_with([']', '-']) => {
                return Err("a range without an end".to_owned());
            }
            '-' => class.push('-'),
            '\\' => class.push_str(&translate_escape(letters)?),
            letter => class.push_str(&escape(letter)),
        }
    }
}

fn translate_escape(letters: &mut Chars<'_>) -> Result<String, String> {
    match letters.next().ok_or("a final backslash")? {
        class @ ('d' | 'D' | 's' | 'S' | 'w' | 'W') => Ok(format!("\\{class}")),
        letter if letter.is_ascii_alphabetic() => Err(format!("the class [\\{letter}]")),
        letter => Ok(escape(letter)),
    }
}

fn escape(letter: char) -> String {
    regex::escape(&letter.to_string())
}
