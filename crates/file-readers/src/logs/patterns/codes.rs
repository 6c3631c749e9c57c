//! Finds the status and error codes that tell the entries of one message apart.
//!
//! A code in the message stays a word of its pattern, as in `upstream answered 502`. One in the root
//! exception or in a field divides the pattern, whose parts then end like `no route — code 429`.

use super::words::{Kind, Words};
use crate::input::text::word_after;
use crate::logs::http::is_status;
use evidence::logs::headline::{DETAIL_MARK, ends_with_name};
use evidence::telemetry::FieldRole;

/// Stands between a template and a code that is not in its message.
const CODE_MARK: &str = " — code ";
/// How the names of fields with an error's code end.
const CODE_FIELDS: [&str; 7] =
    ["error.code", "err.code", "error_code", "errorCode", "grpc.code", "errno", "sqlstate"];
/// A word that ends like this names the code after it, as `exitCode` and `HTTPError` do.
const CODE_NAMES: [&str; 6] = ["code", "status", "error", "err", "errno", "sqlstate"];
/// A number after one of these may be an HTTP status, or a count.
const STATUS_VERBS: [&str; 7] =
    ["answered", "returned", "replied", "received", "got", "response", "with"];
/// An SQLSTATE has this length. A longer number is an ID.
const MAX_NUMBER_BYTES: usize = 5;
/// This leaves room for a name such as `ERR_HTTP2_STREAM_CANCEL`.
const MAX_NAME_BYTES: usize = 40;

/// Which codes stay words of a pattern, besides the status of an access line.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum KeptCodes {
    None,
    /// Below the level of a warning, only an HTTP status is a code.
    Statuses,
    All,
}

/// A code, and the field whose value has it.
#[derive(Clone, Copy)]
pub struct FieldCode<'a> {
    pub field: &'a str,
    pub code: &'a str,
}

/// Whether the next word may be a code.
pub(super) fn names_code(word: &[u8]) -> bool {
    let is_end = |name: &&str| {
        let end = word.get(word.len().saturating_sub(name.len())..);
        end.is_some_and(|end| end.eq_ignore_ascii_case(name.as_bytes()))
    };
    word == DETAIL_MARK.as_bytes() || CODE_NAMES.iter().any(is_end)
}

/// Whether a token with a digit may be a code, given the word before it.
pub(super) fn is_code(previous: &[u8], token: &[u8], kept: KeptCodes) -> bool {
    let is_verb = |verb: &&str| verb.as_bytes().eq_ignore_ascii_case(previous);
    kept != KeptCodes::None && is_status(token) && STATUS_VERBS.iter().any(is_verb)
        || kept == KeptCodes::All
            && has_code_form(token)
            && !token.iter().any(u8::is_ascii_lowercase)
            && names_code(previous)
}

fn has_code_form(token: &[u8]) -> bool {
    let Some(first) = token.first() else { return false };
    let limit = if first.is_ascii_alphabetic() { MAX_NAME_BYTES } else { MAX_NUMBER_BYTES };
    token.len() <= limit
        && token.iter().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(byte))
}

/// The first code in the message of an exception. `words` only lends its memory.
pub(super) fn find_exception_code<'a>(message: &'a str, words: &mut Words) -> Option<&'a str> {
    let first = message.split_once(' ').map(|(first, _)| first.trim_end_matches([':', ',']));
    first.filter(|first| is_status(first.as_bytes())).or_else(|| {
        words.read(message, KeptCodes::All);
        let code = words.list.iter().find(|word| matches!(word.kind, Kind::Status | Kind::Code))?;
        Some(code.text(message))
    })
}

/// Whether the field is of use to a pattern only as a code.
pub(super) fn is_code_field(field: &str) -> bool {
    ends_with_name(field, &CODE_FIELDS) || is_status_field(field)
}

fn is_status_field(field: &str) -> bool {
    field == "code" || FieldRole::HttpStatus.rank(field).is_some()
}

/// An error's own code is preferred to the status of the response.
pub fn find_field_code(fields: &[(String, String)]) -> Option<FieldCode<'_>> {
    let all = || fields.iter().map(|(field, code)| FieldCode { field, code });
    let mut own = all().filter_map(|FieldCode { field, code }| {
        if ends_with_name(field, &["error", "err"]) {
            return Some(FieldCode { field, code: word_after(code, "rpc error: code = ")? });
        }
        (ends_with_name(field, &CODE_FIELDS) && code != "null").then_some(FieldCode { field, code })
    });
    own.find(|found| has_code_form(found.code.as_bytes())).or_else(|| {
        all().find(|found| is_status(found.code.as_bytes()) && is_status_field(found.field))
    })
}

pub(super) fn append_code(template: String, code: &str) -> String {
    if code.is_empty() { template } else { template + CODE_MARK + code }
}

/// The template without what `append_code` has added.
pub fn strip_code(template: &str) -> &str {
    match template.rsplit_once(CODE_MARK) {
        Some((text, code)) if has_code_form(code.as_bytes()) => text,
        _ => template,
    }
}
