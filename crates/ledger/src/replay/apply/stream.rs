//! Applies events about streams and their sources.

use super::{Touched, not_found};
use crate::access::stream_requests::name_request;
use crate::model::event::Event;
use crate::model::state::{Stamp, State, Stream};
use std::sync::Arc;

pub(super) fn apply(state: &mut State, stamp: &Stamp, event: &Event) -> Result<Touched, String> {
    match event {
        // The mode is read from the event's timeline entry.
        Event::SourceModeSet { .. } => Ok(Touched::STREAMS),
        Event::StreamOpened { stream, name, source, owner } => {
            if state.stream(stream).is_some() {
                return Err(format!("the stream {stream} is open already"));
            }
            state.streams.push(Arc::new(Stream {
                key: stream.clone(),
                name: name.clone(),
                source: source.clone(),
                owner: owner.clone(),
                opened: stamp.clone(),
            }));
            Ok(Touched::STREAMS)
        }
        Event::StreamOwned { stream, owner } => {
            let found = state
                .streams
                .iter_mut()
                .find(|existing| existing.key == *stream)
                .ok_or_else(|| not_found(stream))?;
            Arc::make_mut(found).owner.clone_from(owner);
            if let Some(granted) = owner.as_ref().map(|owner| name_request(stream, owner)) {
                state
                    .attributes
                    .retain(|(name, old)| !name.is_about_stream_request() || old.text != granted);
            }
            Ok(Touched::STREAMS)
        }
        _ => Ok(Touched::NOTHING),
    }
}
