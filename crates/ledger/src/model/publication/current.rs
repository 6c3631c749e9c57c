//! Says which published versions nobody has changed since. The fold keeps this up to date.

use super::Appendix;
use crate::model::event::Profile;
use crate::model::state::{Published, State};
use serde::{Deserialize, Serialize};

/// A published version that nobody has changed since. Each audience has at most one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CurrentVersion {
    pub profile: Profile,
    /// Those with which it was published, in document order.
    pub appendices: Option<Vec<Appendix>>,
    /// Whether measurements or alerts were recorded since, which a new export may show.
    pub is_updated: bool,
}

impl CurrentVersion {
    pub fn find(state: &State, profile: Profile) -> Option<&Self> {
        state.report.current_versions.iter().find(|current| current.profile == profile)
    }
}

impl State {
    /// The last version for this audience, unless somebody has changed the record since. Automatic
    /// work is no change. `None` if another release of Inquest stored that version.
    pub fn find_current_version(&self, profile: Profile) -> Option<&Published> {
        let last: &Published = self.published.iter().rfind(|version| version.profile == profile)?;
        let is_current = match self.find_stored_version(last.version) {
            Some(stored) => {
                stored.is_from_this_release() && CurrentVersion::find(self, profile).is_some()
            }
            // The fold follows only stored versions, so nothing but signatures may come after this one.
            None => last.stamp.seq + last.signed.len() as u64 == self.seq,
        };
        is_current.then_some(last)
    }
}
