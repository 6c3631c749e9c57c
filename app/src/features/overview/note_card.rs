//! The column of the running note, with what waits for the viewer, the open questions and the actions.

use super::decisions::render_decisions;
use super::work::{count_questions, render_work};
use crate::features::actions::summary::{ActionButtons, ActionSummaries};
use crate::features::note::list::{RunningNote, render_note_menu};
use crate::layout::frame::Tab;
use crate::layout::inbox::{Inbox, render_strip};
use crate::ui::chip::id_chip;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, Show};
use crate::ui::tabs::{TabPanel, Tabs};
use crate::ui::time::short_time;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use views::action_summary::ActionSummary;
use views::activity::Activity;
use views::overview::Overview;
use views::work::Work;

pub(super) fn render_note_card(
    page: PageContext,
    overview: Memo<Overview>,
    actions: Memo<Vec<ActionSummary>>,
    work: Memo<Vec<Work>>,
) -> AnyView {
    let query = use_query_map();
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
    let activity = move || overview.read().activity.iter().map(render_activity).collect_view();
    let open_count = Signal::derive(move || count_questions(&work.read()));
    // The note's menu leads to the activity, which has a tab only from then on.
    let has_activity = Memo::new(move |_| query.read().get_str("tab") == Some("activity"));
    let render_tabs = move |has_activity: bool| {
        let mut panels = vec![
            TabPanel::new("note", "Running note", move || {
                view! { <RunningNote page feed/> }.into_any()
            }),
            TabPanel::new("questions", "Open questions", move || render_work(page, overview, work))
                .count(open_count),
            TabPanel::new("actions", "Actions", action_list),
        ];
        if has_activity {
            let list = move || view! { <ul>{activity}</ul> }.into_any();
            panels.push(TabPanel::new("activity", "Activity", list));
        }
        view! { <Tabs label="Note and actions" param="tab" panels/> }.into_any()
    };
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
            <For each=move || [has_activity.get()] key=bool::clone children=render_tabs/>
        </section>
    }
    .into_any()
}

fn render_activity(activity: &Activity) -> AnyView {
    view! {
        <li class="row multiline">
            <div class="grow">
                <p>{activity.text.clone()} " " {activity.item.map(id_chip)}</p>
                <p class="meta">{short_time(activity.at)}</p>
            </div>
        </li>
    }
    .into_any()
}
