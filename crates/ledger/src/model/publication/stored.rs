//! Says which blob holds the content of a published version.

use crate::model::event::{BlobRef, Event, ReportEvent};
use crate::model::state::State;
use serde::{Deserialize, Serialize};

const RELEASE: &str = env!("CARGO_PKG_VERSION");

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
        let Event::Report(ReportEvent::VersionStored { content }) = event else { return None };
        content.clone()
    }

    pub fn to_event(&self) -> Event {
        ReportEvent::VersionStored { content: Some(self.clone()) }.into()
    }

    /// Another release may build another report from the same events.
    pub(super) fn is_from_this_release(&self) -> bool {
        self.release == RELEASE
    }
}

impl State {
    /// The latest copy of a version. `None` if it was published before versions were stored.
    pub fn find_stored_version(&self, version: u32) -> Option<StoredVersion> {
        self.report.stored_versions.iter().find(|stored| stored.version == version).cloned()
    }
}
