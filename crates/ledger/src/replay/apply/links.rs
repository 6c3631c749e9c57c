//! Maintains the reverse citation index, [`State::cited_by`].

use crate::id::AnyId;
use crate::model::event::Cite;
use crate::model::state::State;

pub(crate) fn link(state: &mut State, cited: AnyId, citing: AnyId) {
    state.cited_by.entry(cited).or_default().insert(citing);
}

pub(crate) fn link_all(state: &mut State, citing: AnyId, cites: &[Cite]) {
    for cite in cites {
        link(state, cite.id, citing);
    }
}

pub(crate) fn unlink(state: &mut State, cited: AnyId, citing: AnyId) {
    if let Some(citing_set) = state.cited_by.get_mut(&cited) {
        citing_set.remove(&citing);
        if citing_set.is_empty() {
            state.cited_by.remove(&cited);
        }
    }
}

pub(crate) fn unlink_all(state: &mut State, citing: AnyId, cites: &[Cite]) {
    for cite in cites {
        unlink(state, cite.id, citing);
    }
}
