//! When an agent was given a stream or lost one. The state has only the present owners, so this
//! module reads the events.

use super::Members;
use crate::failed;
use ledger::id::{ActorId, LedgerId, StreamKey};
use ledger::model::entry::{Content, Entry};
use ledger::model::event::{Event, TeamEvent};
use ledger::model::state::Stamp;
use ledger_format::decode;
use service_types::error::ApiError;
use std::collections::BTreeSet;

/// A stream is opened before it changes hands, so the kinds can be read one after the other.
const OWNER_KINDS: [&str; 2] = ["stream.opened", "stream.owned"];

/// A change of one stream's owner, as one member experiences it.
#[derive(Clone, Debug)]
pub struct StreamMove {
    pub stamp: Stamp,
    pub stream: StreamKey,
    /// Otherwise the member lost the stream.
    pub is_gain: bool,
}

impl Members {
    /// The streams that others have given to `member` or taken from them, oldest first. The caller
    /// must have checked that its client may read the incident.
    pub async fn list_stream_moves(
        &self,
        ledger: &LedgerId,
        member: &ActorId,
    ) -> Result<Vec<StreamMove>, ApiError> {
        let mut owned = BTreeSet::new();
        let mut moves = Vec::new();
        for kind in OWNER_KINDS {
            for record in self.store.read_kind_in(ledger, kind).await.map_err(failed)? {
                let Entry { seq, at, actor, event, .. } = decode::<Event>(&record);
                let Content::Event(
                    Event::Team(TeamEvent::StreamOpened { stream, owner, .. })
                    | Event::Team(TeamEvent::StreamOwned { stream, owner }),
                ) = event
                else {
                    continue;
                };
                let is_gain = owner.as_ref() == Some(member);
                let has_changed =
                    if is_gain { owned.insert(stream.clone()) } else { owned.remove(&stream) };
                if has_changed && actor != *member {
                    moves.push(StreamMove { stamp: Stamp { seq, at, by: actor }, stream, is_gain });
                }
            }
        }
        moves.sort_by_key(|moved| moved.stamp.seq);
        Ok(moves)
    }
}
