//! Keeps the query of the result that is shown in the query box.

use crate::api::streams::StreamData;
use crate::features::query::rerun::Reruns;
use crate::ui::dom::find;
use crate::ui::query_fields::{Draft, Fields};
use crate::ui::query_string::find_param;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::HtmlElement;
use leptos_router::hooks::use_location;
use service_types::records::SourceDescription;
use views::evidence::EvidenceBody;

#[derive(Clone, PartialEq)]
pub(super) struct ShownQuery {
    fields: Fields,
    /// Whether the URL names the result. Otherwise it is merely the latest.
    pub(super) is_chosen: bool,
}

impl ShownQuery {
    /// `None` while the result is no query that this source's editor could send.
    pub(super) fn follow(
        data: Memo<StreamData>,
        source: Memo<SourceDescription>,
    ) -> Memo<Option<Self>> {
        let (search, reruns) = (use_location().search, expect_context::<Reruns>());
        Memo::new(move |_| {
            let (data, source) = (data.read(), source.read());
            let (record, _) = data.expanded.as_ref()?;
            let EvidenceBody::Run(run) = &record.body else { return None };
            let is_chosen = find_param(&search.read(), "e") == Some(record.id.to_string());
            let mut fields = Fields { text: reruns.typed_text()?, ..Fields::of(&run.query) };
            source.descriptor().find_language(&fields.language)?;
            // The next query should reach the present, which a recording cannot do.
            if !is_chosen && !source.recording {
                (fields.from, fields.to, fields.step) = Default::default();
            }
            let is_typed = run.query.ask.exploration().is_none()
                && (is_chosen || !source.descriptor().has_tools());
            is_typed.then_some(Self { fields, is_chosen })
        })
    }

    pub(super) fn into_fields(self) -> Fields {
        self.fields
    }

    /// Fills the box unless it has unsent text, and returns whether it did. A result that nobody
    /// chose leaves the range as it is. `sent_text` is what the box last sent.
    pub(super) fn put(&self, draft: Draft, previous: Option<&Self>, sent_text: &str) -> bool {
        let typed = untrack(|| draft.fields());
        let is_untouched = typed.text.trim().is_empty()
            || previous.is_some_and(|previous| previous.has_text(&typed.text));
        if self.is_chosen {
            let is_safe = is_untouched || typed.text == sent_text || self.has_text(&typed.text);
            if is_safe {
                draft.put(self.fields.clone());
            }
            return is_safe;
        }
        let is_stale = is_untouched && !self.has_text(&typed.text);
        if is_stale {
            let Fields { from, to, step, .. } = typed;
            draft.put(Fields { from, to, step, ..self.fields.clone() });
        }
        is_stale
    }

    fn has_text(&self, text: &str) -> bool {
        self.fields.text.trim() == text.trim()
    }
}

/// While the box holds other text, shows the query that the result does answer. `on_use` puts that
/// query in the box.
pub(super) fn render_difference(
    shown_text: Signal<Option<String>>,
    typed: RwSignal<String>,
    on_use: Callback<()>,
) -> AnyView {
    let other =
        Memo::new(move |_| shown_text.get().filter(|text| text.trim() != typed.read().trim()));
    let use_query = move |_| {
        on_use.run(());
        // The label leads to the text area, or to the editor that has replaced it.
        if let Some(label) = find(".console .query-text > label") {
            label.unchecked_ref::<HtmlElement>().click();
        }
    };
    let render = move || {
        let text = other.get()?;
        let text = if text.trim().is_empty() { "an empty query".to_owned() } else { text };
        Some(view! {
            <p class="meta shown-query">
                <b>"The result below is for"</b> <code class="truncate">{text}</code>
                <button type="button" class="link needs-script" on:click=use_query>"Put it in the box"</button>
            </p>
        })
    };
    render.into_any()
}
