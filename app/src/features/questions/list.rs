//! Lists of questions, for the overview and for a stream.

use super::row::render_question;
use crate::api::write::SeeQuestion;
use crate::features::note::composer::can_add;
use crate::ui::dialog::dialog_button;
use crate::ui::form::{CommandSeed, command_id};
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, effect};
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use ledger::id::QuestionId;
use leptos::ev::MouseEvent;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use views::chip::Chips;
use views::question::{QuestionRow, QuestionState};

/// Shows the first `limit` questions, and the rest on request.
#[component]
pub(crate) fn QuestionList(
    page: PageContext,
    rows: Signal<Vec<QuestionRow>>,
    chips: Signal<Chips>,
    #[prop(optional)] selected: Signal<Option<QuestionId>>,
    #[prop(default = 3)] limit: usize,
    #[prop(default = "No open questions.")] placeholder: &'static str,
) -> impl IntoView {
    let shows_all =
        RwSignal::new(use_query_map().read_untracked().get_str("questions") == Some("all"));
    let ids = move || {
        let limit = if shows_all.get() { usize::MAX } else { limit };
        rows.read().iter().take(limit).map(|row| row.id).collect::<Vec<_>>()
    };
    let row = move |id: QuestionId| {
        move || {
            let row = rows.read().iter().find(|row| row.id == id)?.clone();
            Some(render_question(Some(page), row, chips, selected.get() == Some(id)))
        }
    };
    let toggle = move |event: MouseEvent| {
        event.prevent_default();
        shows_all.update(|shows_all| *shows_all = !*shows_all);
    };
    let view_all = move || {
        let count = Some(rows.read().len()).filter(|count| *count > limit)?;
        let text = if shows_all.get() { "Show fewer".into() } else { format!("View all {count}") };
        Some(view! { <a class="link push" href="?questions=all" on:click=toggle>{text}</a> })
    };
    let stream = use_context::<StreamContext>()
        .map(|context| context.stream.get_value().0)
        .unwrap_or_default();
    let ask = move || {
        can_add(page)
            .then(|| dialog_button("Ask a question", "link", "ask", &[("stream", &stream)]))
    };
    view! {
        <ul><For each=ids key=|id| *id children=row/></ul>
        {move || rows.read().is_empty().then(|| view! { <p class="row meta">{placeholder}</p> })}
        <div class="card-footer question-footer">{ask} {view_all}</div>
    }
}

/// Records, once per question, that whoever is to answer has it on screen.
pub(crate) fn mark_as_seen(page: PageContext, open: Signal<Vec<QuestionRow>>) {
    let see = Submission::to::<SeeQuestion>();
    let seed = use_context::<CommandSeed>().map(|seed| seed.0).unwrap_or_default();
    effect(move |sent: Option<Vec<QuestionId>>| {
        let mut sent = sent.unwrap_or_default();
        for row in open.get().into_iter().filter(|row| row.state == QuestionState::Unseen) {
            if page.can_write() && row.is_mine && !document().hidden() && !sent.contains(&row.id) {
                sent.push(row.id);
                let command = command_id(&seed, &format!("see-{}", row.id), 0);
                see.send(&[
                    ("slug", &page.slug().0),
                    ("command_id", &command.0),
                    ("question", &row.id.to_string()),
                ]);
            }
        }
        sent
    });
}
