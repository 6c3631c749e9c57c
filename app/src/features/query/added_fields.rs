//! The boxes of the added queries, and the button that adds one.

use super::added::AddedQueries;
use super::form::{QueryText, Syntax};
use super::refusal::render_reason;
use super::warnings::EditorWarnings;
use crate::ui::dom::find;
use crate::ui::error::FormError;
use crate::ui::icon::{Icon, icon};
use crate::ui::query_fields::Draft;
use crate::ui::reactive::For;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::HtmlElement;
use service_types::records::{RunStarted, SourceDescription};

const BUTTON_ID: &str = "add-query";

/// The form's own query is number 1.
fn to_number(index: usize) -> usize {
    index + 2
}

fn name_box(index: usize) -> String {
    format!("query-text-{}", to_number(index))
}

/// Acts on an element once the change that is under way has been drawn.
fn once_drawn(selector: String, act: fn(&HtmlElement)) {
    request_animation_frame(move || {
        if let Some(element) = find(&selector) {
            act(element.unchecked_ref());
        }
    });
}

pub(super) fn render_add_button(added: AddedQueries) -> AnyView {
    let add = move |_| {
        let index = untrack(|| added.list_boxes().len());
        added.add();
        // The label leads to the text area, or to the editor that has replaced it.
        once_drawn(format!("label[for={}]", name_box(index)), HtmlElement::click);
    };
    let is_full = move || added.is_full();
    view! {
        <button type="button" class="button needs-script" id=BUTTON_ID disabled=is_full on:click=add>
            {icon(Icon::Plus)} "Add query"
        </button>
    }
    .into_any()
}

/// The added queries share all fields of `draft` but its text.
pub(super) fn render_boxes(
    added: AddedQueries,
    source: Memo<SourceDescription>,
    draft: Draft,
    syntax: Signal<Syntax>,
) -> AnyView {
    let list_boxes = move || added.list_boxes().into_iter().enumerate();
    let render = move |(index, text): (usize, RwSignal<String>)| {
        render_box(added, index, source, Draft { text, ..draft }, syntax)
    };
    view! { <For each=list_boxes key=|(index, _)| *index children=render/> }.into_any()
}

fn render_box(
    added: AddedQueries,
    index: usize,
    source: Memo<SourceDescription>,
    draft: Draft,
    syntax: Signal<Syntax>,
) -> AnyView {
    let number = to_number(index);
    let (id, label) = (name_box(index), format!("Query {number}"));
    let placeholder = Signal::stored(String::new());
    let remove = move |_| {
        added.remove(index);
        once_drawn(format!("#{BUTTON_ID}"), |button| _ = button.focus());
    };
    let error = Signal::derive(move || added.find_response(index)?.err());
    let refusal = move || {
        let RunStarted::NotSent { reason, .. } = added.find_response(index)?.ok()? else {
            return None;
        };
        let reason = render_reason(&format!("Query {number} was not sent"), reason);
        Some(view! { <div class="stack tight" role="alert">{reason}</div> })
    };
    view! {
        <div class="query-row added-query">
            <QueryText text=draft.text syntax placeholder name="" id label/>
            <button type="button" class="button quiet" on:click=remove>
                "Remove" <span class="sr-only">{format!(" query {number}")}</span>
            </button>
        </div>
        <EditorWarnings source draft/>
        <FormError error/>
        {refusal}
    }
    .into_any()
}
