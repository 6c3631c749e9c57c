//! The state of an incident, built only by [`apply`](crate::replay::apply::apply).
//!
//! Items are shared through `Arc`, so a snapshot costs only a few maps of pointers.

use crate::id::{
    ActionId, ActorId, AnyId, ContradictionId, EvidenceId, FindingId, FollowUpId, HypothesisId,
    ParagraphId, PredictionId, QuestionId, RetractionId, StreamKey, TimelineEntryId,
};
use crate::model::event::{
    Cite, IncidentState, Milestone, Occurred, Part, Pin, Provenance, QuestionEnd, Role, SourceMode,
    TimelineEntryKind,
};
use crate::model::linked_runs::{Diagnosis, RunLink};
use crate::model::trap::Traps;
use evidence::query::Query;
use evidence::reading::Reason;
use evidence::time::{Micros, Window};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

mod action;
mod attribute;
mod claim;
mod document;
mod hypothesis;
mod lifecycle;
mod merge;
mod prediction;
mod run;
mod watch;

pub use action::{Action, Assignment, Done};
pub use attribute::Attributes;
pub(crate) use attribute::{is_web_url, parse_key_figure};
pub use claim::{Affirmation, Finding, Fix, Retraction};
pub use document::{Comment, FollowUp, Published, Redaction};
pub use hypothesis::{Hypothesis, Refuter, RefuterTest};
pub use lifecycle::{LifecycleChange, LifecycleEntry};
pub use prediction::{Contradiction, Explanation, Prediction, PredictionScore};
pub use run::{Answered, Evidence, EvidenceKind, Progress, Run};
pub(crate) use watch::MAX_WATCH_READINGS;
pub use watch::{Watch, WatchReading};

/// An incident as of one sequence number.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct State {
    /// Sequence number of the last applied event, or 0.
    pub seq: u64,
    /// Recording time of the last applied event.
    pub at: Micros,
    /// `None` until the incident is opened.
    pub incident: Option<Arc<Incident>>,
    /// Oldest first.
    pub streams: Vec<Arc<Stream>>,
    /// Passes in order; the last is the current one.
    pub passes: Vec<Arc<Pass>>,
    pub questions: BTreeMap<QuestionId, Arc<Question>>,
    pub evidence: BTreeMap<EvidenceId, Arc<Evidence>>,
    pub findings: BTreeMap<FindingId, Arc<Finding>>,
    /// Includes hunches.
    pub hypotheses: BTreeMap<HypothesisId, Arc<Hypothesis>>,
    /// Runs grouped by [`Run::shape_key`], oldest first.
    pub shapes: BTreeMap<String, Vec<EvidenceId>>,
    pub predictions: BTreeMap<PredictionId, Arc<Prediction>>,
    pub contradictions: BTreeMap<ContradictionId, Arc<Contradiction>>,
    pub actions: BTreeMap<ActionId, Arc<Action>>,
    pub retractions: BTreeMap<RetractionId, Arc<Retraction>>,
    /// Maps each retracted claim to its retraction.
    pub fallen: BTreeMap<AnyId, RetractionId>,
    /// Reaffirmations per claim, oldest first.
    pub affirmed: BTreeMap<AnyId, Vec<Arc<Affirmation>>>,
    pub paragraphs: BTreeMap<ParagraphId, Arc<Paragraph>>,
    /// Oldest first.
    pub comments: BTreeMap<AnyId, Vec<Arc<Comment>>>,
    /// Items selected for the post-mortem.
    pub pinned: BTreeSet<AnyId>,
    /// Authored post-mortem text. Sections without any are absent.
    pub parts: BTreeMap<Part, Arc<AuthoredText>>,
    pub follow_ups: BTreeMap<FollowUpId, Arc<FollowUp>>,
    /// Replacements for names in external documents.
    pub aliases: BTreeMap<String, String>,
    /// Oldest first.
    pub published: Vec<Arc<Published>>,
    /// Oldest first.
    pub redactions: Vec<Arc<Redaction>>,
    pub watch: Option<Arc<Watch>>,
    /// Timeline entries.
    pub moments: BTreeMap<TimelineEntryId, Arc<TimelineEntry>>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub milestones: BTreeMap<Milestone, TimelineEntryId>,
    /// Queries rejected before sending, oldest first.
    pub tries: Vec<Arc<UnsentQuery>>,
    /// Versions of the impact statement, oldest first.
    pub impact: Vec<Arc<AuthoredText>>,
    /// Versions of the status summary, oldest first.
    pub stand: Vec<Arc<AuthoredText>>,
    /// When the next status update is due.
    pub update_due: Option<Micros>,
    pub members: BTreeMap<ActorId, Member>,
    /// Maps each item to the items that cite it.
    pub cited_by: BTreeMap<AnyId, BTreeSet<AnyId>>,
    pub problems: Vec<Problem>,
    /// Number of events this build cannot decode. If nonzero, the incident is read-only.
    pub unreadable: u64,
    /// Optional fields of the incident.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub attributes: Attributes,
    /// Optional fields of items.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub item_attributes: BTreeMap<AnyId, Attributes>,
    /// Previous texts of hypotheses and actions, each with the edit that replaced it.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub edits: BTreeMap<AnyId, Vec<(Stamp, String)>>,
    /// Oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub overview_pins: Vec<Pin>,
    #[serde(default, skip_serializing_if = "Traps::is_empty")]
    pub traps: Arc<Traps>,
    /// Sorted by the first ID.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub run_links: Vec<(EvidenceId, RunLink)>,
    /// Oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub diagnoses: Vec<Arc<Diagnosis>>,
    /// Roles set by the coordinator, which override join links. `None` marks a removed member.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub assigned_roles: BTreeMap<ActorId, Option<Role>>,
    /// Set while only members can see the incident.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub private_since: Option<Micros>,
    /// Automatic timeline entries, in recording order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lifecycle: Vec<LifecycleEntry>,
}

