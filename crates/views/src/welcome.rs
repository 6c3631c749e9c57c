//! What a newcomer is asked to do. The brief beneath it says where the incident stands.

use crate::context::ViewContext;
use crate::inbox::{Message, list_tasks};
use crate::parts::StreamLink;
use ledger::access::invitations::{Obstacle, list_missed};
use ledger::access::solo::list_takeable_streams;
use ledger::id::{ActorId, StreamKey};
use ledger::model::actor::Names;
use ledger::model::state::State;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Welcome {
    /// The viewer's most urgent task.
    pub task: Option<Message>,
    /// The streams that the viewer owns.
    pub owned: Vec<StreamLink>,
    /// The streams that the viewer can take.
    pub free: Vec<StreamLink>,
    /// A sentence for each stream that the viewer's link named and that they do not own.
    pub missed: Vec<String>,
}

pub fn build_welcome(state: &State, names: &Names, viewer: &ActorId) -> Welcome {
    let context = ViewContext::new(state, names, viewer);
    let owned = state.streams.iter().filter(|stream| stream.owner.as_ref() == Some(viewer));
    let free = list_takeable_streams(state, viewer);
    let missed = list_missed(state, viewer).into_iter();
    Welcome {
        task: list_tasks(state, names, viewer).into_iter().next(),
        owned: owned.map(|stream| context.stream_link(&stream.key)).collect(),
        free: free.iter().map(|key| context.stream_link(key)).collect(),
        missed: missed.filter_map(|(key, why)| describe_missed(&context, &key, why)).collect(),
    }
}

/// `None` once the viewer owns the stream, or its owner has released it.
fn describe_missed(context: &ViewContext<'_>, key: &StreamKey, why: Obstacle) -> Option<String> {
    let stream = context.state.stream(key)?;
    if stream.owner.as_ref() == Some(context.viewer) {
        return None;
    }
    let reason = match why {
        Obstacle::Owned => format!("{} owns it", context.person(stream.owner.as_ref()?).name),
        Obstacle::Role => "your role could not run its queries".to_owned(),
        Obstacle::Source => "you have no access to its source".to_owned(),
    };
    Some(format!("You were invited to {}, but {reason}.", stream.name))
}
