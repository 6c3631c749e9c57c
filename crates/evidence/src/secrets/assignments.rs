//! Finds the values of secret names in JSON, YAML, `name=value` lists, headers and command lines.
//!
//! The text is not parsed, because it is often a fragment, or escaped inside another format. Instead,
//! each `=`, `=>` and `:` is read with the name before it and the value after it.

use super::names::is_pwd;
use super::{Masker, SecretKind, is_generated, is_secret_name};
use std::ops::Range;

/// The schemes that precede the secret in an `Authorization` header.
const SCHEMES: [&str; 4] = ["basic ", "bearer ", "apikey ", "token "];
/// Values that say that there is no secret.
const EMPTY_VALUES: [&str; 7] = ["null", "none", "nil", "true", "false", "redacted", "undefined"];
/// Only this much of a value is searched for its end, so that the work stays linear. Keys are shorter.
const MAX_VALUE_BYTES: usize = 8 * 1024;
/// The end of a name says what it holds, so no more of it is read.
const MAX_NAME_BYTES: usize = 100;
/// `env` and `get` are the shortest usual names of functions that return a secret.
const MIN_FUNCTION_BYTES: usize = 3;

/// The name before a separator.
struct Name<'a> {
    text: &'a str,
    /// Whether it is a word in a sentence, as in `invalid token: expired`.
    is_in_prose: bool,
}

impl Masker {
    pub(super) fn find_assigned(
        &mut self,
        text: &str,
        add: &mut impl FnMut(SecretKind, Range<usize>),
    ) {
        let mut searched = 0;
        for (position, byte) in text.bytes().enumerate() {
            if position < searched || !matches!(byte, b'=' | b':' | b' ') {
                continue;
            }
            let (before, after) = text.split_at(position);
            let Some(name) = read_name(before, after) else { continue };
            let is_bare_key = name.text.eq_ignore_ascii_case("key");
            let depends_on_value = is_bare_key || is_pair_member(name.text) || is_pwd(name.text);
            if !(depends_on_value || is_secret_name(name.text)) {
                continue;
            }
            let is_long = after.starts_with("=>") || after.starts_with(":=");
            let range = find_value(
                text,
                position + 1 + usize::from(is_long),
                byte == b':' && !name.is_in_prose,
            );
            let Some(value) = text.get(range.clone()) else { continue };
            let is_secret =
                self.take_name(name.text, value) || (is_bare_key && is_generated(value));
            let is_word = !value.contains(|letter: char| letter.is_ascii_digit());
            if !is_secret || (name.is_in_prose && is_word) {
                continue;
            }
            let scheme = SCHEMES.iter().find(|scheme| starts_with_ignoring_case(value, scheme));
            let start = range.start + scheme.map_or(0, |scheme| scheme.len());
            if text.get(start..range.end).is_some_and(is_real_value) {
                let kind = scheme.map_or(SecretKind::NamedValue, |_| SecretKind::AccessToken);
                add(kind, start..range.end);
                searched = range.end;
            }
        }
    }
}

/// Rejects placeholders, references to variables, structures and values that are masked already.
pub(super) fn is_real_value(value: &str) -> bool {
    let is_variable = value.strip_prefix('$').is_some_and(|name| {
        name.starts_with(['{', '('])
            || name.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b'_')
    });
    value.contains(char::is_alphanumeric)
        && !value.starts_with(['[', '<', '{', '('])
        && !is_variable
        && !EMPTY_VALUES.iter().any(|empty| empty.eq_ignore_ascii_case(value))
}

fn is_pair_member(name: &str) -> bool {
    let last = name.rsplit('.').next().unwrap_or_default();
    last.eq_ignore_ascii_case("name") || last.eq_ignore_ascii_case("value")
}

/// `after` starts with the separator. `None` if that assigns nothing.
fn read_name<'a>(before: &'a str, after: &str) -> Option<Name<'a>> {
    if ["==", "=~", "::", "://"].iter().any(|operator| after.starts_with(operator)) {
        return None;
    }
    let is_flag = after.starts_with(' ');
    let spaced = if is_flag { before } else { before.trim_end_matches(' ') };
    // PHP and web forms put a name in brackets, as in `user[password]=`.
    let bare = spaced.strip_suffix(']').filter(|_| after.starts_with('=')).unwrap_or(spaced);
    let unquoted = if is_flag { before } else { bare.trim_end_matches(['"', '\'', '\\']) };
    // Without quotes on either side, an arrow is a function, as in `token => token.id`.
    if let Some(body) = after.strip_prefix("=> ")
        && unquoted.len() == spaced.len()
        && !body.starts_with(['"', '\'', '\\'])
    {
        return None;
    }
    // Markdown puts a backslash before an underscore.
    let is_name = |byte: &u8| byte.is_ascii_alphanumeric() || b"_-.\\".contains(byte);
    let length = unquoted.bytes().rev().take(MAX_NAME_BYTES).take_while(is_name).count();
    let (context, text) = unquoted.split_at(unquoted.len() - length);
    if text.is_empty() || (is_flag && (!text.starts_with("--") || after.starts_with(" -"))) {
        return None;
    }
    // A line break in JSON is `\n`, and YAML is indented.
    let indented = context.trim_end_matches([' ', '\t', '-', '+']);
    let starts_line = indented.is_empty() || indented.ends_with('\n') || indented.ends_with("\\n");
    let is_plain_word = unquoted.len() == spaced.len()
        && text.starts_with(char::is_alphabetic)
        && text.bytes().skip(1).all(|byte| byte.is_ascii_lowercase());
    let is_in_prose = after.starts_with(": ") && is_plain_word && !starts_line;
    let is_header = text.eq_ignore_ascii_case("authorization");
    Some(Name { text, is_in_prose: is_in_prose && !is_header })
}

