//! Command arguments and results.

use crate::id::{ActorId, AnyId, EvidenceId, HypothesisId, QuestionId, StreamKey};
use crate::model::event::{
    Cite, Milestone, Occurred, PredictedQuery, Provenance, TimelineEntryKind, format_time_range,
};
use evidence::display::format_count;
use evidence::time::{Micros, Window};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The expected result of a prediction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Expectation {
    /// A short description, such as a value, ranking, stack frame or direction.
    pub text: String,
    /// The hypothesis that implies this result.
    pub hypothesis: Option<HypothesisId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewIncident {
    /// The observed symptom.
    pub title: String,
    /// From 1 (most severe) to 5.
    pub severity: u8,
    pub onset: Option<Micros>,
    pub description: String,
    /// Labels of the originating alert.
    pub labels: BTreeMap<String, String>,
    pub streams: Vec<NewStream>,
    /// Solo mode: the coordinator may also run queries.
    pub solo: bool,
    /// Whether only its members ever see it.
    pub private: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewPrediction {
    pub stream: StreamKey,
    pub expects: Expectation,
    /// The query whose result is predicted.
    pub concerns: Option<PredictedQuery>,
    /// The subject as free text. May be empty if `concerns` is set.
    pub about: String,
}

/// An observation that would refute a hypothesis.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NewRefuter {
    /// Reuses an open question.
    Asked(QuestionId),
    /// Creates a new question.
    Ask {
        observation: String,
        /// The stream that will check for the observation.
        stream: StreamKey,
        component: Option<String>,
        /// Defaults to the incident's window.
        window: Option<Window>,
    },
}

/// The summary written at the end of a pass.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PassEnd {
    /// The current understanding.
    pub believed: String,
    /// The claims retracted during the pass. May be empty.
    pub fell: String,
    /// Next steps. May be empty.
    pub next: String,
}

/// A stream to open. Its key is derived from its name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewStream {
    pub name: String,
    /// Name of a configured source.
    pub source: Option<String>,
    pub owner: Option<ActorId>,
}

/// The result of an accepted command.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandResult {
    /// Sequence number of the command's last event.
    pub seq: u64,
    /// Newly allocated IDs, in order.
    pub ids: Vec<AnyId>,
    /// Non-blocking advice, such as how to narrow a broad question.
    pub hint: Option<String>,
    /// Citations parsed from the command's text.
    pub cites: Vec<Cite>,
}

pub const MAX_TIMELINE_ENTRIES: usize = 500;

/// A timeline entry to add.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewTimelineEntry {
    pub occurred: Occurred,
    pub text: String,
    pub stream: Option<StreamKey>,
    /// Supporting evidence, each with an optional line number.
    pub evidence: Vec<(EvidenceId, Option<u32>)>,
    pub kind: TimelineEntryKind,
    /// Origin of an imported entry.
    pub told: Provenance,
    pub milestone: Option<Milestone>,
}

impl NewTimelineEntry {
    /// Creates a plain entry without evidence.
    pub fn at(occurred: Occurred, text: impl Into<String>) -> Self {
        Self {
            occurred,
            text: text.into(),
            stream: None,
            evidence: Vec::new(),
            kind: TimelineEntryKind::Moment,
            told: Provenance::default(),
            milestone: None,
        }
    }

    /// Formats a confirmation such as `Added 40 entries, 9 Sep 22:10 to 10 Sep 03:05 UTC`. The
    /// dates help the user notice a wrong day.
    pub fn format_confirmation(entries: &[Self]) -> String {
        let times = || entries.iter().map(|entry| entry.occurred.at);
        let span = times().min().zip(times().max()).map(|(first, last)| {
            let year = |at: Micros| at.day().rsplit(' ').next().map(str::to_owned);
            let format_time =
                if year(first) == year(last) { Micros::short } else { Micros::day_time };
            format!(", {} UTC", format_time_range(&format_time(first), &format_time(last)))
        });
        format!("Added {}{}", format_count(entries.len(), "entry"), span.unwrap_or_default())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::event::Precision;

    #[test]
    fn confirmation_includes_the_date_range() {
        // 9 Sep 2026 22:10:00 UTC.
        let first = Micros(1_788_991_800_000_000);
        let moment = |mins: i64| {
            NewTimelineEntry::at(
                Occurred::point(first.plus_secs(60 * mins), Precision::Minute),
                "Broker A blocks.",
            )
        };
        assert_eq!(
            NewTimelineEntry::format_confirmation(&[moment(295), moment(0)]),
            "Added 2 entries, 9 Sep 22:10 to 10 Sep 03:05 UTC"
        );
        assert_eq!(
            NewTimelineEntry::format_confirmation(&[moment(0)]),
            "Added 1 entry, 9 Sep 22:10 UTC"
        );
        let years = NewTimelineEntry::format_confirmation(&[moment(0), moment(-365 * 24 * 60)]);
        assert_eq!(years, "Added 2 entries, 9 Sep 2025 22:10:00 to 9 Sep 2026 22:10:00 UTC");
    }
}
