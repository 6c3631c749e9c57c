//! Turns a trigger into an item of the timeline.

use super::{Item, Kind, Revision};
use ledger::id::AnyId;
use ledger::model::event::Precision;
use ledger::rules::steps::StepRole;
use ledger::rules::steps::trigger::Trigger;
use ledger::text::escape_markdown;

/// A trigger has a lane of its own, so that no cluster hides it. If it has an entry, that moves there.
pub(crate) fn add_trigger(trigger: &Trigger, items: &mut Vec<Item>) {
    let Some(entry) = trigger.entry else { return items.push(to_item(trigger)) };
    for item in items.iter_mut().filter(|item| item.id == entry.into()) {
        StepRole::Trigger.label().clone_into(&mut item.lane);
    }
}

fn to_item(trigger: &Trigger) -> Item {
    Item {
        id: trigger.id,
        at: trigger.at,
        until: None,
        open: false,
        precision: Precision::Minute,
        recorded: trigger.recorded,
        kind: Kind::Change,
        lane: StepRole::Trigger.label().to_owned(),
        text: escape_markdown(&trigger.label),
        fallen: false,
        said: Revision::Once,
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
