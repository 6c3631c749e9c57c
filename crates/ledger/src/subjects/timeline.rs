//! Timeline entries and milestones.

use crate::id::{AnyId, StreamKey, TimelineEntryId};
use crate::model::event::{Cite, EntryType, Milestone, Occurred, Provenance, TimelineEntryKind};
use crate::model::state::{Stamp, State, is_default};
use crate::model::synopsis::Synopsis;
use crate::model::wording::{Row, Wording, field_row, item_row, row};
use crate::replay::apply::links::{link_all, unlink_all};
use crate::replay::apply::{Touched, ensure_new, get_mut};
use evidence::time::Window;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

pub mod commands;
pub(crate) mod duplicates;
pub(crate) mod impact;
pub(crate) mod onset;

const DETAILS: &str = "details";
const ENTRY_TYPE: &str = "entry type";
const PERIODS: &str = "list of periods of impact";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum TimelineEvent {
    /// A timeline entry was added.
    Added {
        moment: TimelineEntryId,
        occurred: Occurred,
        text: String,
        cites: Vec<Cite>,
        stream: Option<StreamKey>,
        #[serde(default, skip_serializing_if = "TimelineEntryKind::is_default")]
        kind: TimelineEntryKind,
        /// Origin of an imported entry.
        #[serde(default, skip_serializing_if = "Provenance::is_empty")]
        told: Provenance,
    },
    /// A timeline entry was corrected. The previous version is kept.
    Corrected {
        moment: TimelineEntryId,
        occurred: Occurred,
        text: String,
        cites: Vec<Cite>,
        /// `None` if unchanged.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        kind: Option<TimelineEntryKind>,
        /// `None` if unchanged.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        stream: Option<StreamKey>,
    },
    /// A milestone was assigned to a timeline entry, replacing any previous assignment.
    MilestoneNamed {
        milestone: Milestone,
        /// `None` clears the milestone.
        moment: Option<TimelineEntryId>,
        /// Keep the entry's other milestones. `false` in older records, which allowed one per
        /// entry.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        also: bool,
    },
    TypeSet {
        moment: TimelineEntryId,
        entry_type: Option<EntryType>,
    },
    /// An agent gives the entry the type Recovery with the next event.
    AgentRecoveryAnnounced {
        moment: TimelineEntryId,
    },
    Merged {
        moment: TimelineEntryId,
        /// The entry or action that it duplicates. `None` shows it again.
        original: Option<AnyId>,
    },
    /// Says whether the entry starts another [period of impact](crate::rules::ImpactPeriod).
    FurtherOnsetMarked {
        moment: TimelineEntryId,
        is_marked: bool,
    },
    /// A person chose the periods of impact.
    PeriodsChosen {
        /// Oldest first. An empty list leaves them to the entries.
        periods: Vec<Window>,
    },
}

/// A timeline entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimelineEntry {
    pub id: TimelineEntryId,
    pub occurred: Occurred,
    pub text: String,
    pub cites: Vec<Cite>,
    pub stream: Option<StreamKey>,
    #[serde(default, skip_serializing_if = "TimelineEntryKind::is_default")]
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
    #[serde(default, skip_serializing_if = "is_default")]
    pub entry_type: Option<EntryType>,
    /// The sequence number of the latest [`TimelineEvent::AgentRecoveryAnnounced`].
    #[serde(default, skip_serializing_if = "is_default")]
    pub announced_at_seq: Option<u64>,
    /// Whether an agent gave it the type Recovery. Such an entry confirms no recovery.
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_typed_by_agent: bool,
    /// The entry or action that it was merged into.
    #[serde(default, skip_serializing_if = "is_default")]
    pub original: Option<AnyId>,
    /// [`State::is_further_onset`] tells whether the mark counts.
    #[serde(default, skip_serializing_if = "is_default")]
    pub has_onset_mark: bool,
}

