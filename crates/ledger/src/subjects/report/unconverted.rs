//! Folds the attributes that have no typed event.

use crate::model::authoring::make_room_for;
use crate::model::event::Event;
use crate::model::state::{Stamp, State};
use crate::replay::apply::{Touched, sign_text};

pub(crate) fn apply_attribute(
    state: &mut State,
    stamp: &Stamp,
    event: &Event,
) -> Option<Result<Touched, String>> {
    let Event::AttributeSet { item: None, attribute, value, cites } = event else { return None };
    if !attribute.is_keyed() {
        return None;
    }
    if make_room_for(&mut state.attributes, *attribute, value) {
        state.attributes.push((*attribute, sign_text(stamp, value, cites)));
    }
    Some(Ok(Touched::ALL))
}
