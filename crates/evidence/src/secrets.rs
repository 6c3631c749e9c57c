//! Finds likely passwords, tokens and keys in text, so that Inquest does not quote them by itself.
//!
//! | A secret is | Example, once masked |
//! |---|---|
//! | The value of a name that says so | `DB_PASSWORD=[masked]`, `"apiKey": "[masked]"` |
//! | The `value` that follows such a `name`, as in Kubernetes | `{"name":"DB_PASSWORD","value":"[masked]"}` |
//! | The text of an XML element with such a name | `<password>[masked]</password>` |
//! | The password in a URL | `postgres://app:[masked]@db/orders` |
//! | A token with a well-known start | `Bearer [masked]` |
//! | The body of a private key | |
//!
//! This is a guess, so it only changes what is quoted. The stored evidence stays whole.

mod assignments;
mod elements;
mod names;
#[cfg(test)]
mod tests;

pub use names::is_secret_name;

use crate::reading::{Cell, Data, Line, Series, Table};
use std::borrow::Cow;
use std::ops::Range;

const MASK: &str = "[masked]";
/// The starts of the tokens of AWS, GitHub, GitLab, Slack and Grafana, and of a JSON web token.
const TOKEN_PREFIXES: [&str; 8] =
    ["AKIA", "ghp_", "github_pat_", "glpat-", "xoxb-", "xoxp-", "glsa_", "eyJhbGci"];
const BEARER_SCHEMES: [&str; 2] = ["Bearer ", "bearer "];
/// Words are shorter than this, and generated tokens are longer.
const MIN_TOKEN_BYTES: usize = 16;
/// Only this much of a URL is searched for the end of its login, so that the work stays linear.
const MAX_LOGIN_BYTES: usize = 512;
const PRIVATE_KEY_MARK: &str = "PRIVATE KEY-----";
const PEM_END: &str = "-----END";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SecretKind {
    PrivateKey,
    AccessToken,
    UrlPassword,
    NamedValue,
}

impl SecretKind {
    /// Completes "This may contain …".
    pub fn describe(self) -> &'static str {
        match self {
            Self::PrivateKey => "a private key",
            Self::AccessToken => "an access token",
            Self::UrlPassword => "a password in a URL",
            Self::NamedValue => "a password or key",
        }
    }
}

struct Secret {
    kind: SecretKind,
    range: Range<usize>,
}

/// Reads consecutive lines, because a line can announce that the next one is a secret.
#[derive(Default)]
pub struct Masker {
    /// Whether the last `name` was that of a secret, whose `value` has not come yet.
    awaits_value: bool,
    is_in_private_key: bool,
}

impl Masker {
    pub fn mask<'a>(&mut self, text: &'a str) -> Cow<'a, str> {
        let mut secrets = self.find(text);
        secrets.retain(|secret| !secret.range.is_empty());
        if secrets.is_empty() {
            return Cow::Borrowed(text);
        }
        secrets.sort_by_key(|secret| secret.range.start);
        let (mut masked, mut copied) = (String::new(), 0);
        for Secret { range, .. } in secrets {
            // Two rules can find the same secret.
            if let Some(before) = text.get(copied..range.start) {
                masked.extend([before, MASK]);
            }
            copied = copied.max(range.end);
        }
        masked.push_str(text.get(copied..).unwrap_or_default());
        Cow::Owned(masked)
    }

    pub fn mask_in_place(&mut self, text: &mut String) {
        if let Cow::Owned(masked) = self.mask(text) {
            *text = masked;
        }
    }

    /// Masks the value of a field or a cell, whose `name` is not part of the text.
    pub fn mask_named(&mut self, name: &str, value: &mut String) {
        if self.take_name(name, value) && assignments::is_real_value(value) {
            MASK.clone_into(value);
        } else {
            mask_in_place(value);
        }
    }

    pub fn mask_line(&mut self, line: &mut Line) {
        self.mask_in_place(&mut line.message);
        for (name, value) in &mut line.fields {
            self.mask_named(name, value);
        }
    }

    /// The most specific kind of secret in the text.
    pub fn classify(&mut self, text: &str) -> Option<SecretKind> {
        Some(self.find(text).first()?.kind)
    }

    /// Notes that `name` has `value`, and returns whether that value is a secret.
    fn take_name(&mut self, name: &str, value: &str) -> bool {
        match name.rsplit('.').next().unwrap_or_default() {
            "name" | "Name" | "NAME" => {
                self.awaits_value = is_secret_name(value);
                false
            }
            "value" | "Value" | "VALUE" => std::mem::take(&mut self.awaits_value),
            _ if names::is_pwd(name) => !is_folder(value),
            _ => is_secret_name(name),
        }
    }

    /// The more specific kinds come first.
    fn find(&mut self, text: &str) -> Vec<Secret> {
        let mut secrets = Vec::new();
        let mut add = |kind, range| secrets.push(Secret { kind, range });
        self.find_private_keys(text, |range| add(SecretKind::PrivateKey, range));
        find_tokens(text, |range| add(SecretKind::AccessToken, range));
        find_url_passwords(text, |range| add(SecretKind::UrlPassword, range));
        self.find_assigned(text, &mut add);
        self.find_in_elements(text, |range| add(SecretKind::NamedValue, range));
        secrets
    }

    fn find_private_keys(&mut self, text: &str, mut add: impl FnMut(Range<usize>)) {
        let mut position = 0;
        while let Some(rest) = text.get(position..) {
            if self.is_in_private_key {
                let length = rest.find(PEM_END);
                add(position..position + length.unwrap_or(rest.len()));
                let Some(length) = length else { return };
                position += length;
                self.is_in_private_key = false;
                continue;
            }
            let Some((before, _)) = rest.split_once(PRIVATE_KEY_MARK) else { return };
            position += before.len() + PRIVATE_KEY_MARK.len();
            // The line that ends a key has the same mark.
            let label = before.rsplit("-----").next().unwrap_or_default();
            self.is_in_private_key = label.starts_with("BEGIN");
        }
    }
}

