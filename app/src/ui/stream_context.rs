//! The data shared by the components of a stream or item page.

use crate::ui::page::PageContext;
use ledger::id::{ActorId, StreamKey};
use leptos::prelude::*;
use service_types::records::SourceDescription;
use views::chip::Chips;
use views::header::Me;

#[derive(Clone, Copy)]
pub struct StreamContext {
    /// Empty for an item that belongs to no stream.
    pub stream: StoredValue<StreamKey>,
    /// The signed-in user.
    pub actor: StoredValue<ActorId>,
    /// The user's role and streams.
    pub me: Memo<Me>,
    /// Previews of the cited items.
    pub chips: Signal<Chips>,
    pub sources: Signal<Vec<SourceDescription>>,
    pub reads_only: Memo<bool>,
}

impl StreamContext {
    pub fn new(page: PageContext, stream: StreamKey, chips: Signal<Chips>) -> Self {
        let me = Memo::new(move |_| page.header.with(|header| header.me.clone()));
        let reads_only = Memo::new(move |_| !page.can_write());
        let (stream, actor) = (StoredValue::new(stream), StoredValue::new(page.me()));
        Self { stream, actor, me, chips, sources: page.sources, reads_only }
    }

    /// Whether the user owns this stream.
    pub fn owns(&self) -> bool {
        self.stream.with_value(|stream| self.me.with(|me| me.owns.contains(stream)))
    }

    /// Whether the user may query this stream.
    pub fn can_query(&self) -> bool {
        self.stream.with_value(|stream| self.can_query_stream(stream))
    }

    /// Whether the user may query `stream`.
    pub fn can_query_stream(&self, stream: &StreamKey) -> bool {
        self.me.with(|me| me.asks.contains(stream))
    }

    pub(crate) fn describe_source(&self, name: &str) -> Option<SourceDescription> {
        self.sources.with(|sources| sources.iter().find(|source| source.name == name).cloned())
    }
}
