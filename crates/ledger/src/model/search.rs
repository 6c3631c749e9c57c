//! Extracts the searchable text of events.

use crate::id::AnyId;
use crate::model::event::Event;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SearchDocument {
    /// The item that the text belongs to, or `None` for the incident itself.
    pub thing: Option<AnyId>,
    /// Never empty.
    pub text: String,
}

/// Returns `None` if the event has no searchable text.
pub fn extract_document(event: &Event) -> Option<SearchDocument> {
    let synopsis = event.synopsis();
    let text = synopsis.texts.join("\n");
    (!text.is_empty()).then_some(SearchDocument { thing: synopsis.item, text })
}
