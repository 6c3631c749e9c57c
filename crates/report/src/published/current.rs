//! Names the version in a report that is built from the present record.

use crate::DRAFT;
use crate::model::Report;
use ledger::model::event::Profile;
use ledger::model::publication::{Appendix, CurrentVersion};
use ledger::model::state::State;

impl Report {
    /// Replaces the draft mark while a version is current. A report that may differ from what was
    /// published says why, so that it cannot pass for the signed one.
    pub(crate) fn mark_current_version(&mut self, state: &State, appendices: &[Appendix]) {
        let Some(version) = state.find_current_version(self.profile) else { return };
        let difference = match CurrentVersion::find(state, self.profile) {
            Some(current) if current.is_updated => "with later measurements or alerts",
            Some(current)
                if self.profile == Profile::Internal
                    && current.appendices != Some(Appendix::sort(appendices)) =>
            {
                "with other appendices"
            }
            _ => return self.mark_published(version),
        };
        self.facts.retain(|(name, _)| name != DRAFT.0);
        self.facts.push((format!("Version {}, {difference}", version.version), String::new()));
    }
}
