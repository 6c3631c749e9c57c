//! The events of an incident ledger.
//!
//! Each [subject](crate::subjects) defines its own. A stored body is serialized from the fields of its
//! variant, so those never change their names or meaning. Events store observations and decisions, never
//! derived data.

use serde::{Deserialize, Serialize};

mod document;
mod occurred;
mod parts;
mod source_mode;

pub use crate::subjects::action::ActionEvent;
pub use crate::subjects::alert::AlertEvent;
pub use crate::subjects::evidence::EvidenceEvent;
pub use crate::subjects::finding::FindingEvent;
pub use crate::subjects::hypothesis::HypothesisEvent;
pub use crate::subjects::incident::IncidentEvent;
pub use crate::subjects::item::ItemEvent;
pub use crate::subjects::note::NoteEvent;
pub use crate::subjects::question::QuestionEvent;
pub use crate::subjects::report::ReportEvent;
pub use crate::subjects::retraction::RetractionEvent;
pub use crate::subjects::team::TeamEvent;
pub use crate::subjects::timeline::TimelineEvent;
pub use document::{Part, Profile, RewrittenEvent, heading};
pub use occurred::{
    EntryType, Milestone, Occurred, Precision, Provenance, TimelineEntryKind, format_time_range,
};
pub use parts::{
    AffirmedClaim, Amendment, BlobRef, CitationKind, Cite, Direction, Effect, IncidentState,
    Material, Measurement, Observed, Pin, PredictedQuery, QueryEnd, QuestionEnd, Rating, Relation,
    Replayed, Role, Score, StatedOutcome,
};
pub use source_mode::SourceMode;

/// The enums are externally tagged because an internal tag would double the deserialization code in the
/// browser.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Event {
    Incident(IncidentEvent),
    Team(TeamEvent),
    Question(QuestionEvent),
    Evidence(EvidenceEvent),
    Finding(FindingEvent),
    Hypothesis(HypothesisEvent),
    Retraction(RetractionEvent),
    Timeline(TimelineEvent),
    Alert(AlertEvent),
    Action(ActionEvent),
    Note(NoteEvent),
    Report(ReportEvent),
    Item(ItemEvent),
}
