//! The stored form of the events about the post-mortem and its follow-ups.

use super::{Form, stored_forms};
use crate::attribute::{Name, Stored};
use ledger::id::{ActorId, AnyId};
use ledger::model::authoring::SectionEdits;
use ledger::model::event::{Event, ReportEvent};
use ledger::model::publication::DEFAULT_APPENDICES;
use ledger::subjects::report::ReportField;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

#[derive(Serialize, Deserialize)]
struct ReviewRequest {
    /// The reviewer.
    key: ActorId,
    asked_by: ActorId,
}

/// A section, a suggestion or a request for a review. It replaces the one with the same `key`.
enum Keyed<T> {
    Value(T),
    /// The value has nothing but this key.
    Removal(String),
    /// Only this key can be read.
    Damaged(String),
}

stored_forms! {
    ReportEvent
    kinds {
        ItemPinned => "thing.pinned",
        PartWritten => "part.written",
        FollowUpRecorded => "follow_up.recorded",
        FollowUpAssigned => "follow_up.assigned",
        FollowUpClosed => "follow_up.closed",
        AliasSet => "alias.set",
        Published => "post_mortem.published",
        Signed => "post_mortem.signed",
        Reviewed => "post_mortem.reviewed",
    }
    attributes {
        ReportEvent::FollowUpPrioritized { follow_up, priority } => {
            Stored::from_text(Name::Priority, priority).on(*follow_up).into()
        }
        ReportEvent::FieldWritten { field, text, cites } => {
            Stored::from_text(name_field(*field), text).citing(cites).into()
        }
        ReportEvent::AppendicesChosen { appendices } => {
            Stored::from_optional_json(Name::Appendices, appendices.as_ref()).into()
        }
        ReportEvent::EditionSet { edition } => {
            Stored::from_json(Name::ReportEdition, edition).into()
        }
        ReportEvent::VersionStored { content } => {
            Stored::from_optional_json(Name::StoredVersion, content.as_ref()).into()
        }
        ReportEvent::OutlineChanged { outline } => {
            Stored::from_json(Name::ReportOutline, outline).into()
        }
        ReportEvent::SectionEdited { edits } => {
            Stored::from_json(Name::ReportSection, edits).into()
        }
        ReportEvent::SectionRestored { section } => {
            encode_removal(Name::ReportSection, section.as_str())
        }
        ReportEvent::Suggested { suggestion } => {
            Stored::from_json(Name::ReportSuggestion, suggestion).into()
        }
        ReportEvent::SuggestionSettled { key } => encode_removal(Name::ReportSuggestion, key),
        ReportEvent::ReviewRequested { reviewer, asked_by } => {
            let request = ReviewRequest { key: reviewer.clone(), asked_by: asked_by.clone() };
            Stored::from_json(Name::ReviewRequest, &request).into()
        }
        ReportEvent::ReviewFinished { reviewer } => {
            encode_removal(Name::ReviewRequest, &reviewer.0)
        }
    }
}

fn name_field(field: ReportField) -> Name {
    match field {
        ReportField::Title => Name::ReportTitle,
        ReportField::Owner => Name::PostMortemOwner,
        ReportField::KeyFigures => Name::KeyFigures,
        ReportField::RootCause => Name::RootCause,
        ReportField::Resolution => Name::Resolution,
        ReportField::CustomerTitle => Name::CustomerTitle,
        ReportField::CustomerText => Name::CustomerText,
    }
}

fn encode_removal(name: Name, key: &str) -> Form {
    Stored::from_json(name, &json!({ "key": key })).into()
}

pub(super) fn decode(stored: &Stored) -> Option<Event> {
    let event = match stored.item {
        None => decode_for_incident(stored)?,
        Some(AnyId::FollowUpId(follow_up)) if stored.name == Name::Priority => {
            ReportEvent::FollowUpPrioritized { follow_up, priority: stored.text() }
        }
        Some(_) => return None,
    };
    Some(event.into())
}

