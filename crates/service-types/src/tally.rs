//! A result over time, compared with the episodes of its incident.
//!
//! A [`Tally`] is stored as evidence, so later releases must be able to read its JSON.

use evidence::display::{format_duration, format_share};
use evidence::time::{Micros, Window};
use ledger::id::{EvidenceId, StreamKey};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A comparison to make and record.
#[derive(Clone, Debug, PartialEq)]
pub struct NewTally {
    /// A result over time. An earlier comparison stands for the result that it read.
    pub evidence: EvidenceId,
    /// Receives the comparison. By default, it is the stream of `evidence`.
    pub stream: Option<StreamKey>,
    pub criteria: Criteria,
    /// The levels of single series, by name.
    pub levels: BTreeMap<String, f64>,
    /// The level of all other series. By default, each gets its own.
    pub level: Option<f64>,
    /// Whether a query that does not show all episodes is first run over them.
    pub may_query: bool,
}

impl NewTally {
    /// Asks where the stored result was raised, and sends no query.
    pub fn new(evidence: EvidenceId) -> Self {
        Self {
            evidence,
            stream: None,
            criteria: Criteria::default(),
            levels: BTreeMap::new(),
            level: None,
            may_query: false,
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Criteria {
    /// Whether values below the level count, instead of those above it.
    pub is_lowered: bool,
    /// Whether a time without data counts as not raised, as it should for a job that is not running.
    pub counts_no_data: bool,
}

impl Criteria {
    pub fn name_direction(self) -> &'static str {
        if self.is_lowered { "lowered" } else { "raised" }
    }

    pub fn title_direction(self) -> &'static str {
        if self.is_lowered { "Lowered" } else { "Raised" }
    }

    /// Introduces a level.
    pub fn title_level(self) -> &'static str {
        if self.is_lowered { "Counts as lowered below" } else { "Counts as raised above" }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Tally {
    pub criteria: Criteria,
    /// Oldest first, as they were known at the time of the comparison.
    pub episodes: Vec<Window>,
    /// The time that the result covers.
    pub covered: Window,
    /// May be empty.
    pub unit: String,
    /// The series that lines up most often comes first.
    pub rows: Vec<Row>,
}

/// One series.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Row {
    pub name: String,
    pub level: f64,
    /// Whether someone chose another level than Inquest would.
    pub is_level_set: bool,
    /// One for each episode.
    pub marks: Vec<Mark>,
    /// The share of the known time between the episodes in which it was beyond its level.
    pub between: Option<f64>,
    /// Whether much of the time between the episodes is unknown.
    pub has_gaps_between: bool,
    /// The index of the longest episode in which it was never beyond its level.
    pub counter_example: Option<usize>,
    /// The intervals without a gap, reduced for drawing. Only the first rows have them.
    pub curve: Vec<Vec<(Micros, f64)>>,
}

/// What a series did in one episode.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Mark {
    /// It was beyond its level for at least half of the episode.
    Beyond,
    /// It was beyond its level for less than half.
    Brief,
    /// It was seen closely throughout the episode, and was never beyond its level.
    Within,
    NoData,
    Outside,
    /// The episode is shorter than the result's step.
    TooShort,
    /// It was within its level at every point, but a rise could lie between two of them.
    TooCoarse,
    /// It seems to have been within its level, but a part of the result is missing.
    Partial,
}

impl Mark {
    pub fn is_known(self) -> bool {
        matches!(self, Self::Beyond | Self::Brief | Self::Within)
    }

    pub fn to_symbol(self, criteria: Criteria) -> char {
        match self {
            Self::Beyond if criteria.is_lowered => '↓',
            Self::Beyond => '↑',
            Self::Brief => '~',
            Self::Within => '–',
            Self::NoData | Self::Outside | Self::TooShort | Self::TooCoarse | Self::Partial => '?',
        }
    }

    pub fn describe(self, criteria: Criteria) -> String {
        match self {
            Self::Beyond => criteria.title_direction().to_owned(),
            Self::Brief => format!("{} for less than half", criteria.title_direction()),
            Self::Within => format!("Not {}", criteria.name_direction()),
            Self::NoData => "No data".to_owned(),
            Self::Outside => "Outside the result".to_owned(),
            Self::TooShort => "Shorter than the step".to_owned(),
            Self::TooCoarse => "Too few points".to_owned(),
            Self::Partial => "Partial data".to_owned(),
        }
    }
}

impl Row {
    pub fn count_beyond(&self) -> usize {
        self.marks.iter().filter(|mark| **mark == Mark::Beyond).count()
    }

    pub fn count_unknown(&self) -> usize {
        self.marks.iter().filter(|mark| !mark.is_known()).count()
    }

    /// Such as `43%`.
    pub fn describe_between(&self) -> String {
        match self.between.map(format_share) {
            Some(share) if self.has_gaps_between => format!("{share} of the time with data"),
            Some(share) => share,
            None => "Unknown".to_owned(),
        }
    }
}

impl Tally {
    /// Such as `Not raised in the longest episode (25 Dec 09:10, 2 h 30 min)`.
    pub fn describe_counter_example(&self, row: &Row) -> Option<String> {
        let index = row.counter_example?;
        let episode = self.episodes.get(index)?;
        let at_least_as_long = self.episodes.iter().filter(|other| other.secs() >= episode.secs());
        let name = if self.episodes.len() > 1 && at_least_as_long.count() == 1 {
            "the longest episode".to_owned()
        } else {
            format!("episode {}", index + 1)
        };
        let direction = self.criteria.name_direction();
        Some(format!("Not {direction} in {name} ({})", describe_episode(*episode)))
    }
}

/// Such as `25 Dec 09:10, 2 h 30 min`.
pub fn describe_episode(episode: Window) -> String {
    format!("{}, {}", episode.start.short(), format_duration(episode.end.0 - episode.start.0))
}
