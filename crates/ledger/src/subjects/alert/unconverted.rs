//! Folds the attributes that have no typed event.

use crate::model::event::{Attribute, Event};
use crate::model::state::{Stamp, State};
use crate::replay::apply::Touched;

pub(crate) fn apply_attribute(
    state: &mut State,
    stamp: &Stamp,
    event: &Event,
) -> Option<Result<Touched, String>> {
    let Event::AttributeSet { item, attribute: Attribute::EpisodeChange, value, .. } = event else {
        return None;
    };
    // A redaction can make a change unreadable. The next reading then records it again.
    let Some(value) = state.merge_episode_change(*item, value) else {
        return Some(Ok(Touched::EVIDENCE));
    };
    let merged = Event::AttributeSet {
        item: *item,
        attribute: Attribute::Episodes,
        value,
        cites: Vec::new(),
    };
    Some(crate::replay::apply::attribute::apply(state, stamp, &merged))
}
