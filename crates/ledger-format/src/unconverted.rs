//! The attributes that no subject has a typed event for.

use crate::attribute::{Name, Stored};
use ledger::model::event::{Attribute, Event};
use ledger::rules::steps::Step;
use serde::Deserialize;
use serde_json::json;

pub(crate) fn decode(stored: &Stored) -> serde_json::Result<Event> {
    let attribute = Attribute::deserialize(json!(stored.name))?;
    let value = if stored.name == Name::Steps && stored.value.is_array() {
        Step::write_all(&Vec::deserialize(&stored.value)?)
    } else {
        stored.text()
    };
    Ok(Event::AttributeSet { item: stored.item, attribute, value, cites: stored.cites.clone() })
}

pub(crate) fn encode(event: &Event) -> Option<Stored> {
    let Event::AttributeSet { item, attribute, value, cites } = event else { return None };
    let name = Name::deserialize(json!(attribute)).ok()?;
    let steps = value.lines().map(Step::parse).collect::<Option<Vec<_>>>().filter(|steps| {
        name == Name::Steps && !steps.is_empty() && Step::write_all(steps) == *value
    });
    let stored = steps
        .map_or_else(|| Stored::from_text(name, value), |steps| Stored::from_json(name, &steps));
    Some(stored.on_optional(*item).citing(cites))
}
