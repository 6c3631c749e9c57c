//! The cards that summarize other features.

use crate::features::actions::summary::{ActionButtons, ActionSummaries};
use crate::features::findings::contradictions::ContradictionRows;
use crate::features::hypotheses::summary::render_summaries;
use crate::features::note::list::{ExpandButton, RunningNote};
use crate::features::steps::list::render_steps;
use crate::features::timeline::strip::TimelineStrip;
use crate::ui::chip::id_chip;
use crate::ui::dialog::dialog_button;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::Show;
use crate::ui::tabs::{TabPanel, Tabs};
use crate::ui::time::short_time;
use ledger::id::HypothesisId;
use ledger::model::event::EntryType;
use ledger::rules::action_status::ActionSummary;
use ledger::timeline::Category;
use ledger::view::activity::Activity;
use ledger::view::hypothesis_board::{HypothesisStatus, HypothesisSummary};
use ledger::view::overview::Overview;
use ledger::view::steps::StepsView;
use ledger::view::timeline_list::StripEntry;
use leptos::prelude::*;

/// While the alert fills the overview, its chart already marks the onset and the alert. The card is
/// then hidden until the timeline has another entry.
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
                    <h2 class="grow">"Timeline"</h2>
                    {link_page(page, "timeline")}
                </header>
                <div class="card-body"><TimelineStrip entries/></div>
            </section>
        })
    }
}

/// Shows the hypotheses and the contradictions side by side, omitting an empty card. Written steps
/// need the full width, so with steps both become tabs of the steps' card.
#[component]
pub(super) fn InvestigationCards(
    page: PageContext,
    overview: Memo<Overview>,
    remarks: Memo<Vec<(HypothesisId, String)>>,
    steps: RwSignal<Option<StepsView>>,
) -> impl IntoView {
    let rows = Memo::new(move |_| overview.read().hypotheses.clone());
    let hypotheses = move || render_summaries(rows.get(), &remarks.read());
    // The header changes with every event, which must not redraw the steps.
    let can_write = Memo::new(move |_| page.can_write());
    let add_action = move || {
        let rows = rows.read();
        let cause = rows.first().filter(|first| first.status == HypothesisStatus::RootCause)?;
        offer_action(cause, can_write.get())
    };
    let chain = move || {
        let view = steps.get()?;
        let href = page.path(&format!("steps/{}", view.hypothesis.id));
        let open = view! { <a class="link" href=href>"Open"</a> };
        let links = (offer_action(&view.hypothesis, can_write.get()), open).into_any();
        Some(render_steps(view, links))
    };
    let other_causes = move || {
        let shown = steps.read().as_ref()?.hypothesis.id;
        let mut causes = rows.get();
        causes.retain(|row| row.status == HypothesisStatus::RootCause && row.id != shown);
        (!causes.is_empty()).then(|| render_summaries(causes, &remarks.read()))
    };
    let chips = Signal::from(Memo::new(move |_| overview.read().chips.clone()));
    let conflicting = Signal::from(Memo::new(move |_| overview.read().contradictions.clone()));
    let contradictions = move || view! { <ContradictionRows rows=conflicting chips/> }.into_any();
    let has_steps = Memo::new(move |_| steps.read().is_some());
    let has_hypotheses = Memo::new(move |_| !rows.read().is_empty());
    let has_contradictions = Memo::new(move |_| !conflicting.read().is_empty());
    move || {
        if has_steps.get() {
            let mut panels = vec![
                TabPanel::new("steps", "How it happened", move || (chain, other_causes).into_any()),
                TabPanel::new("hypotheses", "Hypotheses", move || hypotheses.into_any())
                    .count(Signal::derive(move || rows.read().len())),
            ];
            if has_contradictions.get() {
                let panel = TabPanel::new("contradictions", "Contradictions", contradictions);
                panels.push(panel.count(Signal::derive(move || conflicting.read().len())));
            }
            return view! {
                <section class="card overview-steps" aria-label="Investigation">
                    <Tabs label="Investigation" param="open" panels/>
                </section>
            }
            .into_any();
        }
        let hypotheses = has_hypotheses.get().then(|| {
            view! {
                <section class="card overview-hypotheses" aria-label="Hypotheses">
                    <header class="card-header">
                        <h2 class="grow">"Hypotheses"</h2>
                        {add_action}
                        {link_page(page, "hypotheses")}
                    </header>
                    {hypotheses}
                </section>
            }
        });
        let contradictions = has_contradictions.get().then(|| {
            view! {
                <section class="card overview-contradictions" aria-label="Contradictions">
                    <header class="card-header"><h2>"Contradictions"</h2></header>
                    {contradictions()}
                </section>
            }
        });
        view! { {hypotheses} {contradictions} }.into_any()
    }
}

fn link_page(page: PageContext, path: &str) -> AnyView {
    view! {
        <a class="icon-button" href=page.path(path) aria-label="View all" title="View all">
            {icon(Icon::Right)}
        </a>
    }
    .into_any()
}

/// Offers "Mark as root cause" for the leading hypothesis, and "Add action" for a root cause.
fn offer_action(hypothesis: &HypothesisSummary, can_write: bool) -> Option<AnyView> {
    let (text, dialog) = match hypothesis.status {
        HypothesisStatus::Leading if can_write => ("Mark as root cause", "root-cause"),
        HypothesisStatus::RootCause if can_write => ("Add action", "new-action"),
        _ => return None,
    };
    Some(dialog_button(text, "link", dialog, &[("item", &hypothesis.id.to_string())]))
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
