//! How an event reads in the list of changes.

use crate::id::{ActorId, AnyId, StreamKey};
use crate::model::state::State;

/// What a subject needs to put its events into words.
pub struct Wording<'a> {
    /// The state after the last event of the list.
    pub state: &'a State,
    pub name_person: &'a dyn Fn(&ActorId) -> String,
}

impl Wording<'_> {
    pub fn person(&self, id: &ActorId) -> String {
        (self.name_person)(id)
    }

    pub fn stream(&self, key: &StreamKey) -> String {
        self.state.stream(key).map_or_else(|| key.0.clone(), |stream| stream.name.clone())
    }
}

pub struct Row {
    pub item: Option<AnyId>,
    /// A short label for the change.
    pub did: String,
    /// Details in Markdown. May be empty.
    pub text: String,
}

pub fn row(item: Option<AnyId>, did: impl Into<String>, text: &str) -> Option<Row> {
    Some(Row { item, did: did.into(), text: text.to_owned() })
}

pub fn item_row(item: impl Into<AnyId>, did: impl Into<String>, text: &str) -> Option<Row> {
    row(Some(item.into()), did, text)
}

/// Says that an optional field was set to `text`, or cleared if that is empty.
pub(crate) fn field_row(item: Option<AnyId>, label: &str, text: &str) -> Option<Row> {
    let change = if text.is_empty() { "cleared" } else { "set" };
    row(item, format!("{label} {change}"), text)
}

/// A code span keeps the query from being parsed as markup or IDs.
pub fn format_code(query: &str) -> String {
    format!("`{}`", query.replace('`', "'"))
}
