//! The space that incidents take, as shown to administrators.

use ledger::view::row::IncidentRow;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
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

/// Rounds to a tenth of a decimal unit, as in `1.5 MB`.
pub fn format_size(bytes: u64) -> String {
    if bytes < 1000 {
        return format!("{bytes} B");
    }
    let to_tenths = |unit: u64| bytes.saturating_add(unit / 20) / (unit / 10);
    let (unit, name) = [(1_000_000_000_u64, "GB"), (1_000_000, "MB")]
        .into_iter()
        .find(|&(unit, _)| bytes >= unit - unit / 20_000)
        .unwrap_or((1000, "kB"));
    format!("{}.{} {name}", to_tenths(unit) / 10, to_tenths(unit) % 10)
}
