//! Tells people's words from the names and tags that give an event its form.
//!
//! The word "recovered" can be a customer's name or a verdict's judgement. Only the types know which, so
//! each doubtful replacement is tried, and the event is read again.

use crate::attribute::Name;
use crate::kinds::{LedgerEvent, decode_event};
use crate::record::{Record, read_body};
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
pub(super) fn may_be_name(text: &str) -> bool {
    text.starts_with(|letter: char| letter.is_ascii_lowercase())
        && text.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_' | b'-'))
}

/// Whether it is spelled as a number, a time or a list of periods is.
pub(super) fn may_be_time(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit() || b"-:./ TZ".contains(&byte))
}

/// From the worst to the best.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Legibility {
    #[default]
    Unreadable,
    Damaged,
    Whole,
}

/// What the types make of a record.
#[derive(Default)]
pub(super) struct Reading {
    pub(super) legibility: Legibility,
    /// How many marks of redaction the event keeps.
    pub(super) marks: usize,
}

impl Reading {
    pub(super) fn of(record: &Record) -> Self {
        let decoded = record
            .body
            .as_ref()
            .and_then(|body| read_body::<Event, _>(record, body, decode_event).ok());
        decoded.map_or_else(Self::default, |decoded| Self {
            legibility: if decoded.is_damaged { Legibility::Damaged } else { Legibility::Whole },
            marks: decoded.event.encode().body.to_string().matches(REDACTED).count(),
        })
    }
}
