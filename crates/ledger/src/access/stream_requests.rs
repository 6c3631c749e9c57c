//! An investigator's request to own a stream, which the coordinator grants or declines.
//!
//! A request and its refusal are stored with the same value, such as `metrics:ben`, and each replaces
//! the other. Both end when that member gets the stream.

use crate::id::{ActorId, StreamKey};
use crate::model::event::Attribute;
use crate::model::state::{Stamp, State};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamRequest {
    pub stream: StreamKey,
    pub member: ActorId,
    pub is_declined: bool,
}

/// The value that is stored for a request.
pub(crate) fn name_request(stream: &StreamKey, member: &ActorId) -> String {
    format!("{stream}:{}", member.0)
}

/// Each request with the event that made or declined it, oldest first.
pub fn list_stream_requests(state: &State) -> impl Iterator<Item = (StreamRequest, &Stamp)> {
    let stored = state.attributes.iter().filter(|(name, _)| name.is_about_stream_request());
    stored.filter_map(|(name, value)| {
        let (stream, member) = value.text.split_once(':')?;
        let is_declined = *name == Attribute::DeclinedStreamRequest;
        let request = StreamRequest { stream: stream.into(), member: member.into(), is_declined };
        Some((request, &value.stamp))
    })
}

/// The members who wait for the stream, longest first.
pub fn list_applicants(state: &State, stream: &StreamKey) -> Vec<ActorId> {
    list_stream_requests(state)
        .filter(|(request, _)| request.stream == *stream && !request.is_declined)
        .map(|(request, _)| request.member)
        .collect()
}
