//! The state of an incident, built only by [`apply`](crate::replay::apply::apply).
//!
//! Items are shared through `Arc`, so a snapshot costs only a few maps of pointers.

mod field_writes;
mod lifecycle;

pub use crate::subjects::action::{Action, ActionFacts, Assignment, Done};
pub use crate::subjects::alert::Alerts;
pub use crate::subjects::evidence::watch::{Watch, WatchReading};
pub use crate::subjects::evidence::{
    Answered, Evidence, EvidenceFacts, EvidenceKind, Progress, Run, UnsentQuery,
};
pub use crate::subjects::finding::{Finding, Fix};
pub use crate::subjects::hypothesis::contradiction::{Contradiction, Explanation};
pub use crate::subjects::hypothesis::prediction::{Prediction, PredictionScore};
pub use crate::subjects::hypothesis::{Hypothesis, HypothesisFacts, Refuter, RefuterTest};
pub use crate::subjects::incident::{Incident, Redaction, Settings};
pub use crate::subjects::item::Comment;
pub use crate::subjects::note::{Paragraph, Pass, PassEnded, Version};
pub use crate::subjects::question::{Answer, Question};
pub use crate::subjects::report::{FollowUp, Published, ReportFacts};
pub use crate::subjects::retraction::{Affirmation, Retraction};
pub use crate::subjects::team::{Member, Stream, Team};
pub use crate::subjects::timeline::{TimelineEntry, TimelineFacts};
pub use field_writes::{FieldWrite, FieldWrites};
pub use lifecycle::{LifecycleChange, LifecycleEntry};

use crate::id::{
    ActionId, ActorId, AnyId, ContradictionId, EvidenceId, FindingId, FollowUpId, HypothesisId,
    ParagraphId, PredictionId, QuestionId, RetractionId, StreamKey, TimelineEntryId,
};
use crate::model::event::{Cite, IncidentState, Milestone, Part, Pin, Role, SourceMode};
use crate::model::linked_runs::{Diagnosis, RunLink};
use crate::model::trap::Traps;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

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
    /// The short names of items.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub titles: BTreeMap<AnyId, Arc<AuthoredText>>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub settings: Arc<Settings>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub team: Arc<Team>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub evidence_facts: Arc<EvidenceFacts>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub timeline: Arc<TimelineFacts>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub alerts: Arc<Alerts>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub action_facts: Arc<ActionFacts>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub hypothesis_facts: Arc<HypothesisFacts>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub report: Arc<ReportFacts>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub field_writes: FieldWrites,
    #[serde(skip)]
    pub derived: crate::subjects::derived::Derived,
}

/// The sequence number, recording time and author of an event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stamp {
    pub seq: u64,
    pub at: Micros,
    pub by: ActorId,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthoredText {
    pub stamp: Stamp,
    pub text: String,
    pub cites: Vec<Cite>,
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

    pub fn list_open_contradictions(&self) -> impl Iterator<Item = &Contradiction> {
        self.contradictions.values().map(|item| &**item).filter(|item| item.explained.is_none())
    }

    pub fn stream(&self, key: &StreamKey) -> Option<&Arc<Stream>> {
        self.streams.iter().find(|stream| stream.key == *key)
    }
}

/// Lets the state's JSON leave out a field that says nothing.
pub(crate) fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}
