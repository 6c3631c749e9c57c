//! Removes secrets and personal data from records.
//!
//! A redacted record keeps its digest and hash but loses its nonce. A later `text.redacted` event
//! stores the digest of the new body, so further changes are detectable.

use super::{Record, decode};
use crate::apply::Content;
use crate::event::Event;
use serde_json::Value;
use sha2::{Digest, Sha256};

/// The replacement for redacted text.
pub const REDACTED: &str = "[redacted]";

/// The text is part of a structural value, such as an ID or enum tag, and cannot be redacted.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("event {seq} would become unreadable without this text")]
pub struct RedactionError {
    pub seq: u64,
}

/// Replaces every occurrence of `text`. Returns `None` if the record does not contain it.
pub fn redact(record: &Record, text: &str) -> Result<Option<Record>, RedactionError> {
    let Some(body) = &record.body else { return Ok(None) };
    let Ok(mut value) = serde_json::from_slice::<Value>(body) else { return Ok(None) };
    if text.is_empty() || !redact_value(&mut value, text) {
        return Ok(None);
    }
    let rewritten =
        Record { nonce: None, body: Some(value.to_string().into_bytes()), ..record.clone() };
    match decode::<Event>(&rewritten).event {
        Content::Event(_) => Ok(Some(rewritten)),
        Content::Redacted | Content::Unreadable { .. } => Err(RedactionError { seq: record.seq }),
    }
}

/// Hex SHA-256 of the current body. An erased body is hashed as empty.
pub fn body_sha256(record: &Record) -> String {
    let digest = Sha256::digest(record.body.as_deref().unwrap_or_default());
    digest.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Returns whether anything was replaced.
fn redact_value(value: &mut Value, text: &str) -> bool {
    match value {
        Value::String(string) if string.contains(text) => {
            *string = string.replace(text, REDACTED);
            true
        }
        Value::Array(items) => {
            let mut found = false;
            for item in items {
                found |= redact_value(item, text);
            }
            found
        }
        Value::Object(fields) => {
            let mut found = fields.keys().any(|name| name.contains(text));
            if found {
                *fields = std::mem::take(fields)
                    .into_iter()
                    .map(|(name, item)| (name.replace(text, REDACTED), item))
                    .collect();
            }
            for item in fields.values_mut() {
                found |= redact_value(item, text);
            }
            found
        }
        _ => false,
    }
}
