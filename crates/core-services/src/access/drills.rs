//! Keeps drills and other incidents on separate sources.
//!
//! | Incident | Inquest offers, scans and follows | People may query |
//! |---|---|---|
//! | A drill | The simulated sources | The same |
//! | A drill that a later one has replaced | None | None |
//! | Any other | All but the simulated sources | Any source that they choose |

use super::Access;
use crate::requests::refusal::forbid;
use ledger::model::state::State;
use service_types::error::ApiError;
use sources::Source;

/// Whether Inquest may use the source for this incident by its own choice.
pub fn suits_incident(source: &Source, state: &State) -> bool {
    if state.is_drill() {
        source.is_simulated() && state.find_current_drill().is_some()
    } else {
        !source.is_simulated()
    }
}

/// Whether any request of this incident may go to the source.
pub(crate) fn is_in_reach(source: &Source, state: &State) -> bool {
    !state.is_drill() || suits_incident(source, state)
}

impl Access {
    /// The sources of a new incident for which nobody has chosen any.
    pub fn list_default_sources(&self) -> Vec<String> {
        let blank = State::default();
        let suitable = self.sources.list().iter().filter(|source| suits_incident(source, &blank));
        suitable.map(|source| source.config().name.clone()).collect()
    }

    /// A name that is not configured passes, as that of calculations must.
    pub fn check_reach(&self, state: &State, name: &str) -> Result<(), ApiError> {
        let Some(source) = self.sources.find(name).filter(|source| !is_in_reach(source, state))
        else {
            return Ok(());
        };
        let (why, hint) = if source.is_simulated() {
            ("a later drill has replaced the data of this one", "Continue in the latest drill.")
        } else {
            ("a drill reaches only simulated sources", "Open an incident of your own for it.")
        };
        Err(forbid(format!("could not use {name}"), why, hint))
    }
}
