//! Folds the attributes that have no typed event.

use crate::model::event::Event;
use crate::model::state::{Stamp, State};
use crate::replay::apply::Touched;

pub(crate) fn apply_attribute(
    _state: &mut State,
    _stamp: &Stamp,
    _event: &Event,
) -> Option<Result<Touched, String>> {
    None
}
