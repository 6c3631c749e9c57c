//! Commands that change an existing timeline entry.

use super::NewTimelineEntry;
use crate::id::{ActionId, TimelineEntryId};
use crate::model::event::{EntryType, Milestone};
use evidence::time::Micros;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TimelineEntryCommand {
    Correct {
        moment: TimelineEntryId,
        /// The complete replacement. The stream is kept if omitted. Provenance and milestones are
        /// always kept.
        anew: Box<NewTimelineEntry>,
    },
    /// Assigns a milestone to an entry.
    Name {
        milestone: Milestone,
        /// `None` clears the milestone.
        moment: Option<TimelineEntryId>,
    },
    SetType {
        moment: TimelineEntryId,
        entry_type: Option<EntryType>,
    },
    /// Hides an entry behind what it duplicates. `None` shows it again.
    Merge {
        moment: TimelineEntryId,
        original: Option<Original>,
    },
    /// Says whether an entry starts another period of impact. Unmarking the entry of the first onset
    /// clears that milestone.
    MarkFurtherOnset {
        moment: TimelineEntryId,
        is_marked: bool,
    },
    /// Replaces what is set aside of the alert rule whose first alert is the entry `rule`.
    SetAside {
        rule: TimelineEntryId,
        choice: SetAside,
    },
}

/// What a timeline entry duplicates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Original {
    Entry(TimelineEntryId),
    Action(ActionId),
}

/// What a person has declared unrelated to the incident, of one alert rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SetAside {
    Rule,
    /// The episodes that include these times. With no times, nothing is set aside.
    Episodes(Vec<Micros>),
}
