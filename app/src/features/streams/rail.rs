//! The side column of the stream page: findings, questions and the drop zone.

use crate::features::evidence::attachments::AddEvidence;
use crate::features::findings::list::Findings;
use crate::features::findings::quick_form::CurrentQuestion;
use crate::features::query::history::ListFooter;
use crate::features::questions::list::{QuestionList, mark_as_seen};
use crate::ui::page::PageContext;
use crate::ui::reactive::Show;
use crate::ui::stream_context::StreamContext;
use crate::ui::tabs::{TabPanel, Tabs};
use ledger::view::workspace::Workspace;
use leptos::prelude::*;

#[component]
pub(super) fn StreamRail(page: PageContext, workspace: Memo<Workspace>) -> impl IntoView {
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
    view! {
        <div class="stack">
            <section class="card" id="findings" aria-label="Findings and questions">
                <Tabs label="Findings and questions" param="list" panels/>
            </section>
            <Show when=move || page.can_write()><AddEvidence question/></Show>
        </div>
    }
}
