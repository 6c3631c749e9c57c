//! The attributes that no subject has a typed event for.

use crate::attribute::{Name, Stored};
use ledger::model::event::{Attribute, Event};
use serde::Deserialize;
use serde_json::json;

pub(crate) fn decode(stored: &Stored) -> serde_json::Result<Event> {
    let attribute = Attribute::deserialize(json!(stored.name))?;
    let value = stored.text();
    Ok(Event::AttributeSet { item: stored.item, attribute, value, cites: stored.cites.clone() })
}

pub(crate) fn encode(event: &Event) -> Option<Stored> {
    let Event::AttributeSet { item, attribute, value, cites } = event else { return None };
    let name = Name::deserialize(json!(attribute)).ok()?;
    let stored = Stored::from_text(name, value);
    Some(stored.on_optional(*item).citing(cites))
}
