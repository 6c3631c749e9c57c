//! Marks an incident as a drill: an exercise on simulated sources, apart from all other incidents.

use crate::id::ActionId;
use crate::model::event::{Attribute, Event};
use crate::model::state::State;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::BTreeMap;

/// The value of [`Attribute::Drill`]. Together with the actions that are done, it is all that the
/// simulation follows from.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrillRecord {
    /// When its alert began to fire.
    pub paged_at: Micros,
    /// The actions that the simulation reacts to, each with the simulation's key for its effect.
    pub remedies: BTreeMap<ActionId, String>,
    /// Whether its sources now have the data of a later drill.
    pub is_replaced: bool,
}

impl DrillRecord {
    pub fn new(paged_at: Micros) -> Self {
        Self { paged_at, ..Self::default() }
    }

    pub fn to_event(&self) -> Event {
        let value = json!(self).to_string();
        Event::AttributeSet { item: None, attribute: Attribute::Drill, value, cites: Vec::new() }
    }
}

impl State {
    pub fn is_drill(&self) -> bool {
        self.attribute(None, Attribute::Drill).is_some()
    }

    /// `None` unless this is a drill whose sources still have its data.
    pub fn find_current_drill(&self) -> Option<DrillRecord> {
        let record: DrillRecord =
            serde_json::from_str(self.attribute(None, Attribute::Drill)?).ok()?;
        (!record.is_replaced).then_some(record)
    }
}
