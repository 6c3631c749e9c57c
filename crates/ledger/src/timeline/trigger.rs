//! Turns a trigger into an item of the timeline.

use super::{Item, Kind, Revision};
use crate::id::AnyId;
use crate::model::event::Precision;
use crate::rules::steps::StepRole;
use crate::rules::steps::trigger::Trigger;
use crate::text::escape_markdown;

impl Trigger {
    /// It has a lane of its own, so that no cluster hides it. If it has an entry, that moves there.
    pub(crate) fn add_to(&self, items: &mut Vec<Item>) {
        let Some(entry) = self.entry else { return items.push(self.to_item()) };
        for item in items.iter_mut().filter(|item| item.id == entry.into()) {
            StepRole::Trigger.label().clone_into(&mut item.lane);
        }
    }

    fn to_item(&self) -> Item {
        Item {
            id: self.id,
            at: self.at,
            until: None,
            open: false,
            precision: Precision::Minute,
            recorded: self.recorded,
            kind: Kind::Change,
            lane: StepRole::Trigger.label().to_owned(),
            text: escape_markdown(&self.label),
            fallen: false,
            said: Revision::Once,
        }
    }
}

impl Item {
    /// Whether it was made from a [`Trigger`]. No other item is a finding or a hypothesis.
    pub(crate) fn is_trigger(&self) -> bool {
        matches!(self.id, AnyId::FindingId(_) | AnyId::HypothesisId(_))
    }

    /// Whether it is a trigger, or the entry of one.
    pub(crate) fn is_in_trigger_lane(&self) -> bool {
        self.lane == StepRole::Trigger.label()
    }
}