/// The value that starts at or after `start`, without its quotes. If it `may_have_spaces`, as in YAML
/// or a header, an unquoted value includes the word after a scheme such as `Basic`.
fn find_value(text: &str, start: usize, may_have_spaces: bool) -> Range<usize> {
    let rest = text.get(start..).unwrap_or_default();
    let rest = rest.get(..rest.floor_char_boundary(MAX_VALUE_BYTES)).unwrap_or_default();
    let padded = rest.trim_start_matches([' ', '\t']);
    // In `password= user=ada`, the password is empty.
    let is_empty = text.get(..start).is_some_and(|before| {
        before.ends_with('=') && !before.ends_with(" =") && !before.ends_with(":=")
    }) && padded.len() < rest.len();
    let start = start + rest.len() - padded.len();
    if is_empty {
        return start..start;
    }
    let escapes = padded.len() - padded.trim_start_matches('\\').len();
    if let Some(quote) = padded.get(..=escapes).filter(|quote| quote.ends_with(['"', '\''])) {
        let inside = padded.get(quote.len()..).unwrap_or_default();
        let start = start + quote.len();
        return start..start + measure_quoted(inside, quote);
    }
    // A connection string quotes with braces, as in `Pwd={a;b};`.
    if let Some((inside, after)) = rest.strip_prefix('{').and_then(|open| open.split_once('}'))
        && after.starts_with(';')
    {
        return start + 1..start + 1 + inside.len();
    }
    let scheme = SCHEMES.iter().find(|scheme| starts_with_ignoring_case(padded, scheme));
    let skipped = scheme.filter(|_| may_have_spaces).map_or(0, |scheme| scheme.len());
    let value = padded.get(skipped..).unwrap_or_default();
    start..if is_code(value) { start } else { start + skipped + measure_unquoted(value) }
}

fn measure_unquoted(value: &str) -> usize {
    let mut has_bracket = false;
    let ends_value = |letter: char| {
        has_bracket |= matches!(letter, '[' | '{');
        letter.is_whitespace()
            || "\"'`,;&\\".contains(letter)
            || (matches!(letter, ']' | '}') && !has_bracket)
    };
    value.find(ends_value).unwrap_or(value.len())
}

/// Whether a value starts with a call or a lookup, such as `read_token(path)` or `env["TOKEN"]`, which
/// only says where the secret comes from. A bracket in a password rarely has that form.
fn is_code(value: &str) -> bool {
    let is_path = |letter: char| letter.is_ascii_alphanumeric() || "_.:$->".contains(letter);
    let rest = value.trim_start_matches(is_path);
    let Some(inside) = rest.strip_prefix(['(', '[']) else { return false };
    let inside = inside.lines().next().unwrap_or_default();
    let is_complete = inside.split_once([')', ']']).is_some_and(|(_, after)| {
        after
            .chars()
            .next()
            .is_none_or(|next| next.is_whitespace() || ".,;?()[]}\"`\\".contains(next))
    });
    let continues_below = inside.is_empty() || inside.ends_with([',', '{', '(']);
    value.len() - rest.len() >= MIN_FUNCTION_BYTES && (is_complete || continues_below)
}

/// The length up to the closing `quote`, or to the end of a line that was cut off.
fn measure_quoted(inside: &str, quote: &str) -> usize {
    let line = inside.lines().next().unwrap_or_default();
    let is_unescaped = |(position, _): &(usize, &str)| {
        let before = line.get(..*position).unwrap_or_default();
        (before.len() - before.trim_end_matches('\\').len()).is_multiple_of(2 * quote.len())
    };
    line.match_indices(quote).find(is_unescaped).map_or(line.len(), |(position, _)| position)
}

fn starts_with_ignoring_case(text: &str, start: &str) -> bool {
    text.get(..start.len()).is_some_and(|own| own.eq_ignore_ascii_case(start))
}
