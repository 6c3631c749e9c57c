//! Marks an incident as a drill: an exercise on simulated sources, apart from all other incidents.

use crate::id::ActionId;
use crate::model::event::{Event, IncidentEvent};
use crate::model::state::State;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Together with the actions that are done, this is all that the simulation follows from.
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
        IncidentEvent::DrillRecorded { record: self.clone() }.into()
    }
}

impl State {
    pub fn is_drill(&self) -> bool {
        self.settings.drill.is_some()
    }

    /// `None` unless this is a drill whose sources still have its data.
    pub fn find_current_drill(&self) -> Option<DrillRecord> {
        self.settings.drill.clone().filter(|record| !record.is_replaced)
    }
}
