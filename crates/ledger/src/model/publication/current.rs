//! Says which published versions nobody has changed since. The fold keeps this up to date.

use crate::model::event::{Attribute, Profile};
use crate::model::state::{Published, State};
use serde::{Deserialize, Serialize};

/// A value of [`Attribute::CurrentVersion`]. Each audience has at most one.
#[derive(Serialize, Deserialize)]
pub(crate) struct CurrentVersion {
    pub profile: Profile,
    /// The value of [`Attribute::Appendices`] with which it was published.
    pub appendices: String,
    /// Whether measurements or alerts were recorded since, which a new export may show.
    pub is_updated: bool,
}

impl CurrentVersion {
    pub fn read(value: &str) -> Option<Self> {
        serde_json::from_str(value).ok()
    }

    pub fn find(state: &State, profile: Profile) -> Option<Self> {
        let values = state.attributes.iter().filter(|(name, _)| *name == Attribute::CurrentVersion);
        values
            .filter_map(|(_, value)| Self::read(&value.text))
            .find(|current| current.profile == profile)
    }
}

impl State {
    /// The last version for this audience, unless somebody has changed the record since. Automatic
    /// work is no change. `None` if another release of Inquest stored that version.
    pub(crate) fn find_current_version(&self, profile: Profile) -> Option<&Published> {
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
