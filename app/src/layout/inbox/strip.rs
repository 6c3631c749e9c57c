//! The top of the inbox, under the header of every page.

use super::{Inbox, render_message};
use crate::features::post_mortem::brief::WELCOME;
use crate::layout::frame::Tab;
use crate::live::Live;
use crate::ui::dialog::dialog_url;
use crate::ui::reactive::For;
use ledger::view::inbox::{Kind, Message};
use leptos::html;
use leptos::prelude::*;

/// More would push the page's own content off a laptop's screen.
const MAX_ROWS: usize = 3;
/// Tasks stay until they are done, so they must not take every row from the news.
const MIN_UNREAD_ROWS: usize = 2;

#[derive(Clone, Default, PartialEq)]
struct Strip {
    rows: Vec<Message>,
    /// The messages that only the dialog has room for.
    more: usize,
    /// Whether marking the rows as read would remove one.
    can_clear: bool,
}

pub(crate) fn render_strip(inbox: Inbox, tab: Tab) -> AnyView {
    let page = inbox.page;
    let past = use_context::<Live>().unwrap_or_default().past;
    let strip =
        Memo::new(move |_| if past.is_on() { Strip::default() } else { choose_rows(inbox, &tab) });
    let region = NodeRef::<html::Div>::new();
    // Only what is on screen counts as read. Further messages then take its place.
    let mark_as_read = move |_| {
        inbox.mark_as_read(&strip.get_untracked().rows);
        if let Some(region) = region.get_untracked() {
            let _ = region.focus();
        }
    };
    let is_read = move || !strip.read().can_clear;
    view! {
        <div
            class="inbox-strip"
            role="region"
            aria-label="For you"
            tabindex="-1"
            class:filled=move || !strip.read().rows.is_empty()
            node_ref=region
        >
            <div class="grow" aria-live="polite">
                <For
                    each=move || strip.get().rows
                    key=identify
                    children=move |message| render_message(page, &message)
                />
            </div>
            <div class="cluster">
                <a class="link" href=dialog_url("inbox", &[]) hidden=move || strip.read().more == 0>
                    {move || format!("and {} more", strip.read().more)}
                </a>
                <button class="button" hidden=is_read on:click=mark_as_read>"Mark as read"</button>
            </div>
        </div>
    }
    .into_any()
}

/// A row is drawn, and announced, again only when what it says changes.
fn identify(message: &Message) -> String {
    let Message { key, heading, text, details, stream, .. } = message;
    format!("{key}{heading}{text}{}{}", details.concat(), stream.is_some())
}

/// Urgent tasks stay until they are done. Unread news follows them, and then other unread tasks.
fn choose_rows(inbox: Inbox, tab: &Tab) -> Strip {
    let mut waiting = inbox.waiting.get();
    if inbox.page.is_alone() {
        waiting.retain(|message| message.kind == Kind::SoloStarted);
    }
    waiting.retain(|message| !is_on_page(message.kind, tab));
    let mut rows = Vec::new();
    while rows.len() < MAX_ROWS && waiting.first().is_some_and(|first| first.kind.is_urgent()) {
        rows.push(waiting.remove(0));
    }
    let max_rows = MAX_ROWS.max(rows.len() + MIN_UNREAD_ROWS);
    let mut more = waiting.len();
    for wants_task in [false, true] {
        for message in &waiting {
            let is_next = message.kind.is_task() == wants_task && inbox.is_unread(message);
            if is_next && rows.len() < max_rows {
                rows.push(message.clone());
                more -= 1;
            }
        }
    }
    let can_clear = more < waiting.len();
    if rows.is_empty() { Strip::default() } else { Strip { rows, more, can_clear } }
}

/// Whether the page shows such messages itself.
fn is_on_page(kind: Kind, tab: &Tab) -> bool {
    match kind {
        _ if matches!(tab, Tab::Other(title) if title == WELCOME) => {
            kind.is_task() || kind == Kind::Welcome
        }
        Kind::Decision => *tab == Tab::WarRoom,
        Kind::Contradiction => matches!(tab, Tab::WarRoom | Tab::Hypotheses),
        _ => false,
    }
}
