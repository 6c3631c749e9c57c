//! The space that incidents take, as shown to administrators.

use serde::{Deserialize, Serialize};
use views::incident_row::IncidentRow;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct StoredIncident {
    pub row: IncidentRow,
    pub private: bool,
    /// Its events and compressed evidence, without indexes.
    pub bytes: u64,
}

impl StoredIncident {
    pub fn new(row: IncidentRow, private: bool, bytes: u64) -> Self {
        Self { row, private, bytes }
    }
}
