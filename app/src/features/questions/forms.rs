//! The actions that a viewer can take on a question.

use crate::api::write::TakeQuestion;
use crate::features::note::composer::can_add;
use crate::ui::dialog::dialog_button;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::page::PageContext;
use ledger::id::QuestionId;
use leptos::prelude::*;
use server_fn::ServerFn;
use views::question::{QuestionRow, QuestionState};

pub(super) fn list_actions(page: PageContext, row: &QuestionRow) -> Vec<MenuItem> {
    if row.is_closed() || !page.can_write() {
        return Vec::new();
    }
    let (id, stream, me) = (row.id, &row.stream.key, page.header.read().me.clone());
    let (owns, is_open) = (me.owns.contains(stream), can_add(page));
    let is_waiting = matches!(row.state, QuestionState::Unseen | QuestionState::Seen);
    let mut items = Vec::new();
    if is_open && owns && is_waiting {
        items.push(MenuItem::command(
            "Assign to me",
            TakeQuestion::url(),
            &[("question", &id.to_string())],
        ));
    }
    if is_open {
        items.push(MenuItem::item_dialog("Answer…", "answer", id));
    }
    if is_open && row.refutes.is_some() && matches!(row.state, QuestionState::Answered { .. }) {
        items.push(MenuItem::item_dialog("Dispute the result…", "dispute", id));
    }
    if is_open && me.coordinates && page.streams.read().len() > 1 {
        items.push(MenuItem::item_dialog("Reassign…", "reassign", id));
    }
    if owns || me.coordinates || row.asked.by.is_me {
        items.push(MenuItem::item_dialog("Close question…", "close-question", id));
        if !matches!(row.state, QuestionState::Answered { .. }) {
            items.push(MenuItem::item_dialog("Withdraw…", "withdraw-question", id));
        }
    }
    items
}

/// Opens the question's stream, where a finding on the result can answer it.
pub(super) fn render_query_link(
    page: PageContext,
    row: &QuestionRow,
    class: &'static str,
) -> Option<AnyView> {
    let stream = &row.stream.key;
    if row.is_closed() || !page.can_write() || !page.header.read().me.asks.contains(stream) {
        return None;
    }
    let href = page.path(&format!("s/{stream}?q={}", row.id));
    Some(view! { <a class=class href=href>"Run a query"</a> }.into_any())
}

/// The buttons on a question's own page.
#[component]
pub fn QuestionForms(
    id: QuestionId,
    #[prop(into)] row: Signal<Option<QuestionRow>>,
) -> impl IntoView {
    let page = use_context::<PageContext>();
    move || {
        let (page, row) = (page?, row.get().filter(|row| !row.is_closed())?);
        let answer = can_add(page)
            .then(|| dialog_button("Answer", "button", "answer", &[("item", &id.to_string())]));
        let actions = menu("Actions for this question", list_actions(page, &row));
        let query = render_query_link(page, &row, "button");
        Some(view! { <div class="cluster">{query} {answer} {actions}</div> })
    }
}
