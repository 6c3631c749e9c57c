//! What Leadership and Consumer groups show while they follow an ongoing incident.

use crate::analyses::{Params, ResultTable};
use evidence::time::Micros;
use ledger::id::{EvidenceId, StreamKey};
use serde::{Deserialize, Serialize};

/// What a page is asked to show.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReadingTime {
    #[default]
    Now,
    Worst,
    Stored,
}

impl ReadingTime {
    /// Every other parameter of these pages selects something within stored evidence.
    pub fn choose(params: &Params) -> Self {
        if params.0.keys().all(|name| name == "wall") {
            Self::Now
        } else if params.get("moment") == "worst" {
            Self::Worst
        } else {
            Self::Stored
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct FollowedPage {
    pub moment: ReadingTime,
    /// When the server answered.
    pub checked_at: Micros,
    /// The stream of the source that is read.
    pub stream: Option<StreamKey>,
    /// Why `reading` is missing or old.
    pub problem: Option<String>,
    /// Without it, the page shows stored evidence.
    pub reading: Option<PageReading>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PageReading {
    pub at: Micros,
    pub headline: String,
    pub caveats: Vec<String>,
    pub has_warning: bool,
    pub charts: Vec<DrawnChart>,
    pub tables: Vec<ResultTable>,
    /// `None` if no time stands out.
    pub worst_at: Option<Micros>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrawnChart {
    pub title: String,
    /// Markup in which all user text is escaped.
    pub html: String,
}

/// Names the reading that a page shows.
#[derive(Clone, Debug)]
pub struct ShownReading {
    pub analysis: String,
    pub stream: StreamKey,
    pub at: Micros,
}

/// A reading that has become evidence.
#[derive(Clone, Debug)]
pub struct StoredReading {
    pub main: EvidenceId,
    /// The results of all its queries that have data, the main one first.
    pub cites: Vec<EvidenceId>,
    /// `None` if a query failed or is still running.
    pub draft: Option<String>,
}
