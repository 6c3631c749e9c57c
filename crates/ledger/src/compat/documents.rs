//! Released ways to build documents.

use crate::id::ActorId;
use crate::model::actor::Names;
use crate::model::event::Profile;
use crate::model::state::State;
use crate::post_mortem::pages::{PostMortemEditor, build_post_mortem_editor};
use crate::post_mortem::{
    Appendix, Document, UnmatchedNumbers, brief_with_names, build_with_number_points,
};

pub use crate::post_mortem::published::restore_customer_text as accept_published_draft;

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
