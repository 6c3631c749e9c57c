//! The side column of the stream page: findings and questions.

use crate::features::findings::list::Findings;
use crate::features::findings::quick_form::CurrentQuestion;
use crate::features::query::history::ListFooter;
use crate::features::questions::list::{QuestionList, mark_as_seen};
use crate::ui::page::PageContext;
use crate::ui::query_string::with_param;
use crate::ui::stream_context::StreamContext;
use crate::ui::tabs::{TabPanel, Tabs};
use ledger::view::workspace::Workspace;
use leptos::prelude::*;
use leptos_router::hooks::use_location;

#[component]
pub(super) fn StreamRail(
    page: PageContext,
    workspace: Memo<Workspace>,
    can_collapse: Memo<bool>,
) -> impl IntoView {
    let context = expect_context::<StreamContext>();
    let question = expect_context::<CurrentQuestion>().0;
    let chips = context.chips;
    let findings = Memo::new(move |_| workspace.read().findings.clone());
    let paging = Memo::new(move |_| workspace.read().finding_paging.clone());
    let open = Memo::new(move |_| workspace.read().card.open.clone());
    let resolved = Memo::new(move |_| workspace.read().resolved.clone());
    mark_as_seen(page, open.into());

    let findings_panel =
        move || view! { <Findings findings/> <ListFooter paging items="findings"/> }.into_any();
    let list_questions = move |rows: Signal<_>, placeholder: &'static str| {
        let selected = Signal::from(question);
        move || view! { <QuestionList page rows chips selected limit=8 placeholder/> }.into_any()
    };
    let mut panels = vec![
        TabPanel::new("findings", "Findings", findings_panel)
            .count(Signal::derive(move || paging.read().total)),
        TabPanel::new(
            "questions",
            "Open questions",
            list_questions(open.into(), "No open questions."),
        )
        .count(Signal::derive(move || open.read().len())),
        TabPanel::new(
            "resolved",
            "Resolved",
            list_questions(resolved.into(), "No resolved questions."),
        ),
    ];
    if findings.read_untracked().is_empty() && !open.read_untracked().is_empty() {
        panels.swap(0, 1);
    }
    let search = use_location().search;
    view! {
        <div class="stack stream-rail">
            <a
                class="link rail-close"
                href=move || with_param(&search.read(), "list", "")
                hidden=move || !can_collapse.get()
            >
                "Hide this column"
            </a>
            <section class="card" id="findings" aria-label="Findings and questions">
                <Tabs label="Findings and questions" param="list" panels/>
            </section>
        </div>
    }
}

/// Stands in for the column while log lines need the width.
#[component]
pub(super) fn RailToggle(workspace: Memo<Workspace>) -> impl IntoView {
    let search = use_location().search;
    let link = move |list: &'static str, label: &'static str, count: fn(&Workspace) -> usize| {
        let count = move || {
            let count = count(&workspace.read());
            (count > 0).then(|| view! { " " <span class="count">{count}</span> })
        };
        view! { <a href=move || with_param(&search.read(), "list", list)>{label} {count}</a> }
    };
    view! {
        <div class="card rail-toggle">
            {link("findings", "Findings", |workspace| workspace.finding_paging.total)}
            {link("questions", "Open questions", |workspace| workspace.card.open.len())}
        </div>
    }
}
