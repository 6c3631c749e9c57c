//! The data that all components of an incident page share.

use crate::live::Live;
use ledger::id::{ActorId, Slug, StreamKey};
use ledger::model::actor::AuthMethod;
use ledger::model::event::Role;
use leptos::prelude::*;
use leptos_router::hooks::{use_location, use_params_map};
use service_types::records::{Frame, SourceDescription};
use views::header::Header;

#[derive(Clone, Copy)]
pub struct PageContext {
    /// As loaded with the page. The other fields follow live updates.
    pub frame: StoredValue<Frame>,
    pub header: Memo<Header>,
    /// The key and name of each stream.
    pub streams: Memo<Vec<(StreamKey, String)>>,
    pub sources: Signal<Vec<SourceDescription>>,
}

impl PageContext {
    pub fn slug(self) -> Slug {
        self.frame.with_value(|frame| frame.slug.clone())
    }

    /// The signed-in user.
    pub fn me(self) -> ActorId {
        self.frame.with_value(|frame| frame.me.actor.id.clone())
    }

    /// The URL of a page of this incident. An empty `page` is the overview.
    pub(crate) fn path(self, page: &str) -> String {
        let separator = if page.is_empty() { "" } else { "/" };
        format!("/i/{}{separator}{page}", self.slug())
    }

    /// Whether to offer controls that write. The server makes the actual decision.
    pub(crate) fn can_write(self) -> bool {
        let header = self.header.read();
        let is_past = use_context::<Live>().is_some_and(|live| live.past.is_on());
        !is_past && self.frame.with_value(|frame| may_write(frame, &header))
    }

    /// Whether to offer the coordinator's controls.
    pub(crate) fn coordinates(self) -> bool {
        self.can_write() && self.header.read().me.coordinates
    }

    /// Whether nobody else has joined.
    pub(crate) fn is_alone(self) -> bool {
        self.header.read().members.iter().all(|(person, _)| person.is_me)
    }

    /// Whether the user may approve and decline actions.
    pub(crate) fn can_decide(self) -> bool {
        let is_admin = self
            .frame
            .with_value(|frame| matches!(frame.me.actor.via, AuthMethod::Account { admin: true }));
        self.can_write() && (is_admin || self.header.read().me.coordinates)
    }
}

/// Whether the user is more than a reader, in an incident that takes changes.
pub(crate) fn may_write(frame: &Frame, header: &Header) -> bool {
    let has_reader_link = matches!(frame.me.actor.via, AuthMethod::Link { role: Role::Reader });
    let is_reader = header.me.role.map_or(has_reader_link, |role| role == Role::Reader);
    !(is_reader || header.read_only)
}

/// The incident named in the URL.
pub fn use_slug() -> Memo<Slug> {
    let params = use_params_map();
    Memo::new(move |_| Slug(params.read().get("slug").unwrap_or_default()))
}

/// The current path with its query.
pub fn use_url() -> impl Fn() -> String + Clone + Send + Sync + 'static {
    let location = use_location();
    move || {
        let (path, query) = (location.pathname.get(), location.search.get());
        if query.is_empty() { path } else { format!("{path}?{query}") }
    }
}
