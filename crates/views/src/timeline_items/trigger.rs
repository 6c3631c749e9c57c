//! Turns a trigger into an item of the timeline.

use super::{Item, Kind, Revision, find_time_bounds};
use ledger::id::AnyId;
use ledger::model::event::{Occurred, Precision};
use ledger::model::state::State;
use ledger::rules::steps::StepRole;
use ledger::rules::steps::trigger::Trigger;
use ledger::text::escape_markdown;

/// A trigger has a lane of its own, so that no cluster hides it. If it has an entry, that moves there.
pub(crate) fn add_trigger(state: &State, trigger: &Trigger, items: &mut Vec<Item>) {
    let Some(entry) = trigger.entry else { return items.push(to_item(state, trigger)) };
    for item in items.iter_mut().filter(|item| item.id == entry.into()) {
        StepRole::Trigger.label().clone_into(&mut item.lane);
    }
}

fn to_item(state: &State, trigger: &Trigger) -> Item {
    let bounds = find_time_bounds(state, trigger.at);
    let Occurred { at, until, precision, .. } =
        bounds.unwrap_or(Occurred::point(trigger.at, Precision::Minute));
    Item {
        id: trigger.id,
        at,
        until,
        open: false,
        precision,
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
