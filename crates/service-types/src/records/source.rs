//! A configured source, as the engine and the pages know it.

use super::{Health, QueuedQuery};
use evidence::query::connector::{Descriptor, Language};
use serde::{Deserialize, Serialize};

/// A configured source, without secrets.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SourceDescription {
    pub name: String,
    descriptor: Descriptor,
    unsupported: Vec<Language>,
    /// Product and version, once known.
    pub build: Option<String>,
    /// Whether responses are replayed from a recording.
    pub recording: bool,
    /// Whether its server generates the data, as the demo's cluster does.
    pub simulated: bool,
    /// Whether only some groups of the identity provider may query it.
    pub is_limited_to_groups: bool,
    /// The default index for searches.
    pub index: String,
    /// The default date field. Empty unless the source searches documents.
    pub time_field: String,
    /// The label and formatted value of each limit, for display only.
    pub limits: Vec<(String, String)>,
    /// The limit on points per series.
    pub max_points: u32,
    /// What its administrator wants people and agents to know.
    pub notes: Option<String>,
    /// The long work that it is busy with, such as fetching a repository.
    pub activity: Option<String>,
    pub health: Health,
    /// One incident's running and queued queries, in order.
    pub queue: Vec<QueuedQuery>,
}

impl SourceDescription {
    /// `is_accepted` says whether the source's server accepts one of its connector's languages.
    pub fn new(
        name: &str,
        mut descriptor: Descriptor,
        is_accepted: impl Fn(&Language) -> bool,
    ) -> Self {
        let unsupported =
            descriptor.languages.extract_if(.., |language| !is_accepted(language)).collect();
        Self {
            name: name.to_owned(),
            descriptor,
            unsupported,
            build: None,
            recording: false,
            simulated: false,
            is_limited_to_groups: false,
            index: String::new(),
            time_field: String::new(),
            limits: Vec::new(),
            max_points: 0,
            notes: None,
            activity: None,
            health: Health::Unknown,
            queue: Vec::new(),
        }
    }

    /// The source's connector, with the languages that its server accepts.
    pub fn descriptor(&self) -> &Descriptor {
        &self.descriptor
    }

    /// The connector's other languages.
    pub fn list_unsupported(&self) -> &[Language] {
        &self.unsupported
    }
}
