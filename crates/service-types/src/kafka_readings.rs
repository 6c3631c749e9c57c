//! What Leadership and Consumer groups show while they follow an ongoing incident.

use crate::analyses::{Params, ResultTable};
use crate::placement::PlacementDisplay;
use evidence::time::{Micros, Window};
use kafka::PartitionChoice;
use ledger::id::{EvidenceId, StreamKey};
use serde::{Deserialize, Serialize};

/// The parameters that apply to a live reading as well as to stored evidence.
const LIVE_PARAMS: [&str; 6] = ["wall", "topics", "sum", "minute", "then", "leader"];

/// What a page is asked to show.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReadingTime {
    /// The live reading, at its latest time unless `minute` selects an earlier one.
    #[default]
    Now,
    Worst,
    Stored,
}

impl ReadingTime {
    /// Every other parameter of these pages selects something within stored evidence.
    pub fn choose(params: &Params) -> Self {
        if params.0.keys().all(|name| LIVE_PARAMS.contains(&name.as_str())) {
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
    /// The time that is shown.
    pub at: Micros,
    pub headline: String,
    pub caveats: Vec<String>,
    pub has_warning: bool,
    pub charts: Vec<DrawnChart>,
    pub tables: Vec<ResultTable>,
    /// `None` if no time stands out.
    pub worst_at: Option<Micros>,
    /// The partitions that Leadership counts.
    pub choice: PartitionChoice,
    /// The times that `minute` can select, in order. The last is that of the live reading.
    pub times: Vec<Micros>,
    /// The time that the lanes cover. `None` without a history.
    pub window: Option<Window>,
    pub placement: Option<PlacementDisplay>,
    /// Whether there are too many partitions to read their writes and lag unasked.
    pub wants_fetch: bool,
}

/// The names with which a choice of partitions is completed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartitionNames {
    pub topics: Vec<String>,
    pub groups: Vec<String>,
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
    /// The [`PartitionChoice`] of Leadership, as text.
    pub topics: String,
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
