//! Marks the entries that others added while the reader was away.
//!
//! The browser remembers up to which time the note was read. That time moves on by itself while the
//! reader watches and has nothing unread, and otherwise only with **Mark as read**.

use crate::glue::storage;
use crate::live::Live;
use crate::ui::dom::find;
use crate::ui::page::PageContext;
use crate::ui::reactive::effect;
use crate::ui::time::use_wall_clock;
use evidence::time::Micros;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::HtmlElement;
use views::note_feed::Feed;
use views::parts::Attribution;

/// An entry that arrives later than this was written while the computer was asleep or offline.
const MAX_DELAY_SECS: i64 = 60;

#[derive(Clone, Copy)]
pub(super) struct Unread {
    page: PageContext,
    feed: Memo<Feed>,
    /// The anchors of the unread rows. It is empty on the server, and at an earlier time.
    anchors: RwSignal<Vec<String>>,
}

impl Unread {
    pub(super) fn follow(page: PageContext, feed: Memo<Feed>) -> Self {
        let unread = Self { page, feed, anchors: RwSignal::default() };
        let past = use_context::<Live>().unwrap_or_default().past;
        let clock = use_wall_clock();
        effect(move |was_present: Option<bool>| {
            feed.track();
            let is_present = !past.is_on();
            if is_present {
                let is_watching = was_present == Some(true) && !document().hidden();
                untrack(|| unread.update(is_watching, clock.get()));
            } else {
                unread.anchors.set(Vec::new());
            }
            is_present
        });
        unread
    }

    pub(super) fn contains(self, anchor: &str) -> bool {
        self.anchors.read().iter().any(|unread| unread == anchor)
    }

    pub(super) fn render_bar(self) -> Option<AnyView> {
        let count = Some(self.anchors.read().len()).filter(|count| *count > 0)?;
        let may_be_more = self.feed.with(|feed| {
            let oldest = feed.list_entries().next_back().map(|entry| entry.recorded.at);
            feed.older > 0 && oldest > self.load_read_time()
        });
        let text =
            format!("{}{count} new since you left", if may_be_more { "At least " } else { "" });
        let dismiss = move |_| {
            self.mark_as_read();
            // The button disappears, and would take the focus with it.
            if let Some(tab) = find("#note [role=tab]") {
                let _ = tab.unchecked_ref::<HtmlElement>().focus();
            }
        };
        let bar = view! {
            <div class="unread-bar">
                <b>{text}</b>
                <button type="button" class="link push" on:click=dismiss>"Mark as read"</button>
            </div>
        };
        Some(bar.into_any())
    }

    fn update(self, is_watching: bool, now: Micros) {
        // Whoever comes for the first time has not left.
        let Some(read) = self.load_read_time() else { return self.mark_as_read() };
        let mut is_seen = is_watching && self.anchors.read().is_empty();
        let mut anchors = Vec::new();
        for entry in self.feed.get().list_entries() {
            let Attribution { by, at } = &entry.recorded;
            if *at > read && !by.is_me {
                is_seen &= at.plus_secs(MAX_DELAY_SECS) > now;
                anchors.push(entry.anchor.clone());
            }
        }
        if is_seen { self.mark_as_read() } else { self.anchors.set(anchors) }
    }

    fn mark_as_read(self) {
        let newest = self.feed.read_untracked().list_entries().map(|entry| entry.recorded.at).max();
        // Another tab may have read further.
        let read = newest.max(self.load_read_time()).unwrap_or_default();
        storage::write(&self.name_storage(), &read.0.to_string());
        self.anchors.set(Vec::new());
    }

    fn load_read_time(self) -> Option<Micros> {
        storage::read(&self.name_storage())?.parse().ok().map(Micros)
    }

    fn name_storage(self) -> String {
        format!("inquest:read-note:{}:{}", self.page.slug(), self.page.me().0)
    }
}
