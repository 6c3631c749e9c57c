//! What every page with the time axis has around it.

use crate::api::room::RecordChange;
use crate::ui::form::CommandForm;
use crate::ui::page::PageContext;
use crate::ui::refocus::refocus_after_render;
use crate::ui::submission::Submission;
use leptos::prelude::*;
use views::time_axis::RECORD_FORM;

/// Markup that each reading replaces. The focus returns to the link that had it.
pub(crate) fn render_redrawn(class: &'static str, markup: Memo<String>) -> AnyView {
    let markup = move || {
        refocus_after_render();
        markup.get()
    };
    view! { <div class=class inner_html=markup></div> }.into_any()
}

pub(crate) fn render_values(table: Memo<String>) -> AnyView {
    view! {
        <details class="axis-values" hidden=move || table.read().is_empty()>
            <summary>"Table of values"</summary>
            <div inner_html=table></div>
        </details>
    }
    .into_any()
}

/// The form of the hollow marks. It records a change, or else leads to the page that explains it.
pub(crate) fn render_record_form(page: PageContext) -> AnyView {
    let can_write = Memo::new(move |_| page.can_write());
    let explain = |effect| view! { <p id=format!("{RECORD_FORM}-effect") hidden>{effect}</p> };
    let render = move || {
        if can_write.get() {
            let action = Submission::to::<RecordChange>();
            let effect = explain("Adds it to the timeline");
            view! { <CommandForm action name=RECORD_FORM id=RECORD_FORM>{effect}</CommandForm> }
                .into_any()
        } else {
            let effect = explain("Opens What changed");
            view! { <form id=RECORD_FORM action=page.path("changes")>{effect}</form> }.into_any()
        }
    };
    render.into_any()
}
