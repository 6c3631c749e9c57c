//! The last drawing of an alert, which is cached with its incident.

use evidence::time::Micros;
use ledger::id::{LedgerId, Slug};
use ledger::rules::episodes::Lanes;
use services::drawn_alert::AlertDrawing;
use std::collections::HashMap;

#[derive(Clone)]
pub struct SharedDrawing {
    pub inputs: Inputs,
    pub drawing: AlertDrawing,
}

#[derive(Clone, PartialEq)]
pub struct Inputs {
    pub slug: Slug,
    pub seq: u64,
    pub read_at: Micros,
    /// It is set whenever a reading is withheld from the viewer, or is too old.
    pub problem: Option<String>,
    pub lanes: Lanes,
    /// The last event of each resolved incident that may label a change for this viewer.
    pub resolved: HashMap<LedgerId, u64>,
}
