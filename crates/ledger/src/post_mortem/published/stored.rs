//! Brings a stored version up to date with later redactions.

use crate::model::event::Profile;
use crate::model::state::State;
use crate::post_mortem::appendix::to_appendix;
use crate::post_mortem::closing::list_redactions;
use crate::post_mortem::report::Report;
use crate::post_mortem::sections::section;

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
