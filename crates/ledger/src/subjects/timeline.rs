//! Timeline entries and milestones.

use crate::id::{AnyId, StreamKey, TimelineEntryId};
use crate::model::event::{
    Attribute, Cite, EntryType, Milestone, Occurred, Provenance, TimelineEntryKind,
};
use crate::model::state::{Stamp, State};
use crate::model::synopsis::Synopsis;
use crate::model::wording::{Row, Wording, item_row, row};
use crate::replay::apply::links::{link_all, unlink_all};
use crate::replay::apply::{Touched, ensure_new, get_mut};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

pub mod commands;
pub(crate) mod duplicates;
pub(crate) mod onset;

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
}

/// What is known about the timeline as a whole.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TimelineFacts {}

impl State {
    pub fn merged_into(&self, id: TimelineEntryId) -> Option<TimelineEntryId> {
        self.attribute(Some(id.into()), Attribute::MergedInto)?.parse().ok()
    }

    /// The entry or action that an entry was merged into.
    pub fn find_original(&self, id: TimelineEntryId) -> Option<AnyId> {
        self.attribute(Some(id.into()), Attribute::MergedInto)?.parse().ok()
    }

    /// The timeline entries, without those that were merged.
    pub fn timeline_entries(&self) -> impl Iterator<Item = &TimelineEntry> {
        let entries = self.moments.values().map(AsRef::as_ref);
        entries.filter(|entry: &&TimelineEntry| self.find_original(entry.id).is_none())
    }

    pub fn entry_type(&self, id: TimelineEntryId) -> Option<EntryType> {
        EntryType::parse(self.attribute(Some(id.into()), Attribute::EntryType)?)
    }

    /// Whether the entry starts a period of impact other than the first.
    pub fn is_further_onset(&self, id: TimelineEntryId) -> bool {
        self.attribute(Some(id.into()), Attribute::FurtherOnset).is_some()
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
                Synopsis::creating(*moment).searching(text).citing(cites)
            }
            Self::Corrected { moment, text, cites, .. } => {
                Synopsis::of(*moment).searching(text).citing(cites).replacing_unquoted("details")
            }
            Self::MilestoneNamed { milestone, .. } => Synopsis::default()
                .replacing_unquoted("entry")
                .held_by(format!("the milestone {milestone:?}")),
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
                id: *entry,
                occurred: *occurred,
                text: text.clone(),
                cites: cites.clone(),
                stream: stream.clone(),
                kind: *kind,
                told: provenance.clone(),
                recorded: stamp.clone(),
                earlier: Vec::new(),
                corrected: None,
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
    }
    Ok(Touched::TIMELINE)
}
