//! Marks the results of a source whose data is generated. The mark is stored with each result, so
//! that it stays when the incident moves to a server without that source.

use crate::id::EvidenceId;
use crate::model::state::{Evidence, Run, State};

/// Adds the label to a text that says where a result came from.
pub fn label_origin(origin: &str, is_simulated: bool) -> String {
    if is_simulated { format!("{origin} (simulated data)") } else { origin.to_owned() }
}

impl State {
    /// Whether a simulated source gave the result, or any input of a calculation.
    pub fn is_simulated(&self, id: EvidenceId) -> bool {
        let is_marked = |origin: &Evidence| {
            self.find_details(origin.id).is_some_and(|details| details.is_simulated)
        };
        self.list_origins(id).into_iter().any(is_marked)
    }

    /// The source of the result `id`, as a reader of an export sees it.
    pub fn label_source(&self, id: EvidenceId, run: &Run) -> String {
        label_origin(&run.source, self.is_simulated(id))
    }
}
