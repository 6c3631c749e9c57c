//! Folds the attributes that have no typed event.

use super::merge;
use crate::id::AnyId;
use crate::model::event::{Attribute, Event};
use crate::model::state::{Stamp, State};
use crate::replay::apply::Touched;

pub(crate) fn apply_attribute(
    state: &mut State,
    stamp: &Stamp,
    event: &Event,
) -> Option<Result<Touched, String>> {
    let Event::AttributeSet { item: Some(AnyId::HypothesisId(id)), attribute, value, .. } = event
    else {
        return None;
    };
    if attribute.links_finding() {
        merge::override_links(state, *id, *attribute, value);
    }
    (*attribute == Attribute::AbsorbedBy)
        .then(|| merge::apply(state, stamp, *id, value).map(|()| Touched::ALL))
}
