//! The short list of leads: the latest changes, what is new in the logs, and the metrics that moved.

use super::{Event, Sentence, Signal, Start, Target};
use evidence::time::Micros;
use ledger::id::Slug;
use serde::{Deserialize, Serialize};

/// More would not fit on one line.
const MAX_HEADLINE_TITLES: usize = 2;

/// The leads that a responder reads first. They are to be checked, and are never causes.
///
/// [`Self::list_group`] gives them as they are shown. The names of the fields are stored. Stored leads
/// may also fill `failing` and `passing_on` from the scans.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct OrderOfEvents {
    /// The latest changes before the onset, and before the first episode or the start of a climb.
    pub changed: Vec<Answer>,
    /// Lines of the Kafka analyses, and then new log patterns and metrics in order of time.
    pub moved: Vec<Answer>,
    /// The lines of the Kafka analyses about the impact, such as a lag or refused writes.
    pub failing: Vec<Answer>,
    /// Only stored leads have any.
    pub passing_on: Vec<Answer>,
    /// How many changes that the scans found are not among the answers.
    pub other_changes: usize,
    /// The changes that belong to a resolved incident, and touch nothing that moved or fails now.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub folded: Vec<Answer>,
}

/// The resolved incident that a change belongs to. It depends on the viewer, and so is never stored.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResolvedIncident {
    pub slug: Slug,
    /// Such as `During the resolved incident “Mail is late”`.
    pub label: String,
}

impl ResolvedIncident {
    pub fn new(slug: Slug, label: String) -> Self {
        Self { slug, label }
    }
}

/// What a change of settings was about.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ChangedSetting {
    /// The name of the topic, broker, group or client. Empty if there is no single one.
    pub object: String,
    /// Such as `retention.ms`. Empty unless exactly one setting changed.
    pub name: String,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Answer {
    /// The key of the change, signal or log pattern behind it, by which it is dismissed.
    pub key: String,
    /// The name of the service's row, or else of what its `page` is about, such as a broker.
    pub service: String,
    /// `None` if the data does not show when it began.
    pub at: Option<Micros>,
    /// Whether `at` is the time of the first sample that shows the event, which then began somewhat
    /// earlier.
    pub is_sampled: bool,
    /// Such as `redis: Memory in use 60% → 100%`, without a full stop.
    pub title: String,
    /// The end of the title, such as `60% → 100%`, if the title quotes a measurement.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub figures: String,
    /// Whether it is a log pattern, which its own sentence quotes.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_from_logs: bool,
    /// Its figures, or for a change what became of it.
    pub sentences: Vec<Sentence>,
    pub chart: Option<Signal>,
    /// Set for an answer to what changed.
    pub change: Option<Event>,
    /// Set for a changed setting, though stored leads may lack it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub setting: Option<ChangedSetting>,
    /// The instances, callers, topics and the like that it is about, beside its service.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub objects: Vec<String>,
    /// The start that a change is listed before. Stored leads may lack it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub precedes: Option<Start>,
    /// The path of its page within the incident, if another analysis than the scans has found it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub page: Option<String>,
    /// What a quoted change opens: the diff of its revision, or else its log line.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub target: Option<Target>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resolved_incident: Option<ResolvedIncident>,
}

impl Answer {
    /// The sentence of a Kafka line in an incident whose alert is not about Kafka.
    pub const TIMING_ONLY: &str = "Linked only by timing";

    /// The sentence about the signal or log pattern that the answer stands for.
    pub fn find_own_sentence(&self) -> Option<&Sentence> {
        self.sentences.iter().find(|sentence| self.change.is_none() && sentence.key == self.key)
    }

    /// The sentences that say more than the title does.
    pub fn list_additions(&self) -> impl Iterator<Item = &Sentence> {
        self.sentences.iter().filter(|sentence| self.figures.is_empty() || sentence.key != self.key)
    }

    /// Whether it suggests a playbook, and so reports no measurement.
    pub fn is_playbook(&self) -> bool {
        self.page.as_ref().is_some_and(|page| page.starts_with("playbooks"))
    }

    /// Whether it is a change before the first episode or the start of a climb.
    pub fn precedes_origin(&self) -> bool {
        self.precedes.is_some_and(|start| start.kind.is_origin())
    }

    /// Whether its time is only when it was first seen.
    pub fn may_be_earlier(&self) -> bool {
        self.is_sampled || self.change.as_ref().is_some_and(|change| change.uncertainty_secs > 0)
    }
}

impl OrderOfEvents {
    /// Whether it reaches back to the first episode or the start of a climb.
    pub fn reaches_origin(&self) -> bool {
        self.changed.iter().any(Answer::precedes_origin)
    }

    /// Such as `6 min before the first episode`. `None` if all changes simply precede the onset.
    pub fn describe_timing(&self, answer: &Answer) -> Option<String> {
        let start = answer.precedes.filter(|_| self.reaches_origin())?;
        Some(start.describe(answer.change.as_ref()?))
    }

    /// Whether it lists changes, but no log pattern or metric.
    pub fn has_only_changes(&self) -> bool {
        !self.changed.is_empty() && self.moved.is_empty() && self.failing.is_empty()
    }

    /// The titles of the other analyses' answers whose key `is_shown`. `None` without any.
    pub(super) fn summarize_analyses(&self, is_shown: &dyn Fn(&str) -> bool) -> Option<String> {
        let answers =
            self.list_answers().filter(|answer| answer.page.is_some() && is_shown(&answer.key));
        let titles: Vec<&str> =
            answers.take(MAX_HEADLINE_TITLES).map(|answer| &*answer.title).collect();
        (!titles.is_empty()).then(|| format!("{}.", titles.join(". ")))
    }

    /// Whether it has no line.
    pub fn is_empty(&self) -> bool {
        self.changed.is_empty() && self.moved.is_empty() && self.failing.is_empty()
    }
}
