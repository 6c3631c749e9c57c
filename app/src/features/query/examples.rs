//! The queries that a recorded source can answer. One click fills the form and runs the query.

use super::editor::FORM_ID;
use crate::ui::icon::{Icon, icon};
use crate::ui::menu::{MenuItem, button_menu};
use crate::ui::query_fields::{Draft, Fields};
use evidence::query::{Query, query_title};
use leptos::ev::MouseEvent;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::HtmlFormElement;

const VISIBLE_EXAMPLES: usize = 2;

#[component]
pub(crate) fn Examples(queries: Vec<Query>, on_run: Callback<Query>) -> impl IntoView {
    let mut examples = queries.iter().map(|query| (query_title(&query.ask), query.clone()));
    let links = examples.by_ref().take(VISIBLE_EXAMPLES).map(|(title, query)| {
        let url = Fields::of(&query).to_url(None);
        let on_click = move |event: MouseEvent| {
            event.prevent_default();
            on_run.run(query.clone());
        };
        view! {
            <a class="button" href=url on:click=on_click>
                {icon(Icon::Play)} <span class="truncate">{title}</span>
            </a>
        }
    });
    let links = links.collect_view();
    let items: Vec<_> = examples
        .map(|(title, query)| MenuItem::action(&title, move || on_run.run(query.clone())))
        .collect();
    let face = ("More", icon(Icon::Down)).into_any();
    let more = (!items.is_empty()).then(|| button_menu("More examples", "button", face, items));
    (!queries.is_empty()).then(|| {
        view! {
            <div class="cluster examples" role="group" aria-label="Example queries">
                <span class="meta">"Recorded queries"</span> {links} {more}
            </div>
        }
    })
}

pub(crate) fn run_in_editor(draft: Draft, query: &Query) {
    draft.put(Fields::of(query));
    // The inputs have their new values by the next frame.
    request_animation_frame(|| {
        if let Some(form) = document().get_element_by_id(FORM_ID) {
            let _ = form.unchecked_into::<HtmlFormElement>().request_submit();
        }
    });
}
