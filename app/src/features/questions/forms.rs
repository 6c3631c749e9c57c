//! The actions that a viewer can take on a question.

use crate::api::write::TakeQuestion;
use crate::features::note::composer::can_add;
use crate::ui::dialog::dialog_button;
use crate::ui::field::options;
use crate::ui::menu::{MenuItem, menu, render_command};
use crate::ui::page::PageContext;
use ledger::id::{AnyId, QuestionId};
use leptos::prelude::*;
use server_fn::ServerFn;
use views::question::{QuestionRow, QuestionState};

/// **Assign to me**, for a question or a test that the viewer may take.
pub(crate) fn render_take_button(question: AnyId, class: &'static str) -> AnyView {
    let fields = options(&[("question", &question.to_string())]);
    render_command("Assign to me".to_owned(), class, TakeQuestion::url(), &fields)
}

pub(super) fn list_actions(page: PageContext, row: &QuestionRow) -> Vec<MenuItem> {
    if row.is_closed() || !page.can_write() {
        return Vec::new();
    }
    let (id, stream, me) = (row.id, &row.stream.key, page.header.read().me.clone());
    let (owns, is_open) = (me.owns.contains(stream), can_add(page));
    let may_reassign = me.coordinates || row.is_mine || row.asked.by.is_me && row.taken.is_none();
    let mut items = Vec::new();
    if is_open {
        items.push(MenuItem::item_dialog("Answer…", "answer", id));
    }
    if is_open && row.refutes.is_some() && matches!(row.state, QuestionState::Answered { .. }) {
        items.push(MenuItem::item_dialog("Dispute the result…", "dispute", id));
    }
    if is_open && may_reassign && (page.streams.read().len() > 1 || !page.is_alone()) {
        items.push(MenuItem::item_dialog("Reassign…", "reassign", id));
    }
    if owns || row.is_mine || me.coordinates || row.asked.by.is_me {
        items.push(MenuItem::item_dialog("Close question…", "close-question", id));
        if !matches!(row.state, QuestionState::Answered { .. }) {
            items.push(MenuItem::item_dialog("Withdraw…", "withdraw-question", id));
        }
    }
    items
}

/// Opens a stream in which the viewer can query, where a finding on the result can answer the question.
pub(super) fn render_query_link(
    page: PageContext,
    row: &QuestionRow,
    class: &'static str,
) -> Option<AnyView> {
    if row.is_closed() || !page.can_write() {
        return None;
    }
    let stream = page.header.read().me.find_query_stream(&row.stream.key, row.is_mine)?.clone();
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
        let take = (row.can_take && can_add(page)).then(|| render_take_button(id.into(), "button"));
        Some(view! { <div class="cluster">{take} {query} {answer} {actions}</div> })
    }
}
