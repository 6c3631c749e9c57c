//! Says which blob holds the content of a published version.

use crate::model::event::{Attribute, BlobRef, Event};
use crate::model::state::State;
use serde::{Deserialize, Serialize};
use serde_json::json;

const RELEASE: &str = env!("CARGO_PKG_VERSION");

/// A value of [`Attribute::StoredVersion`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredVersion {
    pub version: u32,
    pub blob: BlobRef,
    /// The release of Inquest that published the version.
    release: String,
}

impl StoredVersion {
    pub fn new(version: u32, blob: BlobRef) -> Self {
        Self { version, blob, release: RELEASE.to_owned() }
    }

    pub fn from_event(event: &Event) -> Option<Self> {
        let Event::AttributeSet { attribute: Attribute::StoredVersion, value, .. } = event else {
            return None;
        };
        serde_json::from_str(value).ok()
    }

    pub fn to_event(&self) -> Event {
        let value = json!(self).to_string();
        Event::AttributeSet {
            item: None,
            attribute: Attribute::StoredVersion,
            value,
            cites: Vec::new(),
        }
    }

    /// Another release may build another report from the same events.
    pub(super) fn is_from_this_release(&self) -> bool {
        self.release == RELEASE
    }
}

impl State {
    /// The latest copy of a version. `None` if it was published before versions were stored.
    pub fn find_stored_version(&self, version: u32) -> Option<StoredVersion> {
        let values = self.attributes.iter().filter(|(name, _)| *name == Attribute::StoredVersion);
        values
            .filter_map(|(_, value)| serde_json::from_str(&value.text).ok())
            .rfind(|stored: &StoredVersion| stored.version == version)
    }
}
