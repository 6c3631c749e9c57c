//! Incidents that may be one outage, and moving alerts between incidents.

use crate::alerts::KnownFix;
use evidence::time::Micros;
use ledger::id::Slug;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Relatives {
    /// The open incidents that began at about the same time, the nearest first.
    pub nearby: Vec<Nearby>,
    /// How many more of those there are.
    pub unlisted: usize,
    /// How many began at about the same time outside the incident's scope, if that was asked for.
    #[serde(default)]
    pub outside_count: usize,
    /// The nearest few of those.
    #[serde(default)]
    pub outside: Vec<Nearby>,
    /// The incidents that alerts have moved to or from.
    pub links: Vec<Link>,
    /// Whether `nearby` may change without an event in this incident.
    pub may_change: bool,
    /// It may be private, so show it only to the caller, and never record or export it.
    #[serde(skip)]
    pub previous: Option<PreviousIncident>,
}

/// An earlier incident that began with the same alert. Its texts are plain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PreviousIncident {
    pub slug: Slug,
    pub title: String,
    pub fired: Micros,
    pub is_private: bool,
    /// The root cause that a person marked, unless something has put it in doubt.
    pub cause: Option<String>,
    pub fix: Option<KnownFix>,
    /// What followed that fix, such as `Not measured`.
    pub outcome: Option<String>,
    pub open_follow_ups: usize,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Nearby {
    pub slug: Slug,
    pub title: String,
    /// Negative if it began before this incident.
    pub offset_secs: i64,
    /// Whether its time is that of an alert, and not its onset.
    pub has_alert: bool,
    /// Whether the caller may merge it into this incident.
    pub can_merge: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Link {
    pub slug: Slug,
    pub title: String,
    pub kind: LinkKind,
}

/// What happened, as seen from this incident.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LinkKind {
    MergedInto,
    MergedFrom,
    AlertMovedTo,
    AlertMovedFrom,
}

impl Nearby {
    pub fn new(slug: Slug, title: String, offset_secs: i64) -> Self {
        Self { slug, title, offset_secs, has_alert: false, can_merge: false }
    }
}

impl PreviousIncident {
    pub fn new(slug: Slug, title: String, fired: Micros) -> Self {
        Self {
            slug,
            title,
            fired,
            is_private: false,
            cause: None,
            fix: None,
            outcome: None,
            open_follow_ups: 0,
        }
    }
}

impl Link {
    pub fn new(slug: Slug, title: String, kind: LinkKind) -> Self {
        Self { slug, title, kind }
    }
}
