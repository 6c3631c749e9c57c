//! The last drawing of the time axis and the leads, which is cached with its incident.

use ledger::id::{LedgerId, Slug};
use services::shared_drawing::{Drawing, Readings};
use std::collections::HashMap;

pub struct SharedDrawing {
    pub inputs: Inputs,
    pub drawing: Drawing,
}

#[derive(PartialEq)]
pub struct Inputs {
    pub slug: Slug,
    pub seq: u64,
    /// They differ for a viewer from whom a reading is withheld.
    pub readings: Readings,
    /// The last event of each resolved incident that may label a change for this viewer.
    pub resolved: HashMap<LedgerId, u64>,
}
