//! The searchable text of events, and the terms of a search.

use crate::id::AnyId;
use crate::model::event::Event;
use evidence::display::collapse_spaces;

/// Single marks are left out, because they are also apostrophes.
const QUOTATION_MARKS: [char; 6] = ['"', '“', '”', '„', '«', '»'];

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

/// The words and quoted phrases of a search. An unclosed phrase runs to the end. A mark inside a
/// word belongs to that word, as in `job="kafka"`.
pub fn split_terms(search: &str) -> Vec<String> {
    let mut terms = Vec::new();
    let mut rest = search.trim();
    while !rest.is_empty() {
        let (term, after) = match rest.strip_prefix(QUOTATION_MARKS) {
            Some(phrase) => phrase.split_once(QUOTATION_MARKS).unwrap_or((phrase, "")),
            None => rest.split_once(char::is_whitespace).unwrap_or((rest, "")),
        };
        terms.push(collapse_spaces(term.trim()));
        rest = after.trim_start();
    }
    terms.retain(|term| !term.is_empty());
    terms
}

/// Ignores case, and the kind and amount of space between the words of a phrase.
pub fn contains_all(text: &str, terms: &[String]) -> bool {
    let text = collapse_spaces(text).to_lowercase();
    terms.iter().all(|term| text.contains(&term.to_lowercase()))
}
