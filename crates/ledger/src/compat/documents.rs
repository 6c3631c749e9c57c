//! Released ways to build documents, and the versions that those releases published.

use crate::actor::Names;
use crate::event::{Attribute, Profile};
use crate::id::ActorId;
use crate::post_mortem::{
    Appendix, Document, UnmatchedNumbers, brief_with_names, build_with_number_points,
    draft_for_customers,
};
use crate::state::{AuthoredText, State};
use crate::view::post_mortem::{PostMortemEditor, build_post_mortem_editor};
use std::sync::Arc;

/// Prepares the state from which a version for customers was published. Before texts were accepted
/// separately, publishing accepted the incident's title and the draft.
pub fn accept_published_draft(state: &mut State) {
    let is_older = state.attribute(None, Attribute::CustomerTitle).is_none();
    let Some(incident) = state.incident.clone().filter(|_| is_older) else { return };
    for (attribute, text) in [
        (Attribute::CustomerText, draft_for_customers(state)),
        (Attribute::CustomerTitle, incident.title.clone()),
    ] {
        let accepted = AuthoredText { stamp: incident.opened.clone(), text, cites: Vec::new() };
        state.attributes.push((attribute, Arc::new(accepted)));
    }
}

pub fn brief(state: &State) -> Option<Document> {
    brief_with_names(state, &Names::default())
}

pub fn build_with_open_points(
    state: &State,
    names: &Names,
    profile: Profile,
    appendices: &[Appendix],
    unmatched: &[UnmatchedNumbers],
) -> Option<(Document, Vec<String>)> {
    build_with_number_points(state, names, profile, appendices, &unmatched.to_vec().into())
}

pub fn post_mortem_editor(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    profile: Profile,
    appendices: &[Appendix],
) -> Option<PostMortemEditor> {
    post_mortem_editor_with_numbers(state, names, viewer, profile, appendices, &[])
}

pub fn post_mortem_editor_with_numbers(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    profile: Profile,
    appendices: &[Appendix],
    unmatched: &[UnmatchedNumbers],
) -> Option<PostMortemEditor> {
    build_post_mortem_editor(state, names, viewer, profile, appendices, &unmatched.to_vec().into())
}
