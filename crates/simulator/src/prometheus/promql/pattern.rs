//! Translates Go's regular expressions into those of the `regex` crate.
//!
//! The two mostly agree. Where they do not, the same text is often valid in both with different
//! meanings: `\w`, `\<` and `[a&&b]` are examples.

use regex::{Regex, RegexBuilder};

use crate::prometheus::error::{Error, Result};

/// Go's limit on the counts in `{n,m}`.
const MAX_REPEAT: u32 = 1_000;

/// Compiles a translated pattern, which must match a whole value.
pub fn compile(translated: &str, max_bytes: usize) -> Result<Regex> {
    let mut builder = RegexBuilder::new(&format!("^(?:{translated})$"));
    builder.size_limit(max_bytes).dfa_size_limit(max_bytes).build().map_err(|error| match error {
        // The last line has the cause, and those before it draw the pattern.
        regex::Error::Syntax(text) => {
            refuse(text.lines().last().unwrap_or_default().trim_start_matches("error: "))
        }
        _ => Error::Unsupported("regular expressions of this size".to_owned()),
    })
}

pub fn translate(pattern: &str) -> Result<String> {
    let mut translator = Translator { rest: pattern, output: String::new() };
    let mut follows_repeat = false;
    while !translator.rest.is_empty() {
        let is_repeat = translator.copy_repeat()?;
        if is_repeat && follows_repeat {
            return Err(refuse("invalid nested repetition operator"));
        }
        if !is_repeat {
            translator.copy_atom()?;
        }
        follows_repeat = is_repeat;
    }
    Ok(translator.output)
}

fn refuse(cause: &str) -> Error {
    Error::in_syntax(format!("error parsing regexp: {cause}"))
}

struct Translator<'pattern> {
    rest: &'pattern str,
    output: String,
}

impl Translator<'_> {
    fn take(&mut self) -> Option<char> {
        let mut characters = self.rest.chars();
        let next = characters.next();
        self.rest = characters.as_str();
        next
    }

    fn copy(&mut self, len: usize) {
        let (copied, rest) = self.rest.split_at(len);
        self.output.push_str(copied);
        self.rest = rest;
    }

    /// Copies the next character if it is one of `wanted`, which are ASCII.
    fn copy_any(&mut self, wanted: &[char]) -> bool {
        let is_next = self.rest.starts_with(wanted);
        self.copy(is_next.into());
        is_next
    }

    /// Copies everything from `start` to `end`, if the rest begins that way.
    fn copy_enclosed(&mut self, start: &str, end: &str) -> bool {
        let inner_len = self.rest.strip_prefix(start).and_then(|inner| inner.find(end));
        inner_len.map(|len| self.copy(start.len() + len + end.len())).is_some()
    }

    fn push_literal(&mut self, character: char) {
        self.output.push_str(&regex::escape(character.encode_utf8(&mut [0; 4])));
    }

    /// Copies an operator such as `*`, `+?` or `{2,3}`, if one is next.
    fn copy_repeat(&mut self) -> Result<bool> {
        let is_repeat = match parse_counts(self.rest) {
            Some(largest) if largest > MAX_REPEAT => return Err(refuse("invalid repeat count")),
            Some(_) => self.copy_enclosed("{", "}"),
            None => self.copy_any(&['*', '+', '?']),
        };
        if is_repeat {
            self.copy_any(&['?']);
        }
        Ok(is_repeat)
    }

    fn copy_atom(&mut self) -> Result<()> {
        if let Some(quoted) = self.rest.strip_prefix(r"\Q") {
            let (literal, rest) = quoted.split_once(r"\E").unwrap_or((quoted, ""));
            self.output.push_str(&regex::escape(literal));
            self.rest = rest;
            return Ok(());
        }
        match self.take() {
            Some('\\') => self.copy_escape()?,
            Some('[') => self.copy_class()?,
            Some('(') => self.copy_group_start()?,
            Some(brace @ ('{' | '}')) => self.push_literal(brace),
            other => self.output.extend(other),
        }
        Ok(())
    }

    fn copy_group_start(&mut self) -> Result<()> {
        self.output.push('(');
        if self.copy_any(&['?']) && !self.copy_enclosed("P<", ">") {
            while self.copy_any(&['i', 'm', 's', 'U', '-']) {}
            if !self.copy_any(&[':', ')']) {
                return Err(refuse("invalid or unsupported Perl syntax"));
            }
        }
        Ok(())
    }

    /// Translates what follows a backslash. Go's `\d`, `\w`, `\s` and `\b` know only ASCII.
    fn copy_escape(&mut self) -> Result<()> {
        let escaped = self.take().ok_or_else(|| refuse("trailing backslash"))?;
        match escaped {
            'd' => self.output.push_str("[0-9]"),
            'D' => self.output.push_str("[^0-9]"),
            'w' => self.output.push_str("[0-9A-Za-z_]"),
            'W' => self.output.push_str("[^0-9A-Za-z_]"),
            's' => self.output.push_str(r"[\t\n\f\r ]"),
            'S' => self.output.push_str(r"[^\t\n\f\r ]"),
            'b' => self.output.push_str(r"(?-u:\b)"),
            'B' => self.output.push_str(r"(?-u:\B)"),
            'a' | 'f' | 'n' | 'r' | 't' | 'v' | 'A' | 'z' => self.output.extend(['\\', escaped]),
            'p' | 'P' | 'x' => {
                self.output.extend(['\\', escaped]);
                self.copy_enclosed("{", "}");
            }
            '0'..='7' => {
                return Err(Error::Unsupported("back references and octal escapes".to_owned()));
            }
            _ if escaped.is_ascii() && !escaped.is_ascii_alphanumeric() => {
                self.push_literal(escaped);
            }
            _ => return Err(refuse(&format!("invalid escape sequence: `\\{escaped}`"))),
        }
        Ok(())
    }

    /// Translates what follows `[`. Go has no nested classes, and no operators between classes.
    fn copy_class(&mut self) -> Result<()> {
        self.output.push('[');
        self.copy_any(&['^']);
        loop {
            let is_named_set = ["[:", r"\d", r"\D", r"\w", r"\W", r"\s", r"\S", r"\p", r"\P"]
                .iter()
                .any(|start| self.rest.starts_with(start));
            if !self.copy_enclosed("[:", ":]") {
                self.copy_class_member()?;
            }
            if !is_named_set && !self.rest.starts_with("-]") && self.copy_any(&['-']) {
                self.copy_class_member()?;
            }
            if self.copy_any(&[']']) {
                return Ok(());
            }
        }
    }

    fn copy_class_member(&mut self) -> Result<()> {
        if self.rest.starts_with(r"\b") || self.rest.starts_with(r"\B") {
            return Err(refuse("invalid escape sequence in a character class"));
        }
        match self.take().ok_or_else(|| refuse("missing closing ]"))? {
            '\\' => self.copy_escape()?,
            member => self.push_literal(member),
        }
        Ok(())
    }
}

/// The largest count of a leading `{n}`, `{n,}` or `{n,m}`. Go takes any other brace literally.
fn parse_counts(text: &str) -> Option<u32> {
    let parse = |digits: &str| {
        let is_plain = digits == "0" || digits.starts_with(|first| matches!(first, '1'..='9'));
        digits.parse::<u32>().ok().filter(|_| is_plain)
    };
    let (counts, _) = text.strip_prefix('{')?.split_once('}')?;
    match counts.split_once(',') {
        None => parse(counts),
        Some((least, "")) => parse(least),
        Some((least, most)) => Some(parse(least)?.max(parse(most)?)),
    }
}