/// Masks a text that stands alone.
pub fn mask(text: &str) -> Cow<'_, str> {
    Masker::default().mask(text)
}

pub fn mask_in_place(text: &mut String) {
    Masker::default().mask_in_place(text);
}

/// Masks a whole result. Do this before choosing lines from it, because one line can announce that
/// the next is a secret.
pub fn mask_data(data: &mut Data) {
    let mut masker = Masker::default();
    match data {
        Data::Lines { lines, .. } => lines.iter_mut().for_each(|line| masker.mask_line(line)),
        Data::Table(table) => mask_table(table),
        // Masking a key's body at once would join its lines, and so renumber the later ones.
        Data::Text { text } => {
            *text = text.lines().map(|line| masker.mask(line)).collect::<Vec<_>>().join("\n");
        }
        Data::Names { names } => names.iter_mut().for_each(mask_in_place),
        Data::Series { series } => series.iter_mut().for_each(mask_labels),
        Data::Nothing | Data::Total(_) => {}
    }
}

/// Do this before naming a series, because a legend omits the names of labels and shortens their values.
pub fn mask_labels(series: &mut Series) {
    let mut masker = Masker::default();
    for (name, value) in &mut series.labels {
        masker.mask_named(name, value);
    }
}

/// A cell is a secret by the name of its column, or by the cell before it in a list of settings.
fn mask_table(table: &mut Table) {
    for row in &mut table.rows {
        let mut masker = Masker::default();
        for (column, cell) in table.columns.iter().zip(row) {
            match cell {
                Cell::Text(text) => masker.mask_named(&column.name, text),
                Cell::Number(number) if masker.take_name(&column.name, number.text()) => {
                    *cell = Cell::Text(MASK.to_owned());
                }
                Cell::Number(_) | Cell::Time(_) | Cell::None => {}
            }
        }
    }
}

fn find_tokens(text: &str, mut add: impl FnMut(Range<usize>)) {
    for mark in BEARER_SCHEMES.iter().chain(&TOKEN_PREFIXES) {
        let mut searched = 0;
        while let Some(offset) = text.get(searched..).and_then(|rest| rest.find(mark)) {
            let (start, body) = (searched + offset, searched + offset + mark.len());
            let rest = text.get(body..).unwrap_or_default().bytes();
            let is_token = |byte: &u8| byte.is_ascii_alphanumeric() || b"-_.+/=~".contains(byte);
            searched = body + rest.take_while(is_token).count();
            if searched - body >= MIN_TOKEN_BYTES {
                add(if BEARER_SCHEMES.contains(mark) { body } else { start }..searched);
            }
        }
    }
}

fn find_url_passwords(text: &str, mut add: impl FnMut(Range<usize>)) {
    for (position, mark) in text.match_indices("://") {
        let start = position + mark.len();
        let rest = text.get(start..).unwrap_or_default();
        let Some(login) = find_login(rest) else { continue };
        match login.split_once(':') {
            Some((user, password)) if assignments::is_real_value(password) => {
                add(start + user.len() + 1..start + login.len());
            }
            // Git servers and Sentry take a token in place of the user.
            None if is_generated(login) => add(start..start + login.len()),
            _ => {}
        }
    }
}

/// What precedes the `@` in a URL, which is given without its scheme.
fn find_login(url: &str) -> Option<&str> {
    let ends_url = |letter: char| letter.is_whitespace() || letter == '"';
    let ends_authority = |letter: char| ends_url(letter) || matches!(letter, '/' | ',');
    let authority = url.split(ends_authority).next()?;
    if let Some((login, _)) = authority.rsplit_once('@') {
        return Some(login);
    }
    // People do not escape a slash or comma in a password, whose start then stands in place of a port.
    let (host, port) = authority.split_once(':')?;
    let is_drive = host.len() == 1 && port.is_empty();
    if port.parse::<u16>().is_ok() || host.starts_with('[') || is_drive {
        return None;
    }
    let url = url.get(..url.floor_char_boundary(MAX_LOGIN_BYTES))?.split(ends_url).next()?;
    Some(url.rsplit_once('@')?.0)
}

/// Whether a value starts like `/srv`, `~/app` or `C:`.
fn is_folder(value: &str) -> bool {
    matches!(
        value.as_bytes(),
        [b'/', ..] | [b'~', b'/', ..] | [_, b':'] | [_, b':', b'/' | b'\\', ..]
    )
}

/// Whether a value is too long and too mixed to be a word.
fn is_generated(value: &str) -> bool {
    value.len() >= MIN_TOKEN_BYTES
        && value.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_+/=".contains(&byte))
        && value.bytes().any(|byte| byte.is_ascii_digit())
        && value.bytes().any(|byte| byte.is_ascii_alphabetic())
}
