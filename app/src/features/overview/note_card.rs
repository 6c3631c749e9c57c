//! The column of the running note, with what waits for the viewer, the open questions and the actions.

use super::decisions::render_decisions;
use super::work::{count_questions, render_work};
use crate::features::actions::summary::{ActionButtons, ActionSummaries};
use crate::features::note::list::{RunningNote, render_note_menu};
use crate::layout::frame::Tab;
use crate::layout::inbox::{Inbox, render_strip};
use crate::ui::page::PageContext;
use crate::ui::reactive::Show;
use crate::ui::tabs::{TabPanel, Tabs};
use leptos::prelude::*;
use views::action_summary::ActionSummary;
use views::overview::Overview;
use views::work::Work;

pub(super) fn render_note_card(
    page: PageContext,
    overview: Memo<Overview>,
    actions: Memo<Vec<ActionSummary>>,
    work: Memo<Vec<Work>>,
) -> AnyView {
    let feed = Memo::new(move |_| overview.read().note.clone());
    let action_list = move || {
        view! {
            {move || view! { <ActionSummaries rows=actions.get()/> }}
            <Show when=move || page.can_write()>
                <div class="card-footer"><ActionButtons/></div>
            </Show>
        }
        .into_any()
    };
    let open_count = Signal::derive(move || count_questions(&work.read()));
    let panels = vec![
        TabPanel::new("note", "Running note", move || {
            view! { <RunningNote page feed/> }.into_any()
        }),
        TabPanel::new("questions", "Open questions", move || render_work(page, overview, work))
            .count(open_count),
        TabPanel::new("actions", "Actions", action_list),
    ];
    // Rendering the decisions again would show their raw Markdown until the parser has loaded.
    let can_decide = Memo::new(move |_| page.can_decide());
    view! {
        <section id="note" class="card note" aria-label="Note and actions">
            <h2 class="sr-only">"Running note"</h2>
            <div class="waiting">
                {move || render_decisions(page, &actions.read(), can_decide.get())}
                {use_context::<Inbox>().map(|inbox| render_strip(inbox, Tab::WarRoom))}
            </div>
            <div class="note-menu">{render_note_menu(page, feed)}</div>
            <Tabs label="Note and actions" param="tab" panels/>
        </section>
    }
    .into_any()
}
