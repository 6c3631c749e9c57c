//! The cards that summarize other features.

use crate::features::actions::summary::{ActionButtons, ActionSummaries};
use crate::features::findings::contradictions::ContradictionRows;
use crate::features::hypotheses::summary::render_summaries;
use crate::features::note::list::{ExpandButton, RunningNote};
use crate::features::questions::list::QuestionList;
use crate::features::steps::list::render_steps;
use crate::features::timeline::strip::TimelineStrip;
use crate::ui::chip::id_chip;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::Show;
use crate::ui::tabs::{TabPanel, Tabs};
use crate::ui::time::short_time;
use ledger::event::EntryType;
use ledger::id::HypothesisId;
use ledger::timeline::Category;
use ledger::view::action_list::ActionSummary;
use ledger::view::activity::Activity;
use ledger::view::overview::Overview;
use ledger::view::steps::StepsView;
use ledger::view::timeline_list::StripEntry;
use leptos::prelude::*;

/// The first screen's chart has the onset and the alert, so there the card waits for another entry.
#[component]
pub(super) fn TimelineCard(
    page: PageContext,
    overview: Memo<Overview>,
    is_first_screen: Memo<bool>,
) -> impl IntoView {
    let entries = Memo::new(move |_| overview.read().timeline.clone());
    move || {
        let entries = entries.get();
        let is_added = |entry: &StripEntry| {
            entry.id.is_some() && entry.category != Category::Typed(EntryType::Alert)
        };
        if entries.is_empty() || (is_first_screen.get() && !entries.iter().any(is_added)) {
            return None;
        }
        Some(view! {
            <section class="card overview-timeline" aria-label="Timeline">
                <header class="card-header">
                    <h2>"Timeline"</h2>
                    <a class="link push" href=page.path("timeline")>"View all"</a>
                </header>
                <div class="card-body"><TimelineStrip entries/></div>
            </section>
        })
    }
}

/// The hypotheses beside the open items, each once there is one. Written steps need the full width,
/// so they turn both into tabs of their card.
#[component]
pub(super) fn InvestigationCards(
    page: PageContext,
    overview: Memo<Overview>,
    remarks: Memo<Vec<(HypothesisId, String)>>,
    steps: RwSignal<Option<StepsView>>,
) -> impl IntoView {
    let rows = Memo::new(move |_| overview.read().hypotheses.clone());
    let hypotheses = move || render_summaries(rows.get(), &remarks.read());
    let link = move || {
        view! { <a class="link push" href=page.path("hypotheses")>"View all " {rows.read().len()}</a> }
    };
    let chain = move || {
        let view = steps.get()?;
        let href = page.path(&format!("steps/{}", view.hypothesis.id));
        Some(render_steps(view, view! { <a class="link" href=href>"Open"</a> }.into_any()))
    };
    let has_steps = Memo::new(move |_| steps.read().is_some());
    let shows_open_items = Memo::new(move |_| {
        let open = overview.read().questions.len() + overview.read().contradictions.len();
        // As tabs they leave no card empty, so a team keeps them.
        open > 0 || (has_steps.get() && !page.is_alone())
    });
    let has_only_contradictions = Memo::new(move |_| {
        overview.with(|open| open.questions.is_empty() && !open.contradictions.is_empty())
    });
    let has_hypotheses = Memo::new(move |_| !rows.read().is_empty());
    move || {
        let mut panels = list_open_items(page, overview);
        if has_only_contradictions.get() && !has_steps.get() {
            // The first tab is the one that is open.
            panels.reverse();
        }
        panels.retain(|_| shows_open_items.get());
        if has_steps.get() {
            let own = [
                TabPanel::new("steps", "How it happened", move || chain.into_any()),
                TabPanel::new("hypotheses", "Hypotheses", move || hypotheses.into_any())
                    .count(Signal::derive(move || rows.read().len())),
            ];
            panels.splice(..0, own);
            return view! {
                <section class="card overview-steps" aria-label="Investigation">
                    <Tabs label="Investigation" param="open" panels/>
                </section>
            }
            .into_any();
        }
        let open_items = (!panels.is_empty()).then(|| {
            view! {
                <section class="card overview-open" aria-label="Open items">
                    <Tabs label="Open items" param="open" panels/>
                </section>
            }
        });
        let hypotheses = has_hypotheses.get().then(|| {
            view! {
                <section class="card overview-hypotheses" aria-label="Hypotheses">
                    <header class="card-header"><h2>"Hypotheses"</h2> {link}</header>
                    {hypotheses}
                </section>
            }
        });
        view! { {hypotheses} {open_items} }.into_any()
    }
}

fn list_open_items(page: PageContext, overview: Memo<Overview>) -> Vec<TabPanel> {
    let chips = Signal::from(Memo::new(move |_| overview.read().chips.clone()));
    let questions = Signal::from(Memo::new(move |_| overview.read().questions.clone()));
    let contradictions = Signal::from(Memo::new(move |_| overview.read().contradictions.clone()));
    vec![
        TabPanel::new("questions", "Open questions", move || {
            view! { <QuestionList page rows=questions chips/> }.into_any()
        })
        .count(Signal::derive(move || questions.read().len())),
        TabPanel::new("contradictions", "Contradictions", move || {
            view! { <ContradictionRows rows=contradictions chips/> }.into_any()
        })
        .count(Signal::derive(move || contradictions.read().len())),
    ]
}

#[component]
pub(super) fn NoteCard(
    page: PageContext,
    overview: Memo<Overview>,
    actions: Memo<Vec<ActionSummary>>,
    footer: AnyView,
) -> impl IntoView {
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
            {footer}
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
