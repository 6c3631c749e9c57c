//! Brings a stored version up to date with later redactions.

use crate::appendix::to_appendix;
use crate::closing::list_redactions;
use crate::model::Report;
use crate::sections::section;
use ledger::model::event::Profile;
use ledger::model::state::State;

impl Report {
    /// Makes a stored internal version list all redactions, since the later ones may have changed it.
    pub fn update_redactions(&mut self, state: &State) {
        if self.profile == Profile::Internal && !state.redactions.is_empty() {
            let appendix = to_appendix(section("redactions", "redactions", list_redactions(state)));
            self.sections.retain(|other| other.anchor != appendix.anchor);
            self.sections.push(appendix);
        }
    }
}
