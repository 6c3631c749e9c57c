//! Follows the viewer's messages, and which of them they have read or been notified of.

use crate::glue::{self, storage};
use crate::layout::navigation::use_navigation;
use crate::live::Live;
use crate::ui::dialog::Overlays;
use crate::ui::page::PageContext;
use crate::ui::reactive::effect;
use evidence::time::Micros;
use leptos::prelude::*;
use views::inbox::{Kind, Message};

/// A week outlasts any absence from an ongoing incident. Whoever opens an older one in a new browser
/// is reading history.
const MAX_AGE_SECS: i64 = 7 * 86_400;

#[derive(Clone, Copy)]
pub(crate) struct Inbox {
    pub(super) page: PageContext,
    /// The tasks, most urgent first, and then the unread news, newest first.
    pub(super) waiting: Memo<Vec<Message>>,
    /// `None` on the server and during hydration, when only tasks are shown.
    read: RwSignal<Option<Marks>>,
}

impl Inbox {
    pub(crate) fn new(page: PageContext) -> Self {
        let live = use_context::<Live>().unwrap_or_default();
        let navigation = use_navigation();
        // Not a part of the navigation, because it does not change with the displayed time.
        let received = Memo::new(move |_| match live.room.get() {
            Some(incident) => {
                (incident.views.messages)(&incident.state, &incident.names, &page.me())
            }
            None => navigation.read().messages.clone(),
        });
        let read = RwSignal::new(None);
        let waiting = Memo::new(move |_| {
            let mut messages = received.get();
            messages.retain(|message| {
                is_for_viewer(page, message) && (message.kind.is_task() || is_unread(read, message))
            });
            messages
        });
        let overlays = Overlays::current();
        effect(move |_| {
            // The inbox's dialog and other tabs also mark messages.
            overlays.dialog.track();
            received.track();
            read.set(Some(Marks::load_read(page)));
        });
        notify_of_new_messages(page, received);
        Self { page, waiting, read }
    }

    pub(super) fn count(self) -> usize {
        self.waiting.read().len()
    }

    pub(super) fn is_unread(self, message: &Message) -> bool {
        is_unread(self.read, message)
    }

    pub(super) fn mark_as_read(self, messages: &[Message]) {
        let mut marks = Marks::load_read(self.page);
        marks.add(messages);
        self.read.set(Some(marks));
    }

    /// Starts the tab's title, as in `(2) Done by Max: Roll back the release. · `.
    pub(crate) fn describe_waiting(self) -> String {
        /// A tab shows less, and its tooltip must leave room for the incident's name.
        const MAX_CHARS: usize = 60;
        let waiting = self.waiting.read();
        let unread = waiting.iter().filter(|message| self.is_unread(message));
        match unread.max_by_key(|message| message.seq).or(waiting.first()) {
            Some(message) if !self.page.is_alone() => {
                let summary = evidence::display::shorten(&summarize(message), MAX_CHARS);
                format!("({}) {summary} · ", waiting.len())
            }
            _ => String::new(),
        }
    }
}

fn is_unread(read: RwSignal<Option<Marks>>, message: &Message) -> bool {
    read.read().as_ref().is_some_and(|marks| marks.is_new(message))
}

/// The ledger does not know who is an administrator.
pub(super) fn is_for_viewer(page: PageContext, message: &Message) -> bool {
    message.kind != Kind::Decision || page.can_decide()
}

fn summarize(message: &Message) -> String {
    let separator = if message.text.is_empty() { "" } else { ": " };
    format!("{}{separator}{}", message.heading, message.text)
}

/// Shows a desktop notification for each message that arrives while the page is open, in one tab.
fn notify_of_new_messages(page: PageContext, received: Memo<Vec<Message>>) {
    let loaded_at = page.frame.with_value(|frame| frame.log.seq);
    effect(move |_| {
        let mut arrived = received.get();
        let mut notified = Marks::load(page, "notified-messages");
        arrived.retain(|message| {
            notified.is_new(message)
                && message.seq > loaded_at
                && untrack(|| is_for_viewer(page, message))
        });
        notified.add(&arrived);
        for message in &arrived {
            let incident = page.header.read_untracked().title.clone();
            glue::notify(&format!("{} · {incident}", summarize(message)));
        }
    });
}

/// A set of messages, saved in this browser and shared by its tabs.
#[derive(Clone)]
pub(super) struct Marks {
    name: String,
    /// The keys of the marked messages, one per line.
    keys: String,
    /// Older messages need no mark.
    horizon: Micros,
}

impl Marks {
    pub(super) fn load_read(page: PageContext) -> Self {
        Self::load(page, "read-messages")
    }

    fn load(page: PageContext, purpose: &str) -> Self {
        let name = format!("inquest:{purpose}:{}:{}", page.slug(), page.me().0);
        let saved = if cfg!(feature = "hydrate") { storage::read(&name) } else { None };
        let horizon = page.frame.with_value(|frame| frame.now.plus_secs(-MAX_AGE_SECS));
        Self { name, keys: saved.unwrap_or_default(), horizon }
    }

    pub(super) fn is_new(&self, message: &Message) -> bool {
        message.is_new && message.at > self.horizon && !self.contains(message)
    }

    fn contains(&self, message: &Message) -> bool {
        self.keys.split('\n').any(|key| key == message.key)
    }

    /// Call it in an effect or an event handler.
    pub(super) fn add(&mut self, messages: &[Message]) {
        for message in messages {
            if !self.contains(message) {
                self.keys.push_str(&message.key);
                self.keys.push('\n');
            }
        }
        storage::write(&self.name, &self.keys);
    }
}
