//! Searches a response or file for a text, however it is escaped.
//!
//! The body is not parsed, because truncated responses and multi-document files are not valid JSON.

use super::{MIN_TEXT_CHARS, Redactor};
use core_services::parsing::scan_for_redaction;
use file_readers::input::Decoder;
use ledger::id::{BlobId, LedgerId};
use ledger_format::redaction::Secret;
use percent_encoding::percent_decode_str;
use regex::{Captures, Regex};
use service_types::error::ApiError;
use std::borrow::Cow;
use std::io::{self, Read};
use std::sync::LazyLock;
use store::chunks::read_chunk;

/// A JSON response can contain a JSON message, which can contain JSON again. A tool's reply holds
/// that response as a string, and sometimes in a second one.
const MAX_ESCAPE_DEPTH: usize = 5;
/// A URL is encoded again for each redirect that passes it on as a parameter.
const MAX_PERCENT_DEPTH: usize = 5;

impl Redactor {
    /// Searches the stored bytes, and also the decoded text that is shown for a file.
    pub(super) async fn blob_contains(
        &self,
        ledger: &LedgerId,
        blob: &BlobId,
        text: &str,
    ) -> Result<bool, ApiError> {
        for search in [search_bytes, search_decoded] {
            let text = text.to_owned();
            let scan = move |source: &mut dyn Read| search(source, &text);
            if scan_for_redaction(self.bodies.as_ref(), ledger, blob, scan).await? {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

fn search_bytes(mut body: &mut dyn Read, text: &str) -> io::Result<bool> {
    search_chunks(text, || Ok(Some(read_chunk(&mut body)?).filter(|chunk| !chunk.is_empty())))
}

fn search_decoded(body: &mut dyn Read, text: &str) -> io::Result<bool> {
    let mut decoder = Decoder::open(body)?;
    search_chunks(text, || Ok(decoder.read_chunk()?.map(String::into_bytes)))
}

fn search_chunks(
    text: &str,
    mut read: impl FnMut() -> io::Result<Option<Vec<u8>>>,
) -> io::Result<bool> {
    /// More than the size of one byte after all levels of escaping.
    const MAX_ESCAPED_BYTES: usize = 64;
    let mut window = Vec::new();
    while let Some(chunk) = read()? {
        // A match may span two chunks.
        window.drain(..window.len().saturating_sub(MAX_ESCAPED_BYTES * text.len()));
        window.extend(chunk);
        if contains_unescaped(&String::from_utf8_lossy(&window), text) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Searches in any letter case. The text may itself have been copied from a URL or from JSON.
fn contains_unescaped(body: &str, text: &str) -> bool {
    let mut forms = Vec::new();
    has_form(text, |form| {
        forms.extend((form.chars().count() >= MIN_TEXT_CHARS).then(|| form.to_owned()));
        false
    });
    // A form encodes a space as `+`.
    let has_space = forms.iter().any(|form| form.contains(' '));
    let to_secret = |form: &String| Secret::new(&read_plus(form, has_space), Vec::new());
    let secrets: Vec<Secret> = forms.iter().map(to_secret).collect();
    has_form(body, |form| {
        let form = read_plus(form, has_space);
        secrets.iter().any(|secret| secret.occurs_in_blob(&form))
    })
}

fn read_plus(text: &str, is_space: bool) -> Cow<'_, str> {
    if is_space { text.replace('+', " ").into() } else { text.into() }
}

/// Offers the text to `is_wanted`, and then again after each level of escapes that it undoes.
fn has_form(text: &str, mut is_wanted: impl FnMut(&str) -> bool) -> bool {
    let mut form = Cow::Borrowed(text);
    if is_wanted(&form) {
        return true;
    }
    for _ in 0..MAX_PERCENT_DEPTH {
        for _ in 0..MAX_ESCAPE_DEPTH {
            let Cow::Owned(plain) = unescape_json(&form) else { break };
            if is_wanted(&plain) {
                return true;
            }
            form = plain.into();
        }
        let Cow::Owned(plain) = percent_decode_str(&form).decode_utf8_lossy() else { break };
        if is_wanted(&plain) {
            return true;
        }
        form = plain.into();
    }
    false
}

/// Undoes one level of escapes, such as `\u0026` for `&`.
fn unescape_json(text: &str) -> Cow<'_, str> {
    #[expect(clippy::unwrap_used, reason = "a fixed pattern, compiled by the tests below")]
    // Match runs of escapes, because a surrogate pair takes two.
    static ESCAPES: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r#"(?:\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))+"#).unwrap());
    ESCAPES.replace_all(text, |found: &Captures<'_>| {
        let escaped = &found[0];
        serde_json::from_str(&format!("\"{escaped}\"")).unwrap_or_else(|_| escaped.to_owned())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_found_behind_json_escapes() {
        for (body, text) in [
            (r#"{"url":"/login?user=ada\u0026key=hunter2"}"#, "ada&key=hunter2"),
            (r#"{"who":"ada\/lovelace"}"#, "ada/lovelace"),
            (r#"{"name":"J\u00fcrgen M\u00FCller"}"#, "Jürgen Müller"),
            (r#"{"said":"it is \"hunter2\"\n"}"#, "is \"hunter2\""),
            (r#"{"mood":"\ud83d\ude00 ada"}"#, "😀 ada"),
            (r#"{"message":"{\"name\":\"J\\u00fcrgen\"}"}"#, "Jürgen"),
            (r#"{"log":"{\"message\":\"{\\\"name\\\":\\\"J\\\\u00fcrgen\\\"}\"}"}"#, "Jürgen"),
            (r#"{"cut off":"J\u00fcrgen"#, "Jürgen"),
        ] {
            assert!(contains_unescaped(body, text), "{text} in {body}");
        }
    }

    #[test]
    fn a_text_that_is_not_there_is_not_found() {
        assert!(!contains_unescaped(r#"{"broken":"\ud83d\u0026 \x \"}"#, "hunter2"));
    }

    /// Decoding each escape produces another one.
    #[test]
    fn unescaping_stops_at_the_depth_limit() {
        assert!(!contains_unescaped(&format!("\\{}", "u005c".repeat(20_000)), "hunter2"));
    }
}
