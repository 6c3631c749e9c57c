//! Says whether the text for customers has been accepted, and offers to accept it.

use crate::api::post_mortem::AcceptForCustomers;
use crate::ui::dialog::dialog_button;
use crate::ui::menu::render_command;
use crate::ui::status::{Tone, notice};
use leptos::prelude::*;
use report::{CustomerDraft, CustomerStatus};
use server_fn::ServerFn;

/// Accepts exactly the draft that is shown, even if the incident changes meanwhile.
pub(super) fn render_accept_button(draft: CustomerDraft) -> AnyView {
    let fields = [("title".to_owned(), draft.title), ("text".to_owned(), draft.text)];
    let url = AcceptForCustomers::url();
    render_command("Accept for customers".to_owned(), "button primary", url, &fields)
}

pub(super) fn render_status_notice(status: CustomerStatus, can_write: bool) -> Option<AnyView> {
    match status {
        CustomerStatus::NotAccepted => {
            let text = view! {
                <b>"Not accepted."</b>
                " This draft is in no export yet. Check it for internal names."
            };
            Some(notice(Tone::Warning, text))
        }
        CustomerStatus::Outdated => {
            let params = [("from", "draft")];
            let redraft = can_write
                .then(|| dialog_button("Review a new draft", "link", "customer-text", &params));
            let text = view! {
                "The status or the impact has changed since this text was accepted." {redraft}
            };
            Some(view! { <div class="screen-only">{notice(Tone::Warning, text)}</div> }.into_any())
        }
        _ => None,
    }
}
