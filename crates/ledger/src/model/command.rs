//! The commands that clients can submit. Each [subject](crate::subjects) defines its own.

mod parts;
mod system;

pub use crate::subjects::action::commands::ActionCommand;
pub use crate::subjects::alert::commands::AlertCommand;
pub use crate::subjects::evidence::commands::{EvidenceCommand, WatchCommand};
pub use crate::subjects::finding::commands::{FindingCommand, FixCommand};
pub use crate::subjects::hypothesis::commands::{HypothesisChange, HypothesisCommand};
pub use crate::subjects::incident::commands::{IncidentCommand, ResolutionCommand};
pub use crate::subjects::item::commands::ItemCommand;
pub use crate::subjects::note::commands::NoteCommand;
pub use crate::subjects::question::commands::QuestionCommand;
pub use crate::subjects::report::commands::{FollowUpCommand, ReportCommand, ReportField};
pub use crate::subjects::retraction::commands::RetractionCommand;
pub use crate::subjects::team::commands::{StreamCommand, TeamCommand};
pub use crate::subjects::timeline::commands::{Original, TimelineCommand};
pub use parts::{
    CommandResult, Expectation, MAX_TIMELINE_ENTRIES, NewIncident, NewPrediction, NewRefuter,
    NewStream, NewTimelineEntry, PassEnd,
};
pub use system::SystemCommand;

/// A request to change one incident. It is never stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Command {
    Incident(IncidentCommand),
    Team(TeamCommand),
    Question(QuestionCommand),
    Evidence(EvidenceCommand),
    Finding(FindingCommand),
    Hypothesis(HypothesisCommand),
    Retraction(RetractionCommand),
    Timeline(TimelineCommand),
    Alert(AlertCommand),
    Action(ActionCommand),
    Note(NoteCommand),
    Report(ReportCommand),
    Item(ItemCommand),
}
