//! The comments on an item.

use crate::id::{ActorId, AnyId};
use crate::model::actor::Names;
use crate::model::state::State;
use crate::view::chip::Chips;
use crate::view::context::{ReferencedIds, ViewContext};
use crate::view::note::{CommentView, comments_on};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Discussion {
    /// Oldest first.
    pub comments: Vec<CommentView>,
    pub chips: Chips,
}

pub fn build_discussion(state: &State, names: &Names, viewer: &ActorId, id: AnyId) -> Discussion {
    let context = ViewContext::new(state, names, viewer);
    let comments = comments_on(&context, id);
    let mut referenced = ReferencedIds::default();
    for comment in &comments {
        referenced.text(&comment.text);
    }
    Discussion { comments, chips: context.chips(&referenced) }
}