impl TimelineEntry {
    /// A plain entry that cites nothing.
    pub fn new(id: TimelineEntryId, occurred: Occurred, text: String, recorded: Stamp) -> Self {
        Self {
            id,
            occurred,
            text,
            cites: Vec::new(),
            stream: None,
            kind: TimelineEntryKind::Moment,
            told: Provenance::default(),
            recorded,
            earlier: Vec::new(),
            corrected: None,
            entry_type: None,
            announced_at_seq: None,
            is_typed_by_agent: false,
            original: None,
            has_onset_mark: false,
        }
    }
}

/// What is known about the timeline as a whole.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TimelineFacts {
    /// The latest choice. [`State::find_period_choice`] tells whether it still holds.
    #[serde(skip_serializing_if = "is_default")]
    pub period_choice: Option<PeriodChoice>,
}

/// The periods of impact that a person chose.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeriodChoice {
    /// Oldest first, and never empty.
    pub periods: Vec<Window>,
    pub stamp: Stamp,
}

impl State {
    /// The entry or action that an entry was merged into.
    pub fn find_original(&self, id: TimelineEntryId) -> Option<AnyId> {
        self.moments.get(&id)?.original
    }

    /// The timeline entries, without those that were merged.
    pub fn timeline_entries(&self) -> impl Iterator<Item = &TimelineEntry> {
        self.moments.values().map(Arc::as_ref).filter(|entry| entry.original.is_none())
    }

    pub fn entry_type(&self, id: TimelineEntryId) -> Option<EntryType> {
        self.moments.get(&id)?.entry_type
    }

    /// Whether the entry starts a period of impact other than the first.
    pub fn is_further_onset(&self, id: TimelineEntryId) -> bool {
        self.moments.get(&id).is_some_and(|entry| entry.has_onset_mark)
            && self.milestones.get(&Milestone::Onset) != Some(&id)
    }

    /// The milestones that an entry marks. A further onset counts as `Milestone::Onset`.
    pub fn list_milestones(&self, id: TimelineEntryId) -> Vec<Milestone> {
        let is_marked = |milestone: &Milestone| {
            self.milestones.get(milestone) == Some(&id)
                || *milestone == Milestone::Onset && self.is_further_onset(id)
        };
        Milestone::ALL.into_iter().filter(is_marked).collect()
    }
}

impl TimelineEvent {
    pub(crate) fn synopsis(&self) -> Synopsis<'_> {
        match self {
            Self::Added { moment, text, cites, .. } => {
                // A form that sets the end of the impact may correct an entry which it has not shown.
                Synopsis::creating(*moment)
                    .searching(text)
                    .citing(cites)
                    .replacing_unquoted(DETAILS)
            }
            Self::Corrected { moment, text, cites, .. } => {
                Synopsis::of(*moment).searching(text).citing(cites).replacing_unquoted(DETAILS)
            }
            Self::MilestoneNamed { milestone, .. } => Synopsis::default()
                .replacing_unquoted("entry")
                .held_by(format!("the milestone {milestone:?}")),
            Self::TypeSet { moment, entry_type } => {
                Synopsis::of(*moment).editing(ENTRY_TYPE, entry_type.map_or("", EntryType::as_str))
            }
            Self::AgentRecoveryAnnounced { moment } => {
                Synopsis::of(*moment).setting("recovery by an agent's word", true)
            }
            Self::Merged { moment, original } => Synopsis::of(*moment)
                .editing("original entry", original.map(|id| id.to_string()).unwrap_or_default()),
            Self::FurtherOnsetMarked { moment, is_marked } => {
                Synopsis::of(*moment).editing("further onset", if *is_marked { "true" } else { "" })
            }
            Self::PeriodsChosen { periods } => {
                Synopsis::default().editing_unquoted(PERIODS, !periods.is_empty())
            }
        }
    }

    pub(crate) fn describe(&self, _wording: &Wording<'_>) -> Option<Row> {
        match self {
            Self::Added { moment: entry, text, .. } => item_row(*entry, "added", text),
            Self::Corrected { moment: entry, text, .. } => item_row(*entry, "corrected", text),
            Self::MilestoneNamed { milestone, moment: Some(entry), .. } => {
                item_row(*entry, "named", milestone.as_str())
            }
            Self::MilestoneNamed { milestone, moment: None, .. } => {
                row(None, "no longer named", milestone.as_str())
            }
            Self::TypeSet { moment, entry_type } => field_row(
                Some((*moment).into()),
                ENTRY_TYPE,
                entry_type.map_or("", EntryType::as_str),
            ),
            Self::AgentRecoveryAnnounced { .. } => None,
            Self::Merged { moment, original: Some(original) } => {
                item_row(*moment, "merged into", &original.to_string())
            }
            Self::Merged { moment, original: None } => {
                item_row(*moment, "original entry cleared", "")
            }
            Self::FurtherOnsetMarked { moment, is_marked: true } => {
                item_row(*moment, "marked as a further onset", "")
            }
            Self::FurtherOnsetMarked { moment, is_marked: false } => {
                item_row(*moment, "further onset cleared", "")
            }
            Self::PeriodsChosen { periods } if periods.is_empty() => field_row(None, PERIODS, ""),
            Self::PeriodsChosen { periods } => {
                row(None, "periods of impact chosen", &format!("{} in all", periods.len()))
            }
        }
    }
}

