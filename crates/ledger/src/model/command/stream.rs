//! Commands about who works on a stream.

use crate::id::{ActorId, StreamKey};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StreamCommand {
    /// Asks the coordinator to make the actor its owner.
    Request {
        stream: StreamKey,
    },
    DeclineRequest {
        stream: StreamKey,
        member: ActorId,
    },
    /// Lets the agents of these streams stop.
    Dismiss {
        streams: Vec<StreamKey>,
    },
}
