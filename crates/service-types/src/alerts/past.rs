//! The alerts of the last two weeks, from which an incident can be opened.

use evidence::time::{Micros, Window};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PastAlerts {
    pub now: Micros,
    /// The live sources of metrics that the caller may query.
    pub sources: Vec<AlertSource>,
    /// Alerts that began to fire today and still do come first, then the latest.
    pub rows: Vec<AlertRow>,
    /// How many older rows are left out.
    pub omitted_rows: usize,
    /// How many episodes the filter has left out.
    pub filtered_out: usize,
}

/// How far the alerts of one source have been read.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AlertSource {
    pub name: String,
    pub covered: Window,
    pub is_reading: bool,
    /// A sentence that says why its alerts could not be read, or not all of them.
    pub failure: Option<String>,
    /// A sentence for each other thing that the rows do not show, such as that it has no alerts.
    pub notes: Vec<String>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum AlertPattern {
    #[default]
    Occasional,
    /// Fires often and briefly.
    Flapping,
    /// Has fired for nearly all the time that was read.
    Constant,
}

/// The times at which one rule was the first to fire for one workload.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AlertRow {
    pub source: String,
    pub pattern: AlertPattern,
    /// The latest few, newest first.
    pub episodes: Vec<AlertEpisode>,
    /// How many there are in all, including those that another alert began.
    pub count: usize,
    /// Such as `5 pods of kafka`, if the count covers several pods or other subjects.
    pub workload: Option<String>,
    /// Whether it fired in each of the last 14 spans of 24 hours, oldest first.
    pub days: [bool; 14],
}

/// Alerts that fired together.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AlertEpisode {
    /// The rule of the alert that fired first, and what that alert is about. The latter may be empty.
    pub name: String,
    pub subject: String,
    /// Names the other alerts; empty without any.
    pub others: String,
    /// Until the last of them ended, or until the source was read.
    pub window: Window,
    pub is_firing: bool,
    /// Whether the times may be off by five minutes.
    pub is_rough: bool,
    /// What `Alerts::open_past_alert` takes. `None` if it may have begun before the time that was read.
    pub choice: Option<String>,
}
