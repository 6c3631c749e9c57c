//! Names the version in a report that is built from the present record.

use crate::model::event::Profile;
use crate::model::publication::{Appendix, CurrentVersion};
use crate::model::state::State;
use crate::post_mortem::DRAFT;
use crate::post_mortem::report::Report;

impl Report {
    /// Replaces the draft mark while a version is current. A report that may differ from what was
    /// published says why, so that it cannot pass for the signed one.
    pub(in crate::post_mortem) fn mark_current_version(
        &mut self,
        state: &State,
        appendices: &[Appendix],
    ) {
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
