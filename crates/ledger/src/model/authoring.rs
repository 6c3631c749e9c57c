//! What people write and choose for the post-mortem, which is an ordered list of sections.
//!
//! A section follows the record until somebody types in it. Every change is a [`ReportEdit`], which
//! is applied to the current state, so that the changes of two people add up. The result is stored
//! whole, so that a redaction finds all of its text:
//!
//! | Attribute | Value | Kept in the state |
//! |---|---|---|
//! | [`Attribute::ReportOutline`] | The order, headings and audiences | The last one |
//! | [`Attribute::ReportSection`] | A [`SectionEdits`] | The last one of each section |
//! | [`Attribute::ReportSuggestion`] | A [`Suggestion`] | Those that nobody has settled |
//! | [`Attribute::ReviewRequest`] | The reviewer | Those that are not finished |
//!
//! The last three are *keyed*: a value replaces the one with the same `key`, and a value that has
//! nothing but its key removes that one.

mod edit;
mod key;
mod outline;
mod section;
mod suggestion;

pub use edit::{FigureSlot, ReportEdit, SuggestedChange};
pub(crate) use key::Layout;
pub use key::SectionKey;
pub(crate) use outline::{Outline, OutlineEntry};
pub(crate) use section::{FigureChoice, RowChoice};
pub use section::{PastBelief, SectionEdits};
pub(crate) use suggestion::ReviewRequest;
pub use suggestion::Suggestion;

use crate::model::event::{Attribute, Event};
use crate::model::state::{Attributes, Stamp, State};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::json;

/// A value, with the event that recorded it.
#[derive(Clone, Debug)]
pub struct Stamped<'a, T> {
    pub stamp: &'a Stamp,
    pub value: T,
}

/// What all keyed values have in common. Each has this field first.
#[derive(Serialize, Deserialize)]
struct Keyed {
    key: String,
}

/// Reads only the start of the JSON, because each save and each lookup passes all the long texts of
/// a report. No key has a character that JSON escapes.
fn has_key(value: &str, key: &str) -> bool {
    let rest = value.strip_prefix(r#"{"key":""#).and_then(|rest| rest.strip_prefix(key));
    rest.is_some_and(|rest| rest.starts_with('"'))
}

impl State {
    /// Whether anybody has changed the outline or a section.
    pub(crate) fn is_report_edited(&self) -> bool {
        let mut names = self.attributes.iter().map(|(name, _)| name);
        names.any(|name| matches!(name, Attribute::ReportOutline | Attribute::ReportSection))
    }

    /// The oldest comes first.
    fn list_keyed<T: DeserializeOwned>(
        &self,
        attribute: Attribute,
    ) -> impl Iterator<Item = Stamped<'_, T>> {
        let stored = self.attributes.iter().filter(move |(name, _)| *name == attribute);
        stored.filter_map(|(_, stored)| {
            Some(Stamped { stamp: &stored.stamp, value: serde_json::from_str(&stored.text).ok()? })
        })
    }
}

/// Removes the value that the keyed `value` replaces, and returns whether `value` takes its place.
pub(crate) fn make_room_for(
    attributes: &mut Attributes,
    attribute: Attribute,
    value: &str,
) -> bool {
    let Ok(keyed) = serde_json::from_str::<Keyed>(value) else { return false };
    attributes.retain(|(name, old)| *name != attribute || !has_key(&old.text, &keyed.key));
    serde_json::to_string(&keyed).is_ok_and(|removal| removal != value)
}

/// The event that stores `value`.
pub(crate) fn store(attribute: Attribute, value: &impl Serialize) -> Event {
    let value = json!(value).to_string();
    Event::AttributeSet { item: None, attribute, value, cites: Vec::new() }
}

/// The event that removes the keyed value with this key.
pub(crate) fn remove(attribute: Attribute, key: &str) -> Event {
    store(attribute, &Keyed { key: key.to_owned() })
}
