//! Tells a waiting agent that somebody has changed its stream.

use crate::client::Role;
use crate::context::Context;
use crate::problem::Problem;
use crate::streams::offer_takeable;
use core_services::members::stream_moves::StreamMove;
use ledger::access::agents::{SeatRole, find_seat};
use ledger::id::{ActorId, StreamKey};
use ledger::model::state::State;
use serde::Serialize;
use utoipa::ToSchema;

/// An agent that never passes `after` would otherwise get ever more of them.
const MAX_MOVES: usize = 10;

#[derive(Serialize, ToSchema)]
pub(super) struct Move {
    at: String,
    by: String,
    /// The stream that you were given.
    given: Option<String>,
    /// The stream that you had to give up.
    taken: Option<String>,
}

/// Everything that a move changes for a member.
#[derive(PartialEq)]
pub(super) struct Position {
    streams: Vec<StreamKey>,
    seat: Option<SeatRole>,
}

impl Position {
    pub fn find(state: &State, member: &ActorId) -> Self {
        let owned = state.streams.iter().filter(|stream| stream.owner.as_ref() == Some(member));
        Self {
            streams: owned.map(|stream| stream.key.clone()).collect(),
            seat: state.find_agent_owner(member).and_then(|owner| find_seat(state, member, &owner)),
        }
    }
}

/// The caller's moves after the event `after`, as far as the context's state has them.
pub(super) async fn load_moves(context: &Context, after: u64) -> Result<Vec<StreamMove>, Problem> {
    let may_move = context.holds_credential() || context.own_stream().is_some();
    if !may_move || after >= context.state.seq {
        return Ok(Vec::new());
    }
    let me = &context.actor()?.id;
    let mut moves = context.engine().members.list_stream_moves(&context.ledger, me).await?;
    // A token gets its stream when it is created, which is no news to its agent.
    if !context.holds_credential() && moves.first().is_some_and(|first| first.is_gain) {
        moves.remove(0);
    }
    moves.retain(|moved| after < moved.stamp.seq && moved.stamp.seq <= context.state.seq);
    Ok(moves)
}

/// The latest moves, oldest first.
pub(super) fn describe_moves(context: &Context, moves: &[StreamMove]) -> Option<Vec<Move>> {
    let describe = |moved: &StreamMove| Move {
        at: moved.stamp.at.rfc3339(),
        by: context.display_name(&moved.stamp.by),
        given: moved.is_gain.then(|| moved.stream.to_string()),
        taken: (!moved.is_gain).then(|| moved.stream.to_string()),
    };
    let latest = moves.iter().skip(moves.len().saturating_sub(MAX_MOVES));
    (!moves.is_empty()).then(|| latest.map(describe).collect())
}

/// What an investigator has to do, if it has no stream or was moved to another.
pub(super) fn advise(context: &Context, has_moved: bool) -> Option<String> {
    if context.client.role() != Role::Investigator {
        return None;
    }
    let Some(key) = context.own_stream() else {
        let offer = offer_takeable(&context.client.seat()?.takeable);
        return Some(format!("You have no stream, so you get the team's news. {offer}"));
    };
    if context.state.stream(key)?.owner.as_ref() != Some(&context.actor().ok()?.id) {
        return Some(format!("You no longer own the stream {key}, so you cannot query it."));
    }
    has_moved.then(|| {
        format!(
            "Your stream is now {key}. Call get_instructions for its method. To hear only of later \
             moves, pass `next_after` as `after`."
        )
    })
}
