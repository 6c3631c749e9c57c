//! The only entry point to the PromQL parser, with limits on its time, memory and stack use.
//!
//! The parser compiles every regular expression, and one as short as `\w{100}` takes megabytes. Only the source ever runs them, so the
//! parser is given numbered placeholders, and the patterns are restored in the tree as text.

use super::literals::{check_durations, unquote};
use super::{SyntaxError, edit_selectors};
use crate::query::MAX_QUERY_CHARS;
use crate::query::scanner::{self, Token, TokenKind};
use promql_parser::label::{MatchOp, Matchers};
use promql_parser::parser::{self, Expr};
use promql_parser::util::escape_string;
use regex_syntax::ast::ErrorKind;

/// Together with [`MAX_OPERATORS`], this bounds the depth of the tree, which is walked recursively.
const MAX_NESTING: usize = 64;
const MAX_OPERATORS: usize = 500;
const MAX_REGEXES: usize = 256;

/// Parses a query. For a regex matcher, use `Matcher::value`; the compiled `Regex` is a placeholder.
pub fn parse(text: &str) -> Result<Expr, SyntaxError> {
    let scan = scan_within_limits(text, Scan::default())?;
    if let Some(error) = scan.invalid_string {
        return Err(error);
    }
    let parsed =
        check_durations(&scan.parser_input).and_then(|()| parser::parse(&scan.parser_input));
    let mut expr = parsed.map_err(|message| SyntaxError {
        position: find_position(&message).filter(|_| scan.parser_input == text),
        message,
    })?;
    restore_patterns(&mut expr, &scan.patterns);
    Ok(expr)
}

/// Checks what holds in every dialect of PromQL: balanced brackets and quotes, and the size limits.
///
/// # Errors
/// [`SyntaxError`] if the text is empty, unbalanced or too large.
pub fn check_structure(text: &str) -> Result<(), SyntaxError> {
    scan_within_limits(text, Scan { skips_patterns: true, ..Scan::default() }).map(drop)
}

fn scan_within_limits(text: &str, scan: Scan) -> Result<Scan, SyntaxError> {
    if text.trim().is_empty() {
        return Err(error("the query is empty", None));
    }
    if text.chars().count() > MAX_QUERY_CHARS {
        return Err(error(format!("the query is longer than {MAX_QUERY_CHARS} characters"), None));
    }
    let scan = scan.run(text)?;
    if count_operators(&scan.code) > MAX_OPERATORS {
        return Err(error(format!("the query has more than {MAX_OPERATORS} operators"), None));
    }
    Ok(scan)
}

fn error(message: impl Into<String>, position: Option<usize>) -> SyntaxError {
    SyntaxError { message: message.into(), position }
}

/// One pass over the text. It also locates unbalanced brackets, for which the parser gives no position.
#[derive(Default)]
struct Scan {
    /// The query without comments, and with placeholders for its patterns.
    parser_input: String,
    /// The text outside strings, comments and label matchers.
    code: String,
    patterns: Vec<String>,
    /// Whether patterns are only counted, which is far quicker than parsing them.
    skips_patterns: bool,
    open_brackets: Vec<(usize, char)>,
    /// The first invalid pattern. The scan continues past it, so that the limits cover the whole text.
    invalid_string: Option<SyntaxError>,
}

impl Scan {
    fn run(mut self, text: &str) -> Result<Self, SyntaxError> {
        for Token { kind, text, start: at } in scanner::promql(text) {
            let added = match kind {
                TokenKind::Comment => Ok(()),
                TokenKind::Quoted => self.add_string(at, text),
                TokenKind::Invalid => {
                    Err(format!("the string that begins with {text:.1} is never closed"))
                }
                // An escaped bracket opens nothing. The parser rejects the backslash.
                _ if text.starts_with('\\') => self.add_char(at, '\\'),
                _ => text.chars().try_for_each(|char| self.add_char(at, char)),
            };
            added.map_err(|message| error(message, Some(at)))?;
        }
        match self.open_brackets.pop() {
            Some((at, bracket)) => Err(error(format!("{bracket} is never closed"), Some(at))),
            None => Ok(self),
        }
    }

