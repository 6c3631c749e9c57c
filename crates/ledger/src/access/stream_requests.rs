//! An investigator's request to own a stream, which the coordinator grants or declines.
//!
//! A request and its refusal replace each other. Both end when that member gets the stream.

use crate::id::{ActorId, StreamKey};
use crate::model::state::{Stamp, State};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamRequest {
    pub stream: StreamKey,
    pub member: ActorId,
    pub is_declined: bool,
}

/// Each request with the event that made or declined it, oldest first.
pub fn list_stream_requests(state: &State) -> impl Iterator<Item = (StreamRequest, &Stamp)> {
    state.team.stream_requests.iter().map(|(request, stamp)| (request.clone(), stamp))
}

/// The members who wait for the stream, longest first.
pub fn list_applicants(state: &State, stream: &StreamKey) -> Vec<ActorId> {
    list_stream_requests(state)
        .filter(|(request, _)| request.stream == *stream && !request.is_declined)
        .map(|(request, _)| request.member)
        .collect()
}
