//! A labelled control for each argument of a tool.

use super::form::run_on_enter;
use crate::ui::field::{hidden, render_options};
use crate::ui::list::CollectView;
use crate::ui::raw_text::TextArea;
use crate::ui::reactive::effect;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::HtmlElement;
use service_types::error::ApiError;
use service_types::tools::{Control, ToolField};

/// `values` follows what is typed. The field that `error` names is marked and gets the focus.
pub(super) fn render_fields(
    fields: Vec<ToolField>,
    values: RwSignal<Vec<String>>,
    error: Signal<Option<ApiError>>,
) -> AnyView {
    let render = |(position, field): (usize, ToolField)| {
        let id = format!("argument-{position}");
        let subject = field.clone();
        let is_refused = Signal::derive(
            move || matches!(error.get(), Some(ApiError::Refused { refusal }) if subject.is_subject_of(&refusal)),
        );
        focus_when(is_refused, id.clone());
        let note_value = move |event| {
            if let Some(value) = values.write().get_mut(position) {
                *value = event_target_value(&event);
            }
        };
        let control = render_control(&field, position, is_refused);
        let ToolField { name, note, description, control: kind, .. } = field;
        let hint_id = format!("{id}-hint");
        let shortcut = (position == 0).then_some("e");
        view! {
            <div class="field" class:wide={kind == Control::Lines} on:input=note_value>
                {hidden(&format!("arguments[{position}][name]"), &name)}
                <label for=id data-key=shortcut><b>{name}</b> " " <span class="meta">{note}</span></label>
                {control}
                <p class="meta" id=hint_id>{description}</p>
            </div>
        }
    };
    let fields = fields.into_iter().enumerate().map(render).collect_view();
    view! { <div class="tool-fields">{fields}</div> }.into_any()
}

fn render_control(field: &ToolField, position: usize, is_refused: Signal<bool>) -> AnyView {
    let ToolField { value, placeholder, choices, is_required, .. } = field.clone();
    let name = format!("arguments[{position}][value]");
    let id = format!("argument-{position}");
    let hint_id = format!("{id}-hint");
    let invalid = move || is_refused.get().then_some("true");
    match field.control {
        Control::Choice => {
            let mut options = vec![(String::new(), placeholder)];
            options.extend(choices.into_iter().map(|choice| (choice.clone(), choice)));
            view! {
                <select
                    class="input"
                    name=name
                    id=id
                    required=is_required
                    aria-describedby=hint_id
                    aria-invalid=invalid
                >
                    {render_options(options, &value)}
                </select>
            }
            .into_any()
        }
        Control::Lines => view! {
            <TextArea
                text={value}
                {..}
                class="input"
                name=name
                id=id
                rows="1"
                placeholder=placeholder
                required=is_required
                spellcheck="false"
                aria-describedby=hint_id
                aria-invalid=invalid
                on:keydown=run_on_enter
            />
        }
        .into_any(),
        _ => view! {
            <input
                class="input"
                name=name
                id=id
                value=value
                placeholder=placeholder
                required=is_required
                autocomplete="off"
                spellcheck="false"
                aria-describedby=hint_id
                aria-invalid=invalid
            />
        }
        .into_any(),
    }
}

fn focus_when(is_due: Signal<bool>, id: String) {
    effect(move |_| {
        if is_due.get()
            && let Some(control) = document().get_element_by_id(&id)
        {
            let _ = control.unchecked_into::<HtmlElement>().focus();
        }
    });
}
