//! Stores the history of a rule.

use super::History;
use crate::id::TimelineEntryId;
use crate::model::event::{Attribute, Event};
use crate::model::state::State;
use serde_json::json;

impl History {
    pub fn to_event(&self, rule: TimelineEntryId) -> Event {
        let (item, value) = (Some(rule.into()), json!(self).to_string());
        Event::AttributeSet { item, attribute: Attribute::Episodes, value, cites: Vec::new() }
    }
}

impl State {
    /// The history as of its last change.
    pub fn find_history(&self, rule: TimelineEntryId) -> Option<History> {
        serde_json::from_str(self.attribute(Some(rule.into()), Attribute::Episodes)?).ok()
    }
}
