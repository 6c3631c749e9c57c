//! Tells people's words from the names and tags that give an event its form.
//!
//! The word "recovered" can be a customer's name or a verdict's judgement. Only the types know which, so
//! each doubtful replacement is tried, and the event is read again.

use crate::attribute::Name;
use crate::kinds::{LedgerEvent, decode_event};
use crate::record::Record;
use crate::unconverted::read_attribute;
use ledger::model::event::Event;
use ledger::model::redacted::REDACTED;
use serde::Deserialize;
use serde_json::Value;

impl Record {
    /// The record with a changed body and no nonce. `None` if nothing changes.
    ///
    /// A structured value may be stored as the text of its JSON. `change` gets it as JSON either way.
    pub fn edit_body(&self, change: impl FnOnce(&mut Value)) -> Option<Self> {
        let mut original: Value = serde_json::from_slice(self.body.as_ref()?).ok()?;
        let was_text = parse_structured_text(&mut original).is_some();
        let mut body = original.clone();
        change(&mut body);
        if body == original {
            return None;
        }
        if let Some(value) = body.get_mut("value").filter(|value| was_text && !value.is_string()) {
            *value = value.to_string().into();
        }
        Some(self.with_body(&body))
    }

    pub(super) fn with_body(&self, body: &Value) -> Self {
        Self { nonce: None, body: Some(body.to_string().into_bytes()), ..self.clone() }
    }
}

pub(super) fn find_attribute(body: &Value) -> Option<Name> {
    Name::deserialize(body.get("attribute")?).ok()
}

/// `None` if the body has no such text.
fn parse_structured_text(body: &mut Value) -> Option<()> {
    find_attribute(body).filter(|attribute| attribute.is_structured())?;
    let value = body.get_mut("value")?;
    let parsed: Value = serde_json::from_str(value.as_str()?).ok()?;
    (parsed.is_object() || parsed.is_array()).then(|| *value = parsed)
}

/// Whether it is spelled as the names of fields and variants are.
pub(super) fn may_be_structure(text: &str) -> bool {
    text.starts_with(|letter: char| letter.is_ascii_lowercase())
        && text.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_' | b'-'))
}

/// How many marks of redaction are left once the event has been read. `None` if it cannot be read,
/// or is damaged.
pub(super) fn count_read_marks(record: &Record) -> Option<usize> {
    let body = serde_json::from_slice(record.body.as_ref()?).ok()?;
    let event = decode_event(&record.kind, body).ok().filter(|read| !read.is_damaged)?.event;
    let read = match &event {
        Event::AttributeSet { attribute, value, .. } => read_attribute(*attribute, value)?,
        _ => event.encode().body,
    };
    Some(read.to_string().matches(REDACTED).count())
}
