//! Splits a command line into words, as a POSIX shell does.
//!
//! Unlike general-purpose splitters, it handles the `$'…'` quoting that browsers copy and line continuations that lost their line
//! break, and it reports which words a shell would expand.

use std::iter::Peekable;
use std::str::Chars;

/// One argument, without its quotes.
#[derive(Clone, Default)]
pub(super) struct Word {
    pub text: String,
    /// It contains a variable or a command substitution, so its real value is unknown.
    pub expands: bool,
}

/// The first command of a command line.
#[derive(Default)]
pub(super) struct Command {
    pub words: Vec<Word>,
    /// A pipe, redirection, comment or further command was skipped.
    pub skipped_input: bool,
    pub has_unclosed_quote: bool,
}

type Input<'a> = Peekable<Chars<'a>>;

pub(super) fn split(text: &str) -> Command {
    let text = text.replace("\r\n", "\n");
    let mut input = text.chars().peekable();
    let mut command = Command::default();
    let mut is_redirect_target = false;
    while let Some(next) = skip_blanks(&mut input) {
        command.skipped_input |= "|;&#<>".contains(next);
        match next {
            '|' | ';' | '&' | '#' => break,
            '<' | '>' => {
                while input.next_if(|char| "<>&".contains(*char)).is_some() {}
                is_redirect_target = true;
            }
            _ => {
                let mut word = Word::default();
                command.has_unclosed_quote |= read_word(&mut input, &mut word).is_none();
                let is_descriptor = input.peek() == Some(&'>') && word.text.parse::<u8>().is_ok();
                if !std::mem::take(&mut is_redirect_target) && !is_descriptor {
                    command.words.push(word);
                }
            }
        }
    }
    command
}

/// Skips white space and line continuations, and returns the next character without consuming it.
fn skip_blanks(input: &mut Input<'_>) -> Option<char> {
    loop {
        let next = *input.peek()?;
        let is_continuation = next == '\\' && input.clone().nth(1).is_none_or(char::is_whitespace);
        if !next.is_whitespace() && !is_continuation {
            return Some(next);
        }
        input.next();
    }
}

/// Returns `None` if the input ends inside quotes. A `&` does not end a word, because URLs are often written unquoted.
fn read_word(input: &mut Input<'_>, word: &mut Word) -> Option<()> {
    while let Some(char) = input.next_if(|char| !char.is_whitespace() && !"|;<>".contains(*char)) {
        match char {
            '\\' => match input.next() {
                Some('\n') | None => {}
                // A continuation whose line break became a space, followed by indentation or an option.
                Some(' ') if matches!(input.peek(), Some(' ' | '\t' | '-')) => break,
                Some(escaped) => word.text.push(escaped),
            },
            '\'' => read_single_quoted(input, word)?,
            '"' => read_double_quoted(input, word)?,
            '$' if input.next_if_eq(&'\'').is_some() => read_ansi_quoted(input, word)?,
            _ => push_expandable(char, input, word),
        }
    }
    Some(())
}

fn push_expandable(char: char, input: &mut Input<'_>, word: &mut Word) {
    let starts_name =
        input.peek().is_some_and(|next| next.is_ascii_alphanumeric() || "_{(".contains(*next));
    word.expands |= char == '`' || (char == '$' && starts_name);
    word.text.push(char);
}

fn read_single_quoted(input: &mut Input<'_>, word: &mut Word) -> Option<()> {
    while input.next_if_eq(&'\'').is_none() {
        word.text.push(input.next()?);
    }
    Some(())
}

fn read_double_quoted(input: &mut Input<'_>, word: &mut Word) -> Option<()> {
    loop {
        match input.next()? {
            '"' => return Some(()),
            '\\' => match input.next()? {
                '\n' => {}
                escaped @ ('"' | '\\' | '$' | '`') => word.text.push(escaped),
                other => word.text.extend(['\\', other]),
            },
            char => push_expandable(char, input, word),
        }
    }
}

fn read_ansi_quoted(input: &mut Input<'_>, word: &mut Word) -> Option<()> {
    loop {
        match input.next()? {
            '\'' => return Some(()),
            '\\' if input.peek()?.is_digit(8) => word.text.push(read_code_point(input, 8, 3)),
            '\\' => match input.next()? {
                'n' => word.text.push('\n'),
                't' => word.text.push('\t'),
                'r' => word.text.push('\r'),
                'x' => word.text.push(read_code_point(input, 16, 2)),
                'u' => word.text.push(read_code_point(input, 16, 4)),
                escaped @ ('\'' | '"' | '\\' | '?') => word.text.push(escaped),
                other => word.text.extend(['\\', other]),
            },
            char => word.text.push(char),
        }
    }
}

fn read_code_point(input: &mut Input<'_>, radix: u32, max_digits: usize) -> char {
    let digits = std::iter::from_fn(|| input.next_if(|char| char.is_digit(radix))?.to_digit(radix));
    char::from_u32(digits.take(max_digits).fold(0, |code, digit| code * radix + digit))
        .unwrap_or(char::REPLACEMENT_CHARACTER)
}
