//! Tells people's words from the names and tags that give an event its form.
//!
//! The word "recovered" can be a customer's name or a verdict's judgement. Only the types know which, so
//! each doubtful replacement is tried, and the event is read again.

use super::REDACTED;
use crate::model::entry::Content;
use crate::model::event::{Attribute, Event};
use crate::model::linked_runs::{AnalysisRequest, AnalysisRun, PlaybookCheck};
use crate::model::record::{Record, decode};
use crate::model::transfers::Transfers;
use crate::proof::ProofView;
use crate::rules::alert::Alert;
use crate::rules::assessment::Assessment;
use crate::rules::episodes::{AlertRule, ChartLevel, History, Lookback};
use crate::rules::scope::Scope;
use evidence::query::MetricDescription;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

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

pub(super) fn find_attribute(body: &Value) -> Option<Attribute> {
    Attribute::deserialize(body.get("attribute")?).ok()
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

/// How many marks of redaction are left once the event has been read. `None` if it cannot be read.
pub(super) fn count_read_marks(record: &Record) -> Option<usize> {
    let Content::Event(event) = decode::<Event>(record).event else { return None };
    let read = match &event {
        Event::AttributeSet { attribute, value, .. } => read_attribute(*attribute, value)?,
        _ => json!(event),
    };
    Some(read.to_string().matches(REDACTED).count())
}

/// What the attribute's type keeps of the value. It is null for a type without tags or maps.
fn read_attribute(attribute: Attribute, text: &str) -> Option<Value> {
    let value: Value = serde_json::from_str(text).unwrap_or_default();
    match attribute {
        Attribute::Alert => read_as::<Alert>(&value),
        Attribute::AlertRule => read_as::<AlertRule>(&value),
        Attribute::AnalysisRequest => read_as::<AnalysisRequest>(&value),
        Attribute::AnalysisRun => read_as::<AnalysisRun>(&value),
        Attribute::Assessment => read_as::<Assessment>(&value),
        Attribute::EpisodeChange => read_as::<History>(value.get("history")?),
        Attribute::Episodes => read_as::<History>(&value),
        Attribute::Level => read_as::<ChartLevel>(&value),
        Attribute::Lookback => read_as::<Lookback>(&value),
        Attribute::MetricDescription => read_as::<MetricDescription>(&value),
        Attribute::PlaybookCheck => read_as::<PlaybookCheck>(&value),
        Attribute::ProofView => read_as::<ProofView>(&value),
        Attribute::RememberedScope => read_as::<Option<Scope>>(value.get("scope")?),
        Attribute::Scope => read_as::<Scope>(&value),
        Attribute::Transfers => read_as::<Transfers>(&value),
        // These hold nothing but tags.
        Attribute::Appendices
        | Attribute::EntryType
        | Attribute::FileKind
        | Attribute::FileView
        | Attribute::FirstPass
        | Attribute::Fixes
        | Attribute::KafkaViews
        | Attribute::Outcome
        | Attribute::SetAside
        | Attribute::Supply
        | Attribute::Unit => (!text.contains(REDACTED)).then_some(Value::Null),
        _ => Some(Value::Null),
    }
}

fn read_as<T: DeserializeOwned + Serialize>(value: &Value) -> Option<Value> {
    serde_json::to_value(T::deserialize(value).ok()?).ok()
}
