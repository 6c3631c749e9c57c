//! The answers that a person gives on resolving an incident.

use crate::id::ActionId;
use evidence::time::Window;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ResolutionCommand {
    /// An empty list says that no recorded action fixed the incident.
    NameFixes(Vec<ActionId>),
    /// The periods of impact, oldest first. An empty list leaves them to the timeline.
    ChoosePeriods(Vec<Window>),
}
