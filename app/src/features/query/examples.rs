//! The queries that a recorded source can answer. One click fills the form and runs the query.

use super::editor::FORM_ID;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::query_fields::{Draft, Fields};
use crate::ui::query_string::{find_param, with_param};
use crate::ui::reactive::Show;
use evidence::query::{Query, query_title};
use leptos::ev::MouseEvent;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::HtmlFormElement;
use leptos_router::hooks::use_location;
use views::evidence::EvidencePage;

/// The URL parameter that opens the list.
const PARAM: &str = "recorded";

/// Whether the stream offers its recorded queries unasked. Provided as context.
#[derive(Clone, Copy)]
pub(crate) struct OffersExamples(pub Memo<bool>);

impl OffersExamples {
    /// They are offered while the stream shows no result, or a query that was not recorded.
    pub fn is_needed(expanded: Option<&EvidencePage>) -> bool {
        expanded.is_none_or(|record| {
            record.shown.reason.as_ref().is_some_and(|reason| reason.code == "not_recorded")
        })
    }
}

/// The page with the query string `search`, and with the list open.
pub(super) fn link_examples(search: &str) -> String {
    with_param(search, PARAM, "1")
}

#[component]
pub(crate) fn Examples(queries: Vec<Query>, on_run: Callback<Query>) -> impl IntoView {
    let (search, offered) = (use_location().search, use_context::<OffersExamples>());
    let has_queries = !queries.is_empty();
    let is_shown = Memo::new(move |_| {
        let is_offered = offered.is_some_and(|offered| offered.0.get());
        has_queries && is_offered || find_param(&search.read(), PARAM).is_some()
    });
    let queries = StoredValue::new(queries);
    let render_link = move |query: Query| {
        let (title, url) = (query_title(&query.ask), Fields::of(&query).to_url(None));
        let on_click = move |event: MouseEvent| {
            event.prevent_default();
            on_run.run(query.clone());
        };
        view! { <a class="menu-item" href=url on:click=on_click>{icon(Icon::Play)} {title}</a> }
            .into_any()
    };
    let heading =
        if has_queries { "Recorded queries" } else { "This stream has no recorded queries" };
    view! {
        <Show when=move || is_shown.get()>
            <div class="card recorded-queries" role="group" aria-label="Recorded queries">
                <h2>{heading}</h2>
                {queries.get_value().into_iter().map(render_link).collect_view()}
            </div>
        </Show>
    }
}

pub(crate) fn run_in_editor(draft: Draft, query: &Query) {
    draft.put(Fields::of(query));
    submit_editor();
}

/// Runs what the editor's draft holds.
pub(super) fn submit_editor() {
    // The inputs have their new values by the next frame.
    request_animation_frame(|| {
        if let Some(form) = document().get_element_by_id(FORM_ID) {
            let _ = form.unchecked_into::<HtmlFormElement>().request_submit();
        }
    });
}
