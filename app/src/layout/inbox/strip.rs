//! One message of the inbox, at the top of the overview's note and under the header of other pages.

use super::{Inbox, render_message};
use crate::features::post_mortem::brief::WELCOME;
use crate::layout::frame::Tab;
use crate::live::Live;
use crate::ui::dialog::dialog_url;
use crate::ui::reactive::For;
use ledger::id::AnyId;
use leptos::html;
use leptos::prelude::*;
use std::cmp::Reverse;
use views::inbox::{Kind, Message};

#[derive(Clone, Default, PartialEq)]
struct Strip {
    shown: Option<Message>,
    /// The messages that only the dialog has room for.
    more: usize,
}

pub(crate) fn render_strip(inbox: Inbox, tab: Tab) -> AnyView {
    let page = inbox.page;
    let past = use_context::<Live>().unwrap_or_default().past;
    let strip =
        Memo::new(
            move |_| if past.is_on() { Strip::default() } else { choose_message(inbox, &tab) },
        );
    let region = NodeRef::<html::Div>::new();
    // Only what is on screen counts as read. Further messages then take its place.
    let mark_as_read = move |_| {
        inbox.mark_as_read(strip.get_untracked().shown.as_slice());
        if let Some(region) = region.get_untracked() {
            let _ = region.focus();
        }
    };
    let stays = move || strip.read().shown.as_ref().is_none_or(|shown| shown.kind.is_urgent());
    view! {
        <div
            class="inbox-strip"
            role="region"
            aria-label="For you"
            tabindex="-1"
            class:filled=move || strip.read().shown.is_some()
            node_ref=region
        >
            <div class="grow" aria-live="polite">
                <For
                    each=move || { strip.get().shown.into_iter().collect::<Vec<_>>() }
                    key=identify
                    children=move |message| render_message(page, &message)
                />
            </div>
            <div class="cluster">
                <a class="link" href=dialog_url("inbox", &[]) hidden=move || strip.read().more == 0>
                    {move || format!("and {} more", strip.read().more)}
                </a>
                <button class="button" hidden=stays on:click=mark_as_read>"Mark as read"</button>
            </div>
        </div>
    }
    .into_any()
}

/// A row is drawn, and announced, again only when what it says changes.
fn identify(message: &Message) -> String {
    let Message { key, heading, text, details, stream, vacancy, .. } = message;
    format!("{key}{heading}{text}{}{}{}", details.concat(), stream.is_some(), vacancy.is_some())
}

/// The most urgent task stays until it is done. The newest later message takes its place until it is
/// read, because it may change the task. No news hides a decision, for which others wait.
fn choose_message(inbox: Inbox, tab: &Tab) -> Strip {
    let mut waiting = inbox.waiting.get();
    waiting.retain(|message| !inbox.page.is_alone() && !is_on_page(message, tab));
    let urgent = waiting.first().filter(|first| first.kind.is_urgent());
    let has_decision = waiting.iter().any(|message| message.kind == Kind::Decision);
    let unread = waiting.iter().filter(|message| {
        !has_decision
            && !message.kind.is_urgent()
            && inbox.is_unread(message)
            && urgent.is_none_or(|task| task.seq < message.seq)
    });
    let Some(shown) = unread.min_by_key(|message| Reverse(message.seq)).or(urgent) else {
        return Strip::default();
    };
    Strip { shown: Some(shown.clone()), more: waiting.len() - 1 }
}

/// Whether the page shows such messages itself.
fn is_on_page(message: &Message, tab: &Tab) -> bool {
    let kind = message.kind;
    let is_dispute = matches!(message.item, Some(AnyId::FindingId(_)));
    match kind {
        _ if matches!(tab, Tab::Other(title) if title == WELCOME) => {
            kind.is_task() || kind == Kind::Welcome
        }
        Kind::Decision => *tab == Tab::WarRoom,
        Kind::Contradiction => !is_dispute && matches!(tab, Tab::WarRoom | Tab::Hypotheses),
        _ => false,
    }
}
