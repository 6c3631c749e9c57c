//! The inbox: its button, its dialog, and the strip that shows its most urgent message.
//!
//! [`views::inbox`] computes the messages. This browser remembers which of them were read.

mod dialog;
mod message;
mod strip;
mod unread;

pub(super) use dialog::inbox_dialog;
pub(crate) use message::render_message;
pub(crate) use strip::render_strip;
pub(crate) use unread::Inbox;

use crate::ui::dialog::dialog_url;
use crate::ui::icon::{Icon, icon};
use leptos::prelude::*;

pub(super) fn render_button(inbox: Inbox) -> AnyView {
    let count = move || {
        let count = inbox.count();
        (count > 0).then(|| view! { " " <span class="count">{count}</span> })
    };
    let href = dialog_url("inbox", &[]);
    let is_unused = move || inbox.page.is_alone() && inbox.count() == 0;
    view! {
        <a class="button" href=href aria-live="polite" hidden=is_unused>
            {icon(Icon::Bell)} "Inbox" {count}
        </a>
    }
    .into_any()
}