fn decode_for_incident(stored: &Stored) -> Option<ReportEvent> {
    let write = |field| ReportEvent::FieldWritten {
        field,
        text: stored.text(),
        cites: stored.cites.clone(),
    };
    Some(match stored.name {
        Name::ReportTitle => write(ReportField::Title),
        Name::PostMortemOwner => write(ReportField::Owner),
        Name::KeyFigures => write(ReportField::KeyFigures),
        Name::RootCause => write(ReportField::RootCause),
        Name::Resolution => write(ReportField::Resolution),
        Name::CustomerTitle => write(ReportField::CustomerTitle),
        Name::CustomerText => write(ReportField::CustomerText),
        Name::Appendices if stored.is_cleared() => {
            ReportEvent::AppendicesChosen { appendices: None }
        }
        Name::Appendices => {
            // If a redaction has made the names unreadable, this still loses no default appendix.
            let appendices = stored.json().unwrap_or_else(|| DEFAULT_APPENDICES.to_vec());
            ReportEvent::AppendicesChosen { appendices: Some(appendices) }
        }
        Name::ReportEdition => {
            ReportEvent::EditionSet { edition: stored.parse().unwrap_or_default() }
        }
        Name::StoredVersion => ReportEvent::VersionStored { content: stored.json() },
        Name::ReportOutline => {
            ReportEvent::OutlineChanged { outline: stored.json().unwrap_or_default() }
        }
        Name::ReportSection => match read_keyed(stored) {
            Keyed::Value(edits) => ReportEvent::SectionEdited { edits },
            Keyed::Removal(key) => ReportEvent::SectionRestored { section: key.as_str().into() },
            // The section loses its edits, but the report still counts as edited.
            Keyed::Damaged(key) => {
                ReportEvent::SectionEdited { edits: SectionEdits::new(key.as_str().into()) }
            }
        },
        Name::ReportSuggestion => match read_keyed(stored) {
            Keyed::Value(suggestion) => ReportEvent::Suggested { suggestion },
            Keyed::Removal(key) | Keyed::Damaged(key) => ReportEvent::SuggestionSettled { key },
        },
        Name::ReviewRequest => match read_keyed(stored) {
            Keyed::Value(ReviewRequest { key, asked_by }) => {
                ReportEvent::ReviewRequested { reviewer: key, asked_by }
            }
            Keyed::Removal(key) | Keyed::Damaged(key) => {
                ReportEvent::ReviewFinished { reviewer: key.as_str().into() }
            }
        },
        _ => return None,
    })
}

/// A value that has lost its key removes the empty key, which nothing has.
fn read_keyed<T: DeserializeOwned>(stored: &Stored) -> Keyed<T> {
    let value: Value = stored.json().unwrap_or_default();
    let key = stored.require(value.get("key").and_then(Value::as_str));
    let Some(key) = key.map(str::to_owned) else { return Keyed::Removal(String::new()) };
    if value.as_object().is_some_and(|fields| fields.len() == 1) {
        return Keyed::Removal(key);
    }
    stored.require(T::deserialize(&value).ok()).map_or(Keyed::Damaged(key), Keyed::Value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_damaged_value_is_reported_and_keeps_what_can_be_read() {
        for (name, value, expected) in [
            (
                Name::Appendices,
                json!(["[redacted]"]),
                ReportEvent::AppendicesChosen { appendices: Some(DEFAULT_APPENDICES.to_vec()) },
            ),
            (
                Name::StoredVersion,
                json!({ "version": 1 }),
                ReportEvent::VersionStored { content: None },
            ),
            (
                Name::ReportSection,
                json!({ "key": "timeline", "rows": [{ "[redacted]": "M-1", "is_shown": true }] }),
                ReportEvent::SectionEdited { edits: SectionEdits::new("timeline".into()) },
            ),
            (
                Name::ReportSuggestion,
                json!({ "key": "7", "[redacted]": "impact", "text": "Half failed." }),
                ReportEvent::SuggestionSettled { key: "7".to_owned() },
            ),
            (
                Name::ReportSuggestion,
                json!({ "[redacted]": "7" }),
                ReportEvent::SuggestionSettled { key: String::new() },
            ),
        ] {
            let stored = Stored::from_json(name, &value);
            assert_eq!(decode_for_incident(&stored), Some(expected));
            assert!(stored.is_damaged(), "{value}");
        }
    }
}