/// The sequence number, recording time and author of an event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stamp {
    pub seq: u64,
    pub at: Micros,
    pub by: ActorId,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Incident {
    pub title: String,
    /// From 1 (most severe) to 5.
    pub severity: u8,
    /// When the problem began.
    pub onset: Option<Micros>,
    pub description: String,
    /// Labels of the originating alert.
    pub labels: BTreeMap<String, String>,
    /// Solo mode: the coordinator may also run queries.
    pub solo: bool,
    pub solo_ended: Option<Stamp>,
    pub state: IncidentState,
    pub state_since: Micros,
    /// Set, with the reason, while the incident is closed.
    pub closed: Option<(Stamp, String)>,
    pub opened: Stamp,
    pub coordinator: ActorId,
}

/// A line of investigation with at most one source and one owner.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stream {
    pub key: StreamKey,
    pub name: String,
    /// Name of a configured source.
    pub source: Option<String>,
    pub owner: Option<ActorId>,
    pub opened: Stamp,
}

/// A round of questions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pass {
    /// Starts at 1.
    pub number: u32,
    pub title: String,
    pub started: Stamp,
    pub ended: Option<PassEnded>,
}

/// The summary written at the end of a pass.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PassEnded {
    pub stamp: Stamp,
    /// The understanding at that time.
    pub believed: String,
    /// The claims retracted during the pass. May be empty.
    pub fell: String,
    /// Next steps. May be empty.
    pub next: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Question {
    pub id: QuestionId,
    pub stream: StreamKey,
    pub text: String,
    /// Defaults to the incident's window.
    pub window: Option<Window>,
    /// Given by the author or derived from the evidence.
    pub component: Option<String>,
    /// Given by the author or derived from the evidence.
    pub metric: Option<String>,
    pub pass: u32,
    pub asked: Stamp,
    /// When the stream's owner first viewed it.
    pub seen: Option<Stamp>,
    /// Who is working on it, and since when.
    pub taken: Option<Stamp>,
    /// Oldest first.
    pub answers: Vec<Answer>,
    /// Set if the question is a refuter.
    pub refutes: Option<HypothesisId>,
    /// The answer that each hypothesis predicts.
    pub expected: BTreeMap<HypothesisId, String>,
    /// The resolution and reason.
    pub closed: Option<(Stamp, QuestionEnd, String)>,
}

impl Question {
    /// Leaves out each text that its author corrected by answering again with the same evidence.
    pub fn current_answers(&self) -> impl Iterator<Item = &Answer> {
        let corrects = |later: &Answer, answer: &Answer| {
            later.stamp.seq > answer.stamp.seq
                && later.stamp.by == answer.stamp.by
                && answer.evidence.iter().all(|id| later.evidence.contains(id))
        };
        self.answers.iter().filter(move |answer| {
            answer.finding.is_some() || !self.answers.iter().any(|later| corrects(later, answer))
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    pub stamp: Stamp,
    pub finding: Option<FindingId>,
    pub evidence: Vec<EvidenceId>,
    pub text: String,
}

/// A paragraph of the note.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Paragraph {
    pub id: ParagraphId,
    pub pass: u32,
    pub written: Stamp,
    /// Oldest first.
    pub versions: Vec<Version>,
    /// Sequence numbers of the versions that have no successor. More than one means a conflict.
    pub heads: Vec<u64>,
}

/// A paragraph version, identified by its event's sequence number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Version {
    pub stamp: Stamp,
    /// The versions that were edited to produce this one.
    pub bases: Vec<u64>,
    pub text: String,
    pub cites: Vec<Cite>,
}

/// A timeline entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimelineEntry {
    pub id: TimelineEntryId,
    pub occurred: Occurred,
    pub text: String,
    pub cites: Vec<Cite>,
    pub stream: Option<StreamKey>,
    #[serde(
        default,
        alias = "change",
        deserialize_with = "TimelineEntryKind::deserialize_kind_or_flag",
        skip_serializing_if = "TimelineEntryKind::is_default"
    )]
    pub kind: TimelineEntryKind,
    /// Origin of an imported entry.
    #[serde(default, skip_serializing_if = "Provenance::is_empty")]
    pub told: Provenance,
    pub recorded: Stamp,
    /// Previous times and texts, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub earlier: Vec<(Stamp, Occurred, String)>,
    /// The latest correction.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub corrected: Option<Stamp>,
}