pub(crate) fn apply(
    state: &mut State,
    stamp: &Stamp,
    event: &TimelineEvent,
) -> Result<Touched, String> {
    match event {
        TimelineEvent::Added {
            moment: entry,
            occurred,
            text,
            cites,
            stream,
            kind,
            told: provenance,
        } => {
            ensure_new(&state.moments, entry)?;
            let added = TimelineEntry {
                cites: cites.clone(),
                stream: stream.clone(),
                kind: *kind,
                told: provenance.clone(),
                ..TimelineEntry::new(*entry, *occurred, text.clone(), stamp.clone())
            };
            state.moments.insert(*entry, Arc::new(added));
            link_all(state, (*entry).into(), cites);
        }
        TimelineEvent::Corrected { moment: entry, occurred, text, cites, kind, stream } => {
            let corrected = get_mut(&mut state.moments, entry)?;
            corrected.kind = kind.unwrap_or(corrected.kind);
            if stream.is_some() {
                corrected.stream.clone_from(stream);
            }
            let previous_stamp = corrected
                .corrected
                .replace(stamp.clone())
                .unwrap_or_else(|| corrected.recorded.clone());
            let text = std::mem::replace(&mut corrected.text, text.clone());
            corrected.earlier.push((
                previous_stamp,
                std::mem::replace(&mut corrected.occurred, *occurred),
                text,
            ));
            let before = std::mem::replace(&mut corrected.cites, cites.clone());
            unlink_all(state, (*entry).into(), &before);
            link_all(state, (*entry).into(), cites);
        }
        TimelineEvent::MilestoneNamed { milestone, moment: entry, also } => match entry {
            Some(entry) => {
                get_mut(&mut state.moments, entry)?;
                if !also {
                    state.milestones.retain(|_, named| named != entry);
                }
                state.milestones.insert(*milestone, *entry);
            }
            None => {
                state.milestones.remove(milestone);
            }
        },
        TimelineEvent::TypeSet { moment, entry_type } => {
            let entry = get_mut(&mut state.moments, moment)?;
            entry.entry_type = *entry_type;
            entry.is_typed_by_agent =
                entry.announced_at_seq.is_some_and(|seq| seq.saturating_add(1) == stamp.seq);
            return Ok(Touched::ALL);
        }
        TimelineEvent::AgentRecoveryAnnounced { moment } => {
            get_mut(&mut state.moments, moment)?.announced_at_seq = Some(stamp.seq);
        }
        TimelineEvent::Merged { moment, original } => {
            get_mut(&mut state.moments, moment)?.original = *original;
            return Ok(Touched::ALL);
        }
        TimelineEvent::FurtherOnsetMarked { moment, is_marked } => {
            get_mut(&mut state.moments, moment)?.has_onset_mark = *is_marked;
            return Ok(Touched::ALL);
        }
        TimelineEvent::PeriodsChosen { periods } => {
            Arc::make_mut(&mut state.timeline).period_choice = (!periods.is_empty())
                .then(|| PeriodChoice { periods: periods.clone(), stamp: stamp.clone() });
            return Ok(Touched::ALL);
        }
    }
    Ok(Touched::TIMELINE)
}
