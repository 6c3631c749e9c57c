//! The comments on an item.

use crate::chip::Chips;
use crate::context::{ReferencedIds, ViewContext};
use crate::note::{CommentView, comments_on};
use ledger::id::{ActorId, AnyId};
use ledger::model::actor::Names;
use ledger::model::state::State;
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
