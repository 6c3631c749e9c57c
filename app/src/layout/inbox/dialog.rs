//! The whole inbox. Opening it marks its messages as read.

use super::render_message;
use super::unread::{Marks, is_for_viewer};
use crate::glue;
use crate::ui::dialog::{Dialog, DialogRequest};
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::reactive::effect;
use crate::ui::status::{Tone, badge, empty_state};
use leptos::prelude::*;
use views::inbox::list_messages;

/// Older news is left out once it has been read. The activity log has all of it.
const MAX_ROWS: usize = 30;

pub(crate) fn inbox_dialog(request: &DialogRequest<'_>) -> Dialog {
    let page = request.page;
    let read = Marks::load_read(page);
    let mut messages = Vec::new();
    for message in list_messages(request.state, request.names, &page.me()) {
        let has_room = messages.len() < MAX_ROWS || message.kind.is_task() || read.is_new(&message);
        if has_room && untrack(|| is_for_viewer(page, &message)) {
            messages.push(message);
        }
    }
    let rows = messages.iter().map(|message| {
        let marker = read.is_new(message).then(|| badge(Tone::Info, Icon::Dot, "New"));
        view! { <li class="row multiline">{render_message(page, message)} {marker}</li> }
    });
    let rows = rows.collect_view();
    let empty = messages.is_empty().then(|| {
        let text = "Your tasks, the room's decisions, answers and mentions appear here.";
        empty_state(Icon::Bell, "Nothing new", text, None)
    });
    effect(move |_| Marks::load_read(page).add(&messages));
    Dialog::new("Inbox", view! { <ul>{rows}</ul> {empty} <EnableNotifications/> }).wide()
}

#[component]
fn EnableNotifications() -> impl IntoView {
    let is_decided = RwSignal::new(true);
    effect(move |_| is_decided.set(glue::may_notify().is_some()));
    let ask = move |_| glue::ask_to_notify(move |answer| _ = is_decided.try_set(answer.is_some()));
    view! {
        <div class="card-footer" hidden=move || is_decided.get()>
            <button class="button" on:click=ask>"Turn on desktop notifications"</button>
        </div>
    }
}
