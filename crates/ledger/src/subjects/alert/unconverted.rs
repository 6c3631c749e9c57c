//! Folds the attributes that have no typed event.

use crate::model::event::Event;
use crate::model::state::{Stamp, State};
use crate::replay::apply::Touched;

pub(crate) fn apply_attribute(
    _: &mut State,
    _: &Stamp,
    _: &Event,
) -> Option<Result<Touched, String>> {
    None
}