    fn add_char(&mut self, at: usize, char: char) -> Result<(), String> {
        self.parser_input.push(char);
        let innermost = self.open_brackets.last().map(|(_, bracket)| *bracket);
        if innermost != Some('{') {
            self.code.push(char);
        }
        match (innermost, char) {
            (_, '(' | '[' | '{') => self.open_brackets.push((at, char)),
            (Some('('), ')') | (Some('['), ']') | (Some('{'), '}') => {
                self.open_brackets.pop();
            }
            (_, ')' | ']' | '}') => return Err(format!("{char} has no matching opening bracket")),
            _ => {}
        }
        if self.open_brackets.len() > MAX_NESTING {
            Err(format!("nested deeper than {MAX_NESTING} levels"))
        } else {
            Ok(())
        }
    }

    fn add_string(&mut self, at: usize, literal: &str) -> Result<(), String> {
        let replacement = if self.parser_input.trim_end().ends_with('~') {
            if self.patterns.len() == MAX_REGEXES {
                return Err(format!("the query has more than {MAX_REGEXES} regular expressions"));
            }
            self.add_pattern(literal).unwrap_or_else(|message| {
                self.invalid_string.get_or_insert(error(message, Some(at)));
                self.patterns.push(String::new());
                literal.to_owned()
            })
        } else if literal.starts_with('`') {
            // The parser treats a backslash in a raw string as an escape, and would disagree about where the string ends.
            format!("\"{}\"", escape_string(literal.trim_matches('`')))
        } else {
            literal.to_owned()
        };
        self.parser_input.push_str(&replacement);
        self.code.push(' ');
        Ok(())
    }

    /// Returns the placeholder. It matches the empty string if the pattern does, because the parser checks selectors for that.
    fn add_pattern(&mut self, literal: &str) -> Result<String, String> {
        if self.skips_patterns {
            self.patterns.push(String::new());
            return Ok(literal.to_owned());
        }
        let pattern =
            unquote(literal).ok_or("the string has an invalid escape sequence or a line break")?;
        let number = self.patterns.len();
        let matches_empty = match regex_syntax::ParserBuilder::new()
            .unicode(false)
            .utf8(false)
            .build()
            .parse(&pattern)
        {
            Ok(regex) => regex.properties().minimum_len() == Some(0),
            Err(regex_syntax::Error::Parse(error)) if is_invalid_in_go(&error) => {
                return Err(format!("invalid regular expression {pattern:.100}: {}", error.kind()));
            }
            Err(_) => false,
        };
        self.patterns.push(pattern);
        Ok(if matches_empty { format!("\"{number}|\"") } else { format!("\"{number}\"") })
    }
}

/// Prometheus uses Go's regex syntax, which accepts more than Rust's. Doubtful patterns are left for the source to judge.
fn is_invalid_in_go(error: &regex_syntax::ast::Error) -> bool {
    match error.kind() {
        ErrorKind::GroupUnclosed | ErrorKind::GroupUnopened | ErrorKind::UnsupportedLookAround => {
            true
        }
        ErrorKind::ClassUnclosed => !error.pattern().contains(']'),
        ErrorKind::RepetitionMissing => !error.pattern().contains('{'),
        _ => false,
    }
}

fn count_operators(code: &str) -> usize {
    let symbols = ["+", "-", "*", "/", "%", "^", "<", ">", "==", "!="]
        .iter()
        .flat_map(|symbol| code.matches(symbol));
    // Digits separate words here, so `atan2` appears as `atan`.
    let words = code.split(|char: char| !char.is_ascii_alphabetic() && char != '_');
    symbols
        .chain(words.filter(|word| {
            ["and", "or", "unless", "atan"].iter().any(|name| word.eq_ignore_ascii_case(name))
        }))
        .count()
}

fn restore_patterns(expr: &mut Expr, patterns: &[String]) {
    edit_selectors(expr, &|selector| {
        let Matchers { matchers, or_matchers } = &mut selector.matchers;
        let all = matchers.iter_mut().chain(or_matchers.iter_mut().flatten());
        for matcher in
            all.filter(|matcher| matches!(matcher.op, MatchOp::Re(_) | MatchOp::NotRe(_)))
        {
            let number = matcher.value.trim_end_matches('|').parse::<usize>().ok();
            if let Some(pattern) = number.and_then(|number| patterns.get(number)) {
                matcher.value.clone_from(pattern);
            }
        }
    });
}

/// Extracts the position from a parser message, if it has one.
fn find_position(message: &str) -> Option<usize> {
    let after =
        ["position ", "column "].into_iter().find_map(|word| Some(message.split_once(word)?.1))?;
    after.get(..after.bytes().take_while(u8::is_ascii_digit).count())?.parse().ok()
}
