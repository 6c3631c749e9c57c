//! The leads of the first look, and those that people have dismissed.

use crate::model::state::State;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// What the first look found, for the overview. It is opaque because the engine defines its type.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordedLeads(Value);

impl RecordedLeads {
    pub fn new(leads: &impl Serialize) -> Self {
        Self(json!(leads))
    }

    /// Reads the fields that `T` has. `None` if they do not fit it.
    pub fn read<T: DeserializeOwned>(&self) -> Option<T> {
        T::deserialize(&self.0).ok()
    }
}

impl State {
    pub fn find_leads(&self) -> Option<&RecordedLeads> {
        self.alerts.leads.as_deref()
    }

    /// The keys of the leads that "What changed" hides.
    pub fn list_dismissed_leads(&self) -> impl Iterator<Item = &str> {
        self.alerts.dismissed_leads.iter().map(String::as_str)
    }

    pub fn is_lead_dismissed(&self, key: &str) -> bool {
        self.list_dismissed_leads().any(|dismissed| dismissed == key)
    }
}
