//! The cards that summarize other features.

use crate::features::actions::summary::{ActionButtons, ActionSummaries};
use crate::features::findings::contradictions::ContradictionRows;
use crate::features::hypotheses::summary::HypothesisSummaries;
use crate::features::note::list::{ExpandButton, RunningNote};
use crate::features::questions::list::QuestionList;
use crate::features::timeline::strip::TimelineStrip;
use crate::ui::chip::id_chip;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::Show;
use crate::ui::tabs::{TabPanel, Tabs};
use crate::ui::time::short_time;
use ledger::view::activity::Activity;
use ledger::view::overview::Overview;
use leptos::prelude::*;

#[component]
pub(super) fn TimelineCard(page: PageContext, overview: Memo<Overview>) -> impl IntoView {
    let entries = Memo::new(move |_| overview.read().timeline.clone());
    view! {
        <section class="card overview-timeline" aria-label="Timeline">
            <header class="card-header">
                <h2>"Timeline"</h2>
                <a class="link push" href=page.path("timeline")>"View all"</a>
            </header>
            <div class="card-body">{move || view! { <TimelineStrip entries=entries.get()/> }}</div>
        </section>
    }
}

#[component]
pub(super) fn HypothesesCard(page: PageContext, overview: Memo<Overview>) -> impl IntoView {
    let rows = Memo::new(move |_| overview.read().hypotheses.clone());
    let link = move || {
        let count = rows.read().len();
        let href = page.path("hypotheses");
        (count > 0).then(|| view! { <a class="link push" href=href>"View all " {count}</a> })
    };
    view! {
        <section class="card overview-hypotheses" aria-label="Hypotheses">
            <header class="card-header"><h2>"Hypotheses"</h2> {link}</header>
            {move || view! { <HypothesisSummaries rows=rows.get()/> }}
        </section>
    }
}

#[component]
pub(super) fn OpenItemsCard(page: PageContext, overview: Memo<Overview>) -> impl IntoView {
    let chips = Signal::from(Memo::new(move |_| overview.read().chips.clone()));
    let questions = Signal::from(Memo::new(move |_| overview.read().questions.clone()));
    let contradictions = Signal::from(Memo::new(move |_| overview.read().contradictions.clone()));
    let panels = vec![
        TabPanel::new("questions", "Open questions", move || {
            view! { <QuestionList page rows=questions chips/> }.into_any()
        })
        .count(Signal::derive(move || questions.read().len())),
        TabPanel::new("contradictions", "Contradictions", move || {
            view! { <ContradictionRows rows=contradictions chips/> }.into_any()
        })
        .count(Signal::derive(move || contradictions.read().len())),
    ];
    view! {
        <section class="card overview-open" aria-label="Open items">
            <Tabs label="Open items" param="open" panels/>
        </section>
    }
}

#[component]
pub(super) fn NoteCard(page: PageContext, overview: Memo<Overview>) -> impl IntoView {
    let feed = Memo::new(move |_| overview.read().note.clone());
    let actions = Memo::new(move |_| overview.read().actions.clone());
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
    let panels = vec![
        TabPanel::new("note", "Running note", move || {
            view! { <RunningNote page feed/> }.into_any()
        }),
        TabPanel::new("actions", "Actions", action_list)
            .count(Signal::derive(move || actions.read().len())),
        TabPanel::new("activity", "Activity", move || view! { <ul>{activity}</ul> }.into_any()),
    ];
    view! {
        <section id="note" class="card note" aria-label="Note and actions">
            <ExpandButton/>
            <Tabs label="Note and actions" param="tab" panels/>
        </section>
    }
}

fn render_activity(activity: &Activity) -> AnyView {
    view! {
        <li class="row multiline">
            <div class="grow">
                <p>{activity.text.clone()}</p>
                <p class="meta">{short_time(activity.at)}</p>
            </div>
            {activity.item.map(id_chip)}
        </li>
    }
    .into_any()
}