/// A query that was rejected before it was sent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnsentQuery {
    pub stamp: Stamp,
    pub stream: StreamKey,
    /// Name of a configured source.
    pub source: String,
    pub query: Query,
    pub reason: Reason,
    pub question: Option<QuestionId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthoredText {
    pub stamp: Stamp,
    pub text: String,
    pub cites: Vec<Cite>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    pub role: Role,
    /// Joined through a link.
    pub by_link: bool,
    pub since: Micros,
}

/// An event that could not be applied. Shown to users rather than dropped.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Problem {
    pub seq: u64,
    pub kind: String,
    pub what: String,
}

impl State {
    /// The number of the current pass; 0 before the first.
    pub fn current_pass(&self) -> u32 {
        self.passes.last().map_or(0, |pass| pass.number)
    }

    pub fn is_private(&self) -> bool {
        self.private_since.is_some()
    }

    /// Whether the incident is resolved or closed.
    pub fn is_over(&self) -> bool {
        self.incident.as_ref().is_some_and(|incident| {
            incident.state == IncidentState::Resolved || incident.closed.is_some()
        })
    }

    /// The mode that this incident set. Other incidents may restrict the source further.
    pub fn source_mode(&self, name: &str) -> SourceMode {
        let latest = self.lifecycle.iter().rev().find_map(|entry| match &entry.change {
            LifecycleChange::SourceMode(source, mode) if source == name => Some(*mode),
            _ => None,
        });
        latest.unwrap_or_default()
    }

    /// Whether an item with this ID exists.
    pub fn has(&self, id: AnyId) -> bool {
        match id {
            AnyId::EvidenceId(id) => self.evidence.contains_key(&id),
            AnyId::FindingId(id) => self.findings.contains_key(&id),
            AnyId::HypothesisId(id) => self.hypotheses.contains_key(&id),
            AnyId::QuestionId(id) => self.questions.contains_key(&id),
            AnyId::RetractionId(id) => self.retractions.contains_key(&id),
            AnyId::ParagraphId(id) => self.paragraphs.contains_key(&id),
            AnyId::MomentId(id) => self.moments.contains_key(&id),
            AnyId::ActionId(id) => self.actions.contains_key(&id),
            AnyId::PredictionId(id) => self.predictions.contains_key(&id),
            AnyId::ContradictionId(id) => self.contradictions.contains_key(&id),
            AnyId::FollowUpId(id) => self.follow_ups.contains_key(&id),
        }
    }

    pub fn is_retracted(&self, claim: impl Into<AnyId>) -> bool {
        self.fallen.contains_key(&claim.into())
    }

    pub fn retraction_of(&self, claim: impl Into<AnyId>) -> Option<&Arc<Retraction>> {
        self.retractions.get(self.fallen.get(&claim.into())?)
    }

    /// When a claim was recorded or, for evidence, executed. `None` for unknown IDs, runs without a
    /// result and items that are not claims.
    pub fn claimed_at(&self, claim: AnyId) -> Option<Micros> {
        match claim {
            AnyId::FindingId(id) => self.findings.get(&id).map(|finding| finding.recorded.at),
            AnyId::HypothesisId(id) => {
                self.hypotheses.get(&id).map(|hypothesis| hypothesis.noted.at)
            }
            AnyId::MomentId(id) => self.moments.get(&id).map(|entry| entry.recorded.at),
            AnyId::ParagraphId(id) => {
                self.paragraphs.get(&id).map(|paragraph| paragraph.written.at)
            }
            AnyId::EvidenceId(id) => self.evidence.get(&id)?.executed_at(),
            AnyId::ContradictionId(id) => {
                self.contradictions.get(&id).map(|contradiction| contradiction.noted.at)
            }
            AnyId::ActionId(id) => self.actions.get(&id).map(|action| action.proposed.at),
            AnyId::QuestionId(_)
            | AnyId::RetractionId(_)
            | AnyId::PredictionId(_)
            | AnyId::FollowUpId(_) => None,
        }
    }

    pub(crate) fn list_open_contradictions(&self) -> impl Iterator<Item = &Contradiction> {
        self.contradictions.values().map(|item| &**item).filter(|item| item.explained.is_none())
    }

    pub fn stream(&self, key: &StreamKey) -> Option<&Arc<Stream>> {
        self.streams.iter().find(|stream| stream.key == *key)
    }
}
